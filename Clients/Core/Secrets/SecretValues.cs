using System.Text;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Secrets;

/// <summary>The value of a secret's key is a reference to its version. Only <see cref="SecretClient"/> gets
/// the text.</summary>
internal static class SecretValues
{
    public const int BytesMax = 512 << 10;

    /// <summary>The type of a secret whose bytes are UTF-8.</summary>
    public const string Text = "text";

    public const string Bytes = "bytes";

    private const int IdDigits = 32;

    public static readonly byte[] Prefix = Encoding.ASCII.GetBytes("kv-secret:");

    /// <summary>Stands for a version that has not been stored. The cluster refuses to write it.</summary>
    public static byte[] Placeholder => [.. Prefix, .. Enumerable.Repeat((byte)'f', IdDigits)];

    /// <summary>The vault adds the name of a .NET type, as in "text:String".</summary>
    public static bool IsText(string type) => type.StartsWith(Text, StringComparison.Ordinal);

    /// <summary>Returns why a value that a user has supplied must not be written. The cluster would make the
    /// key a copy of another key's secret, with the rights of whoever deploys that value.</summary>
    public static string ReferenceRefusal(byte[] key) =>
        $"The value for '{KvText.Decode(key)}' is a reference to a secret, which Kv does not accept as text. "
        + "To duplicate a secret, copy its key, for example with Copy-KvKey.";

    /// <summary>No version has an id of only zeros, so the cluster treats that value as plain.</summary>
    public static bool IsReference(byte[]? value) =>
        value?.Length == Prefix.Length + IdDigits
        && KeyBytes.Begins(value, Prefix)
        && value.Skip(Prefix.Length).All(digit => (char)digit is (>= '0' and <= '9') or (>= 'a' and <= 'f'))
        && value.Skip(Prefix.Length).Any(digit => digit != '0');
}
