using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Converts a time zone from Get-TimeZone to its id. Its text is only a description.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TimeZoneTransformationAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        ((inputData as PSObject)?.BaseObject ?? inputData) is TimeZoneInfo zone ? zone.Id : inputData;
}
