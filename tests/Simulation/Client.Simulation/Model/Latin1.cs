using System.Text;

namespace Kv.ClientSimulation;

/// <summary>Converts keys and values. In Latin-1, texts have the same order as their bytes.</summary>
internal static class Latin1
{
    public static byte[] Bytes(this string text) => Encoding.Latin1.GetBytes(text);

    public static string Text(this byte[] bytes) => Encoding.Latin1.GetString(bytes);
}
