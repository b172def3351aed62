// Numbers in requests whose values are only known when a step is played: revisions relative to the newest or the compacted one,
// and a lease id that the server chose. They are encoded as otherwise unused values of the normal integer fields.
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Differential.Model;

/// <summary>The current values of the symbols.</summary>
/// <param name="Revision">The store's revision.</param>
/// <param name="Compacted">The compacted revision.</param>
/// <param name="OwnLease">The id that the server chose for the last lease without a requested id.</param>
internal readonly record struct Meaning(long Revision, long Compacted, long OwnLease);

internal static class Symbols
{
    /// <summary>The lease whose id the server chose.</summary>
    public const long OwnLease = 1L << 58;

    private const long CurrentBase = 1L << 60;
    private const long CompactedBase = 1L << 61;
    private const long OffsetMax = 1L << 30;

    /// <summary>A revision relative to the newest one.</summary>
    public static long Current(long offset) => CurrentBase + offset;

    /// <summary>A revision relative to the compacted one.</summary>
    public static long Compacted(long offset) => CompactedBase + offset;

    /// <summary>Copies the message and replaces its symbols by their values.</summary>
    public static IMessage Resolve(IMessage message, Meaning meaning)
    {
        var copy = message.Descriptor.Parser.ParseFrom(message.ToByteArray());
        ResolveFields(copy, meaning);
        return copy;
    }

    /// <summary>Replaces a symbol by its value.</summary>
    public static long Resolve(long number, Meaning meaning) => number switch
    {
        OwnLease => meaning.OwnLease,
        _ when IsNear(number, CurrentBase) => meaning.Revision + (number - CurrentBase),
        _ when IsNear(number, CompactedBase) => meaning.Compacted + (number - CompactedBase),
        _ => number,
    };

    /// <summary>Formats a number or symbol for readers.</summary>
    public static string Describe(long number) => number switch
    {
        OwnLease => "own",
        _ when IsNear(number, CurrentBase) => $"current{number - CurrentBase:+0;-0;+0}",
        _ when IsNear(number, CompactedBase) => $"compacted{number - CompactedBase:+0;-0;+0}",
        _ => number.ToString(System.Globalization.CultureInfo.InvariantCulture),
    };

    private static bool IsNear(long number, long origin) => Math.Abs(number - origin) < OffsetMax;

    private static void ResolveFields(IMessage message, Meaning meaning)
    {
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (field.FieldType == FieldType.Message)
            {
                foreach (var nested in Messages.Nested(value))
                {
                    ResolveFields(nested, meaning);
                }
            }
            else if (value is long number && number != 0)
            {
                var resolved = Resolve(number, meaning);
                if (resolved != number)
                {
                    field.Accessor.SetValue(message, resolved);
                }
            }
        }
    }
}
