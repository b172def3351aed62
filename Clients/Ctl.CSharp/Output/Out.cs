using System.Buffers;
using System.Text;
using Google.Protobuf;

namespace Kv.Ctl.Output;

/// <summary>Standard output. Text is UTF-8, and keys and values are written byte by byte. Console.Out would decode and encode them,
/// and takes several milliseconds to create.</summary>
internal sealed class Out(Stream stream, bool isHex = false, bool hasColor = false, bool is36 = false)
{
    private const string Reset = "\e[0m";

    private readonly ArrayBufferWriter<byte> _buffer = new();

    public bool IsHex => isHex;

    /// <summary>Whether to print like etcdctl 3.6 instead of 3.5.</summary>
    public bool Is36 => is36;

    public void Write(ReadOnlySpan<byte> bytes) => _buffer.Write(bytes);

    public void Write(string text) => Encoding.UTF8.GetBytes(text, _buffer);

    public void Line(string text = "")
    {
        Write(text);
        Write("\n"u8);
    }

    public void Lines(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Line(line);
        }
    }

    /// <summary>Writes a line in a color if standard output is a terminal.</summary>
    public void Line(string text, Color color) => Line(Paint(text, color));

    /// <summary>Returns the text with color codes if standard output is a terminal.</summary>
    public string Paint(string text, Color color) => hasColor ? $"\e[{(int)color}m{text}{Reset}" : text;

    public void Key(ByteString key)
    {
        if (hasColor)
        {
            Write($"\e[{(int)Color.Cyan}m");
        }

        Bytes(key);
        if (hasColor)
        {
            Write(Reset);
        }
    }

    /// <summary>Writes a key or value as it is, or in hexadecimal with --hex.</summary>
    public void Bytes(ByteString bytes)
    {
        if (!isHex)
        {
            Write(bytes.Span);
            return;
        }

        foreach (var one in bytes.Span)
        {
            Write($"\\x{one:x2}");
        }
    }

    /// <exception cref="CtlException">Standard output is closed, or its device is full.</exception>
    public void Flush()
    {
        try
        {
            stream.Write(_buffer.WrittenSpan);
            stream.Flush();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CtlException(ExitCode.Error, $"cannot write to standard output: {problem.GetBaseException().Message}", problem);
        }
        finally
        {
            _buffer.ResetWrittenCount();
        }
    }
}

/// <summary>Colors of a terminal, by their codes.</summary>
internal enum Color
{
    Red = 31,
    Green = 32,
    Yellow = 33,
    Cyan = 36,
}
