using System.Text;

namespace Kv.Node.Storage;

/// <summary>Shows the names of keys in messages, each on one line and without control characters.</summary>
internal static class KeyNames
{
    private const int ListedMax = 100;

    public static string Quote(ReadOnlyMemory<byte> key) =>
        $"\"{string.Concat(Encoding.Latin1.GetString(key.Span).Select(Escape))}\"";

    public static string List(IReadOnlyCollection<ReadOnlyMemory<byte>> keys)
    {
        var listed = string.Join(", ", keys.Take(ListedMax).Select(Quote));
        return keys.Count > ListedMax ? $"{listed} and {keys.Count - ListedMax} more" : listed;
    }

    private static string Escape(char letter) =>
        letter is < ' ' or > '~' or '"' or '\\' ? $"\\x{(int)letter:x2}" : $"{letter}";
}
