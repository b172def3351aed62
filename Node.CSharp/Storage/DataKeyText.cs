using System.Text;

namespace Kv.Node.Storage;

/// <summary>The format of a file with data keys: one line for each key, with its id and its bytes in Base64.
/// The id depends on the bytes, so it also serves as their checksum.</summary>
internal static class DataKeyText
{
    private const string Heading = "# The data keys of Kv's secrets. Keep this file private.";

    public static string NameOf(ulong id) => $"{id:x16}";

    public static string NamesOf(IEnumerable<ulong> ids) => string.Join(", ", ids.Select(NameOf));

    public static byte[] Format(IEnumerable<byte[]> keys) => Encoding.ASCII.GetBytes(
        string.Concat(keys.Select(LineOf).Prepend(Heading).Select(line => line + "\n")));

    /// <exception cref="FormatException">A line is not a data key.</exception>
    public static List<byte[]> Parse(string text)
    {
        var keys = ParseIntact(text, out var problem);
        return problem is null ? keys : throw new FormatException(problem);
    }

    /// <summary>Returns the keys in the intact lines.</summary>
    /// <param name="problem">Names the first other line; null if there is none.</param>
    public static List<byte[]> ParseIntact(string text, out string? problem)
    {
        problem = null;
        List<byte[]> keys = [];
        foreach (var (index, line) in text.Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is "" or Heading)
            {
                continue;
            }

            var key = new byte[Cipher.KeyBytes];
            if (!Convert.TryFromBase64String(line.Split(' ')[^1], key, out _) || line != LineOf(key))
            {
                problem ??= $"line {index + 1} is not a data key";
                continue;
            }

            keys.Add(key);
        }

        return keys;
    }

    private static string LineOf(byte[] key) => $"{NameOf(Cipher.IdOf(key))} {Convert.ToBase64String(key)}";
}
