using System.Runtime.InteropServices;
using System.Text;

namespace Kv.Common.Platform;

/// <summary>The standard streams as UTF-8. A Windows console interprets bytes in its code page, so it gets UTF-16 instead. Changing
/// the code page would affect other programs, even after this one has ended.</summary>
internal static partial class Terminal
{
    private const int StandardOutput = -11;

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private static bool s_isWide;

    /// <summary>The handle of standard output on Windows.</summary>
    public static nint OutputHandle => GetStdHandle(StandardOutput);

    /// <summary>The variable TERM, which <see cref="Prepare"/> removes.</summary>
    public static string? Kind { get; private set; }

    /// <summary>Call this before any input or output.</summary>
    public static void Prepare()
    {
        // For known terminals, .NET starts its output with escape sequences for line editing, and leaves the keypad in that mode.
        Kind = Environment.GetEnvironmentVariable("TERM");
        Environment.SetEnvironmentVariable("TERM", null);
        if (OperatingSystem.IsWindows())
        {
            // For this encoding only, .NET calls the console's wide functions and keeps its code page.
            System.Console.OutputEncoding = Encoding.Unicode;
            if (!System.Console.IsInputRedirected)
            {
                System.Console.InputEncoding = Encoding.Unicode;
            }

            s_isWide = true;
            System.Console.SetOut(new StreamWriter(OpenOutput(), Utf8) { AutoFlush = true });
            System.Console.SetError(new StreamWriter(OpenError(), Utf8) { AutoFlush = true });
        }
    }

    public static Stream OpenInput() => s_isWide && !System.Console.IsInputRedirected ? new TypedLines() : System.Console.OpenStandardInput();

    public static Stream OpenOutput() => Adapt(System.Console.OpenStandardOutput(), s_isWide && !System.Console.IsOutputRedirected);

    public static Stream OpenError() => Adapt(System.Console.OpenStandardError(), s_isWide && !System.Console.IsErrorRedirected);

    /// <summary>Makes a Windows console interpret escape sequences; returns false if it cannot.</summary>
    public static bool TryEnableColors()
    {
        const uint processedOutput = 1;
        const uint virtualTerminal = 4;
        return !OperatingSystem.IsWindows()
            || (GetConsoleMode(OutputHandle, out var mode) != 0 && SetConsoleMode(OutputHandle, mode | processedOutput | virtualTerminal) != 0);
    }

    private static Stream Adapt(Stream stream, bool isWide) => isWide ? Encoding.CreateTranscodingStream(stream, Encoding.Unicode, Utf8) : stream;

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int number);

    [LibraryImport("kernel32")]
    private static partial int GetConsoleMode(nint console, out uint mode);

    [LibraryImport("kernel32")]
    private static partial int SetConsoleMode(nint console, uint mode);

    /// <summary>The lines typed in a Windows console, up to one that starts with Ctrl+Z.</summary>
    private sealed class TypedLines : SequentialStream
    {
        private ReadOnlyMemory<byte> _unread;

        public override bool CanRead => true;

        public override int Read(byte[] buffer, int offset, int count)
        {
            if (_unread.IsEmpty && System.Console.ReadLine() is { } line and not ['\u001a', ..])
            {
                _unread = Utf8.GetBytes(line + Environment.NewLine);
            }

            count = Math.Min(count, _unread.Length);
            _unread[..count].CopyTo(buffer.AsMemory(offset));
            _unread = _unread[count..];
            return count;
        }
    }
}
