// Starts a background process on Windows. Process.Start would pass on all inheritable handles, including the shell's own output
// pipes, whose reader would then wait until the process ends.

using System;
using System.ComponentModel;
using System.IO;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Kv.PowerShell.Local;

internal static class WindowsLauncher
{
    private const string Kernel = "kernel32.dll";
    private const uint GenericRead = 0x80000000;

    // FILE_GENERIC_WRITE without FILE_WRITE_DATA: each write goes to the end of the file.
    private const uint AppendOnly = 0x120114;
    private const uint HandleFlagInherit = 1;
    private const int AttributeHandleList = 0x20002;
    private const int UseStandardHandles = 0x100;
    private const uint ExtendedStartupInfoPresent = 0x80000;

    // The process gets a hidden console of its own, so neither Ctrl-C nor closing the shell's window ends it.
    private const uint CreateNoWindow = 0x8000000;

    /// <summary>Starts the program without input, and with its output appended to the log file. Returns the pid.</summary>
    /// <exception cref="Win32Exception">The process could not be started.</exception>
    /// <exception cref="IOException">The log file could not be opened.</exception>
    public static int Start(string program, string arguments, string logPath, string folder)
    {
        using var input = OpenInheritable("NUL", GenericRead, FileMode.Open);
        using var log = OpenInheritable(logPath, AppendOnly, FileMode.OpenOrCreate);
        IntPtr[] handles = [input.DangerousGetHandle(), log.DangerousGetHandle()];
        var startup = new StartupInfoEx
        {
            Size = Marshal.SizeOf<StartupInfoEx>(),
            Flags = UseStandardHandles,
            Input = handles[0],
            Output = handles[1],
            Error = handles[1],
        };

        // The first call only reports the size of the list.
        nint size = 0;
        _ = InitializeProcThreadAttributeList(IntPtr.Zero, 1, 0, ref size);
        var list = Marshal.AllocHGlobal(size);
        var pinned = GCHandle.Alloc(handles, GCHandleType.Pinned);
        try
        {
            Check(InitializeProcThreadAttributeList(list, 1, 0, ref size));
            startup.Attributes = list;
            Check(UpdateProcThreadAttribute(list, 0, AttributeHandleList, pinned.AddrOfPinnedObject(), handles.Length * IntPtr.Size, 0, 0));
            var line = $"\"{program}\" {arguments}\0".ToCharArray();
            Check(CreateProcess(program, line, 0, 0, true, ExtendedStartupInfoPresent | CreateNoWindow, 0, folder, ref startup, out var started));
            _ = CloseHandle(started.Thread);
            _ = CloseHandle(started.Process);
            return started.ProcessId;
        }
        finally
        {
            if (startup.Attributes != 0)
            {
                DeleteProcThreadAttributeList(list);
            }

            pinned.Free();
            Marshal.FreeHGlobal(list);
        }
    }

    private static SafeFileHandle OpenInheritable(string path, uint access, FileMode mode)
    {
        var file = CreateFile(path, access, FileShare.ReadWrite | FileShare.Delete, 0, mode, FileAttributes.Normal, 0);
        if (file.IsInvalid || !SetHandleInformation(file, HandleFlagInherit, HandleFlagInherit))
        {
            var cause = new Win32Exception();
            file.Dispose();
            throw new IOException($"'{path}' cannot be opened: {cause.Message}", cause);
        }

        return file;
    }

    private static void Check(bool hasSucceeded)
    {
        if (!hasSucceeded)
        {
            throw new Win32Exception();
        }
    }

    [DllImport(Kernel, SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern SafeFileHandle CreateFile(
        string path, uint access, FileShare share, nint security, FileMode mode, FileAttributes attributes, nint template);

    [DllImport(Kernel, SetLastError = true)]
    private static extern bool SetHandleInformation(SafeFileHandle handle, uint mask, uint flags);

    [DllImport(Kernel, SetLastError = true)]
    private static extern bool InitializeProcThreadAttributeList(nint list, int count, uint flags, ref nint size);

    [DllImport(Kernel, SetLastError = true)]
    private static extern bool UpdateProcThreadAttribute(
        nint list, uint flags, nint attribute, nint value, nint size, nint previous, nint returnedSize);

    [DllImport(Kernel)]
    private static extern void DeleteProcThreadAttributeList(nint list);

    [DllImport(Kernel, SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool CreateProcess(
        string program, char[] commandLine, nint processSecurity, nint threadSecurity, bool inheritsHandles, uint flags,
        nint environment, string folder, ref StartupInfoEx startup, out ProcessInformation started);

    [DllImport(Kernel)]
    private static extern bool CloseHandle(nint handle);

    [StructLayout(LayoutKind.Sequential)]
    private struct StartupInfoEx
    {
        public int Size;
        public nint Reserved, Desktop, Title;
        public int X, Y, Width, Height, Columns, Rows, Colors, Flags;
        public short ShowWindow, ReservedSize;
        public nint ReservedBytes, Input, Output, Error, Attributes;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct ProcessInformation
    {
        public nint Process, Thread;
        public int ProcessId, ThreadId;
    }
}
