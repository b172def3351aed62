// Calls to the C library for functions that .NET Standard 2.0 lacks.

using System;
using System.Runtime.InteropServices;

namespace Kv.PowerShell.Local;

internal static class UnixNative
{
    public const int Terminate = 15;
    public const int KillNow = 9;

    /// <summary>X_OK.</summary>
    public const int MayExecute = 1;

    /// <summary>Mode 755.</summary>
    public const uint ExecutableMode = 0x1ED;

    /// <summary>Mode 600.</summary>
    public const uint PrivateMode = 0x180;

    /// <summary>Mode 700.</summary>
    public const uint PrivateFolderMode = 0x1C0;

    /// <summary>The maximum length of a path, including its terminating zero.</summary>
    public const int PathBytes = 4096;

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    public static extern int Signal(int pid, int signal);

    /// <summary>Returns zero if the user has a permission. The path ends with a zero.</summary>
    [DllImport("libc", EntryPoint = "access")]
    public static extern int Access(byte[] path, int permission);

    [DllImport("libc", EntryPoint = "chmod", SetLastError = true, CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    public static extern int ChangeMode([MarshalAs(UnmanagedType.LPStr)] string path, uint mode);

    /// <summary>Creates or truncates a file and opens it. Returns -1 on failure.</summary>
    [DllImport("libc", EntryPoint = "creat", SetLastError = true, CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    public static extern int Create([MarshalAs(UnmanagedType.LPStr)] string path, uint mode);

    /// <summary>Writes the path without links to a buffer of <see cref="PathBytes"/>. Returns zero if the file does not
    /// exist.</summary>
    [DllImport("libc", EntryPoint = "realpath", SetLastError = true, CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    public static extern IntPtr Resolve([MarshalAs(UnmanagedType.LPStr)] string path, byte[] resolved);
}
