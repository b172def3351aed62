using System.Text;

namespace Kv.Node.Options;

/// <summary>Reads configuration files in the encodings that editors use: UTF-8 with or without a byte order mark, and
/// UTF-16 with one. Rejects other files, because a replaced character could change a name.</summary>
internal static class TextFile
{
    /// <param name="what">A description of the file for error messages.</param>
    /// <exception cref="OptionsException">The file cannot be read or has an unknown encoding.</exception>
    public static string Read(string path, string what)
    {
        try
        {
            return Decode(File.ReadAllBytes(path), Path.GetFileName(path));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new OptionsException($"cannot read the {what}: {problem.Message}");
        }
    }

    /// <exception cref="OptionsException">The encoding is unknown.</exception>
    public static string Decode(byte[] bytes, string fileName)
    {
        // Without its own byte order mark, the strict encoding is not used for a file with one.
        using var reader = new StreamReader(new MemoryStream(bytes), new UTF8Encoding(true, true));
        try
        {
            var text = reader.ReadToEnd();
            return !text.Contains('\0', StringComparison.Ordinal) ? text : throw new OptionsException(
                $"{fileName} is not text, or UTF-16 without its byte order mark: save it as UTF-8");
        }
        catch (DecoderFallbackException)
        {
            throw new OptionsException($"{fileName}: invalid UTF-8 character; save the file as UTF-8");
        }
    }
}
