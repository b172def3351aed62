using System.IO.Compression;
using System.Text;

namespace Kv.Client.Tests;

/// <summary>Finds a text in bytes, in each form in which a program may have stored it.</summary>
internal sealed class MarkSearch(string mark)
{
    private readonly byte[][] _forms = [.. FormsOf(mark)];

    public bool IsIn(string text) => IsIn(Encoding.UTF8.GetBytes(text));

    public bool IsIn(byte[] bytes)
    {
        if (bytes is [0x1f, 0x8b, ..])
        {
            using var packed = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
            using var unpacked = new MemoryStream();
            packed.CopyTo(unpacked);
            bytes = unpacked.ToArray();
        }

        return _forms.Any(form => bytes.AsSpan().IndexOf(form) >= 0);
    }

    /// <summary>Returns the relative paths of the files that contain the mark, with forward
    /// slashes.</summary>
    public IEnumerable<string> FilesIn(string directory) =>
        from file in Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories)
        where IsIn(File.ReadAllBytes(file))
        select Path.GetRelativePath(directory, file).Replace('\\', '/');

    private static IEnumerable<byte[]> FormsOf(string mark)
    {
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode })
        {
            var bytes = encoding.GetBytes(mark);
            yield return bytes;
            yield return Encoding.ASCII.GetBytes(Convert.ToHexString(bytes));
            yield return Encoding.ASCII.GetBytes(Convert.ToHexStringLower(bytes));

            // Base64 depends on the position in a group of three bytes. The outer groups may have other bytes.
            for (var skipped = 0; skipped < 3; skipped++)
            {
                var groups = (bytes.Length - skipped) / 3;
                yield return Encoding.ASCII.GetBytes(Convert.ToBase64String(bytes, skipped, 3 * groups));
            }
        }
    }
}
