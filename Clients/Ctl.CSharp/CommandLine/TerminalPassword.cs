using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Kv.Ctl.CommandLine;

/// <summary>Reads a password from the terminal while standard input is a pipe or a file. The class Console
/// cannot do that.</summary>
internal static unsafe partial class TerminalPassword
{
    private const int ControlC = 3;
    private const int ControlD = 4;
    private const int Delete = 0x7F;

    /// <summary>Larger than the structure termios on every system. Only libc reads its fields.</summary>
    private const int ModeBytes = 256;

    /// <returns>Null if the process has no terminal.</returns>
    /// <exception cref="CtlException">The user has canceled.</exception>
    public static string? Read(string prompt) =>
        OperatingSystem.IsWindows() ? ReadOnWindows(prompt) : ReadOnUnix(prompt);

    private static string? ReadOnUnix(string prompt)
    {
        using var terminal = OpenTerminal();
        var normal = stackalloc byte[ModeBytes];
        var raw = stackalloc byte[ModeBytes];
        if (terminal is null
            || GetMode(terminal.SafeFileHandle, normal) != 0
            || GetMode(terminal.SafeFileHandle, raw) != 0)
        {
            return null;
        }

        // In raw mode, Ctrl+C is a character and not a signal, so the mode is always restored.
        MakeRaw(raw);
        if (SetMode(terminal.SafeFileHandle, 0, raw) != 0)
        {
            return null;
        }

        try
        {
            terminal.Write(Encoding.UTF8.GetBytes(prompt));
            using var keys = new StreamReader(terminal, new UTF8Encoding(false), false, leaveOpen: true);
            return ReadLine(keys.Read);
        }
        finally
        {
            _ = SetMode(terminal.SafeFileHandle, 0, normal);
            terminal.Write("\n"u8);
        }
    }

    private static FileStream? OpenTerminal()
    {
        try
        {
            return new("/dev/tty", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string? ReadOnWindows(string prompt)
    {
        // Scheduled tasks and build agents have a console that nobody sees.
        if (Console.IsErrorRedirected || !Environment.UserInteractive)
        {
            return null;
        }

        const ushort noConsole = 0xFFFF;
        Console.Error.Write(prompt);
        try
        {
            return ReadLine(() => GetKey() is var key and not noConsole ? key : -1);
        }
        finally
        {
            Console.Error.WriteLine();
        }
    }

    /// <param name="readKey">Returns the next character, or -1 if the terminal is gone.</param>
    private static string? ReadLine(Func<int> readKey)
    {
        var typed = new StringBuilder();
        while (true)
        {
            switch (readKey())
            {
                case < 0:
                    return null;
                case '\r' or '\n':
                    return typed.ToString();
                case ControlC or ControlD:
                    throw new CtlException(ExitCode.Interrupted, "canceled");
                case '\b' or Delete:
                    typed.Length = Math.Max(0, typed.Length - 1);
                    break;
                case var key when !char.IsControl((char)key):
                    typed.Append((char)key);
                    break;
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "tcgetattr")]
    private static partial int GetMode(SafeFileHandle terminal, byte* mode);

    [LibraryImport("libc", EntryPoint = "tcsetattr")]
    private static partial int SetMode(SafeFileHandle terminal, int when, byte* mode);

    [LibraryImport("libc", EntryPoint = "cfmakeraw")]
    private static partial void MakeRaw(byte* mode);

    [LibraryImport("ucrtbase", EntryPoint = "_getwch")]
    private static partial ushort GetKey();
}
