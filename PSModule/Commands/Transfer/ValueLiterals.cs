using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Selects the values that an export writes as booleans and numbers.</summary>
internal static class ValueLiterals
{
    /// <summary>JavaScript rounds larger integers, such as long ids.</summary>
    private const long IntegerMax = (1L << 53) - 1;

    /// <summary>No longer text is such a number, and parsing many digits is slow.</summary>
    private const int LengthMax = 32;

    /// <summary>True if all programs read the value without quotes as exactly this value, and an import gives
    /// the same text.</summary>
    public static bool Contains(byte[] value)
    {
        if (value.Length > LengthMax)
        {
            return false;
        }

        var text = KvText.Decode(value);
        var number = PlainNumber.Parse(text);
        return text is "true" or "false"
            || number is long and >= -IntegerMax and <= IntegerMax
            || PlainNumber.ToDouble(number) is not null;
    }
}
