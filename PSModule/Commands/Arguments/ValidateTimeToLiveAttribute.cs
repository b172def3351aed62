using System;
using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Accepts times above 0 and up to 9,000,000,000 seconds, like etcd.</summary>
public sealed class ValidateTimeToLiveAttribute : ValidateArgumentsAttribute
{
    private const double SecondsMax = 9_000_000_000;

    internal static bool IsValid(TimeSpan time) => time > TimeSpan.Zero && time.TotalSeconds <= SecondsMax;

    /// <inheritdoc/>
    protected override void Validate(object arguments, EngineIntrinsics engineIntrinsics)
    {
        if (arguments is TimeSpan time && IsValid(time))
        {
            return;
        }

        throw new ValidationMetadataException(
            "The time must be more than 0 and at most 9,000,000,000 seconds.");
    }
}
