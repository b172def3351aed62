// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Kv.Common.Platform.Programs;

/// <summary>A group of processes on Windows. The children of its processes join the group, and stay in it
/// when their parents end. Every method throws a <see cref="Win32Exception"/> if Windows refuses.</summary>
internal sealed class JobObject : IDisposable
{
    private const int AccountingClass = 1;
    private const int LimitsClass = 9;
    private const uint AllowBreakaway = 0x800;
    private const uint SilentBreakaway = 0x1000;
    private const uint KillOnClose = 0x2000;

    private readonly SafeFileHandle _handle = Create(0, 0);

    public JobObject() => Check(!_handle.IsInvalid);

    public int ProcessCount
    {
        get
        {
            Check(Query(_handle, AccountingClass, out var counts, Marshal.SizeOf<Accounting>(), 0));
            return counts.ActiveProcesses;
        }
    }

    public void Add(SafeProcessHandle process) => Check(Assign(_handle, process));

    /// <summary>Makes Windows kill the job's processes when the current process ends in any way. A program
    /// that explicitly starts a child outside of the job would fail without the permission for
    /// that.</summary>
    public void Arm() => SetLimits(KillOnClose | AllowBreakaway);

    /// <summary>Lets the job's processes outlive the current process. New children no longer join.</summary>
    public void Disarm() => SetLimits(SilentBreakaway | AllowBreakaway);

    public void Kill() => Check(Terminate(_handle, 1));

    public void Dispose() => _handle.Dispose();

    private static void Check(bool hasSucceeded)
    {
        if (!hasSucceeded)
        {
            throw new Win32Exception(Marshal.GetLastWin32Error());
        }
    }

    [DllImport("kernel32", EntryPoint = "CreateJobObjectW", SetLastError = true)]
    private static extern SafeFileHandle Create(nint security, nint name);

    [DllImport("kernel32", EntryPoint = "AssignProcessToJobObject", SetLastError = true)]
    private static extern bool Assign(SafeFileHandle job, SafeProcessHandle process);

    [DllImport("kernel32", EntryPoint = "TerminateJobObject", SetLastError = true)]
    private static extern bool Terminate(SafeFileHandle job, uint exitCode);

    [DllImport("kernel32", EntryPoint = "SetInformationJobObject", SetLastError = true)]
    private static extern bool Set(SafeFileHandle job, int kind, ref Limits limits, int size);

    [DllImport("kernel32", EntryPoint = "QueryInformationJobObject", SetLastError = true)]
    private static extern bool Query(
        SafeFileHandle job, int kind, out Accounting accounting, int size, nint returnedSize);

    private void SetLimits(uint flags)
    {
        var limits = new Limits { Flags = flags };
        // The structure is shorter in a 32-bit process.
        Check(Set(_handle, LimitsClass, ref limits, IntPtr.Size == 8 ? 144 : 112));
    }

    /// <summary>JOBOBJECT_EXTENDED_LIMIT_INFORMATION.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 144)]
    private struct Limits
    {
        [FieldOffset(16)]
        public uint Flags;
    }

    /// <summary>JOBOBJECT_BASIC_ACCOUNTING_INFORMATION.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 48)]
    private struct Accounting
    {
        [FieldOffset(40)]
        public int ActiveProcesses;
    }
}
