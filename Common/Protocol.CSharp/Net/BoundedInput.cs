// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.IO;

namespace Kv.Common.Net;

/// <summary>A stream that throws <see cref="InputTooLargeException"/> once its source exceeds a limit. It
/// counts the bytes that it reads, because pipes, devices and symbolic links do not report a usable
/// length.</summary>
internal sealed class BoundedInput(Stream source, string name, long bytesMax, bool isPerLine) : Stream
{
    /// <summary>The limit for files with certificates, keys, passwords or settings. A bundle of all public
    /// authorities has about 250 KiB.</summary>
    public const int FileBytesMax = 4 << 20;

    private long _count;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Limits the whole source. The error message starts with <paramref name="name"/>.
    /// Disposing the result also disposes the source.</summary>
    public static Stream Whole(Stream source, string name, long bytesMax) =>
        new BoundedInput(source, name, bytesMax, isPerLine: false);

    /// <summary>Limits each line of a source that may have any number of lines.</summary>
    public static Stream PerLine(Stream source, string name, long bytesMax) =>
        new BoundedInput(source, name, bytesMax, isPerLine: true);

    /// <summary>Reads a file, by default of up to <see cref="FileBytesMax"/> bytes.</summary>
    /// <exception cref="IOException">The file is unreadable or too large.</exception>
    public static byte[] ReadBytes(string path, int bytesMax = FileBytesMax)
    {
        using var file = Whole(File.OpenRead(path), path, bytesMax);
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }

    /// <summary>Reads a text file of up to <see cref="FileBytesMax"/> bytes. The encoding is UTF-8, unless
    /// a byte order mark names another.</summary>
    /// <exception cref="IOException">The file is unreadable or too large.</exception>
    public static string ReadText(string path)
    {
        using var reader = new StreamReader(Whole(File.OpenRead(path), path, FileBytesMax));
        return reader.ReadToEnd();
    }

    /// <summary>Like <see cref="ReadText"/>, but splits the text at every kind of line break.</summary>
    /// <exception cref="IOException">The file is unreadable or too large.</exception>
    public static string[] ReadLines(string path) => ReadText(path).Replace("\r\n", "\n").Split('\n', '\r');

    public override int Read(byte[] buffer, int offset, int count)
    {
        var length = source.Read(buffer, offset, count);
        if (!isPerLine)
        {
            Count(length);
            return length;
        }

        for (var i = offset; i < offset + length; i++)
        {
            if (buffer[i] == '\n')
            {
                _count = 0;
            }
            else
            {
                Count(1);
            }
        }

        return length;
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            source.Dispose();
        }

        base.Dispose(disposing);
    }

    private static string Describe(long bytes)
    {
        if (bytes % (1 << 20) == 0)
        {
            return $"{bytes >> 20} MiB";
        }

        return bytes % (1 << 10) == 0 ? $"{bytes >> 10} KiB" : $"{bytes} bytes";
    }

    private void Count(int bytes)
    {
        _count += bytes;
        if (_count > bytesMax)
        {
            throw new InputTooLargeException($"{name} exceeds the maximum size of {Describe(bytesMax)}");
        }
    }
}

/// <summary>A file or stream exceeds the limit of its <see cref="BoundedInput"/>.</summary>
internal sealed class InputTooLargeException(string message) : IOException(message);
