using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

/// <summary>Runs a program on a hidden screen of this process's console.</summary>
public static class TestConsole
{
    private const uint ReadWrite = 0xC000_0000;
    private const uint Shared = 3;

    /// <summary>Types the input, and returns the text on the screen and the screen's mode after the program has ended.</summary>
    public static (string Text, uint Mode) Run(string program, string[] arguments, string typed)
    {
        var keyboard = CreateFileW("CONIN$", ReadWrite, Shared, 0, 3, 0, 0);
        var screen = CreateConsoleScreenBuffer(ReadWrite, Shared, 0, 1, 0);
        nint[] handles = [keyboard, screen, screen];
        Check(SetConsoleMode(screen, 3) && SetHandleInformation(screen, 1, 1) && SetHandleInformation(keyboard, 1, 1));
        foreach (var key in typed)
        {
            // An INPUT_RECORD for one key press.
            Check(WriteConsoleInputW(keyboard, [1, 0, 1, 0, 1, key == '\r' ? key : '\0', 0, key, 0, 0], 1, out _));
        }

        Swap(handles);
        try
        {
            using var process = Process.Start(program, arguments);
            process.WaitForExit();
        }
        finally
        {
            Swap(handles);
        }

        var text = new char[800];
        Check(ReadConsoleOutputCharacterW(screen, text, text.Length, 0, out var length));
        Check(GetConsoleMode(screen, out var mode) && CloseHandle(screen) && CloseHandle(keyboard));
        return (new string(text, 0, length), mode);
    }

    /// <summary>Exchanges these handles with standard input, output and error.</summary>
    private static void Swap(nint[] handles)
    {
        for (var i = 0; i < handles.Length; i++)
        {
            var previous = GetStdHandle(-10 - i);
            Check(SetStdHandle(-10 - i, handles[i]));
            handles[i] = previous;
        }
    }

    private static void Check(bool succeeded)
    {
        if (!succeeded)
        {
            throw new Win32Exception();
        }
    }

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern nint CreateFileW(string path, uint access, uint share, nint security, uint mode, uint flags, nint template);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern nint CreateConsoleScreenBuffer(uint access, uint share, nint security, uint flags, nint data);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern nint GetStdHandle(int number);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool SetStdHandle(int number, nint handle);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool SetHandleInformation(nint handle, uint mask, uint flags);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool CloseHandle(nint handle);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool GetConsoleMode(nint console, out uint mode);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool SetConsoleMode(nint console, uint mode);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool WriteConsoleInputW(nint keyboard, ushort[] records, int count, out int written);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool ReadConsoleOutputCharacterW(nint screen, [Out] char[] text, int length, uint position, out int read);
}
