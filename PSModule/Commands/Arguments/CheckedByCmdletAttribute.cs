using System;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Converts an argument without ever failing. An error of PowerShell's parameter binder ends only
/// the statement, so a script would continue without its lock. This attribute passes a placeholder instead,
/// which the cmdlet refuses: null for a class, and otherwise the minimum value of the type.</summary>
/// <param name="type">The type of the parameter.</param>
public sealed class CheckedByCmdletAttribute(Type type) : ArgumentTransformationAttribute
{
    /// <summary>The type of the parameter.</summary>
    public Type Type { get; } = type;

    /// <summary>True for an integer parameter that counts seconds.</summary>
    public bool IsDuration { get; set; }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        try
        {
            if (KvValue.Plain(inputData) is not null)
            {
                var value = Transformation()?.Transform(engineIntrinsics, inputData) ?? inputData;
                return LanguagePrimitives.ConvertTo(value, Type);
            }
        }
        catch (Exception invalid) when (invalid is MetadataException or PSInvalidCastException)
        {
            // The cmdlet reports the placeholder.
        }

        return Type.GetField(nameof(int.MinValue))?.GetValue(null);
    }

    private ArgumentTransformationAttribute? Transformation() => Type.Name switch
    {
        nameof(TimeSpan) => new SecondsTransformationAttribute(),
        nameof(KvConnection) => new ConnectionNameAttribute(),
        nameof(Int64) => new IdTransformationAttribute(IdTransformationAttribute.OfLease),
        _ when IsDuration => new DurationTransformationAttribute(),
        _ => null,
    };
}
