// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Kv.Common.Platform.Programs;

/// <summary>Copies the output in this process, because Windows has no tee.</summary>
internal sealed class WindowsTap : ErrorTap
{
    private const int StandardInput = -10;
    private const int StandardError = -12;
    private const int SameAccess = 2;
    private const nint CurrentProcess = -1;

    private readonly AnonymousPipeServerStream _pipe =
        new(PipeDirection.In, HandleInheritability.Inheritable);

    private readonly SafeFileHandle _destination = Copy(GetStdHandle(StandardError), isInherited: false);
    private readonly SafePipeHandle _inlet;
    private bool _isClosed;

    public WindowsTap()
    {
        _inlet = _pipe.ClientSafePipeHandle;
        // Otherwise a script that sets the console's encoding would make .NET reopen its stream on the pipe.
        Console.SetError(Console.Error);
    }

    protected override nint Inlet => _inlet.DangerousGetHandle();

    protected override Stream Outlet => _pipe;

    protected override nint SaveStandardError() => GetStdHandle(StandardError);

    protected override void SetStandardError(nint target) => _ = SetStdHandle(StandardError, target);

    /// <summary>The saved handle is the original, and not a copy.</summary>
    protected override void ReleaseSaved(nint saved)
    {
    }

    protected override void CloseInlet() => _inlet.Dispose();

    /// <summary>A process without a console has no destination, and the write then fails.</summary>
    protected override void Forward(byte[] buffer, int count) =>
        _ = WriteFile(_destination, buffer, count, out _, 0);

    protected override void HandOver()
    {
        if (_isClosed)
        {
            return;
        }

        // .NET Standard can pass a handle to a program only as a standard handle of this process.
        var input = GetStdHandle(StandardInput);
        using var outlet = Copy(_pipe.SafePipeHandle.DangerousGetHandle(), isInherited: true);
        _ = SetStdHandle(StandardInput, outlet.DangerousGetHandle());
        try
        {
            var start = new ProcessStartInfo(
                Path.Combine(Environment.SystemDirectory, "cmd.exe"), "/d /c findstr.exe \"^\" 1>&2")
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                WorkingDirectory = Environment.SystemDirectory,
            };
            Process.Start(start)?.Dispose();
        }
        catch (Win32Exception problem)
        {
            Console.Error.WriteLine($"Warning: a service loses its error output: {problem.Message}");
        }
        finally
        {
            _ = SetStdHandle(StandardInput, input);
        }
    }

    protected override void CloseOutlet()
    {
        _isClosed = true;
        _pipe.Dispose();
        _destination.Dispose();
    }

    private static SafeFileHandle Copy(nint handle, bool isInherited)
    {
        _ = DuplicateHandle(CurrentProcess, handle, CurrentProcess, out var copy, 0, isInherited, SameAccess);
        return copy;
    }

    [DllImport("kernel32")]
    private static extern nint GetStdHandle(int number);

    [DllImport("kernel32")]
    private static extern bool SetStdHandle(int number, nint handle);

    [DllImport("kernel32")]
    private static extern bool DuplicateHandle(
        nint from, nint handle, nint to, out SafeFileHandle copy, int access, bool isInherited, int options);

    [DllImport("kernel32")]
    private static extern bool WriteFile(
        SafeFileHandle file, byte[] buffer, int count, out int written, nint overlapped);
}
