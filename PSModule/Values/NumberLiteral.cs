// PowerShell parses unquoted arguments such as 1.10, 007, 30s, 512mb and 1234e56 as numbers. If the number
// would print differently, it arrives in a PSObject that keeps the original text.

using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Numerics;

namespace Kv.PowerShell.Values;

internal static class NumberLiteral
{
    /// <summary>The text of an argument that PowerShell parsed as a number; null for all other values.</summary>
    public static string? Typed(object? value)
    {
        if (value is not PSObject { BaseObject: sbyte or byte or short or ushort or int or uint or long or ulong or double or decimal or BigInteger } number)
        {
            return null;
        }

        // ToString is the only public access to the text. It ignores the format if it has one, and otherwise returns a percentage.
        var text = number.ToString("P", CultureInfo.InvariantCulture);
        var isFinite = char.IsDigit(text.TrimStart('+', '-', '.').FirstOrDefault());
        return isFinite && !text.Contains("%") ? text : null;
    }
}
