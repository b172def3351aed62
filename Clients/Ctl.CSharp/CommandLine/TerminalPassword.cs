using System.Runtime.InteropServices;
using System.Text;

namespace Kv.Ctl.CommandLine;

/// <summary>Reads a password from the terminal while standard input is a pipe or a file. The class Console
/// cannot do that.</summary>
internal static partial class TerminalPassword
{
    /// <returns>Null if the process has no terminal, or if the user cancels.</returns>
    public static string? Read(string prompt) =>
        OperatingSystem.IsWindows() ? ReadOnWindows(prompt) : ReadOnUnix(prompt);

    private static string? ReadOnUnix(string prompt)
    {
        try
        {
            // Without a terminal, getpass would read standard input.
            File.OpenHandle("/dev/tty", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        return Marshal.PtrToStringUTF8(GetPassword(prompt));
    }

    private static string? ReadOnWindows(string prompt)
    {
        // Scheduled tasks and build agents have a console that nobody sees.
        if (Console.IsErrorRedirected || !Environment.UserInteractive)
        {
            return null;
        }

        const char controlC = '\u0003';
        const char noConsole = '\uffff';
        Console.Error.Write(prompt);
        var typed = new StringBuilder();
        char key;
        while ((key = (char)GetKey()) is not ('\r' or controlC or noConsole))
        {
            if (key == '\b')
            {
                typed.Length = Math.Max(0, typed.Length - 1);
            }
            else if (!char.IsControl(key))
            {
                typed.Append(key);
            }
        }

        Console.Error.WriteLine();
        return key == '\r' ? typed.ToString() : null;
    }

    [LibraryImport("libc", EntryPoint = "getpass", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetPassword(string prompt);

    [LibraryImport("ucrtbase", EntryPoint = "_getwch")]
    private static partial ushort GetKey();
}
