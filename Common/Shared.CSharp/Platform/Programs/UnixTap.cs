// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System.Diagnostics;
using System.IO;
using System.IO.Pipes;
using System.Runtime.InteropServices;

namespace Kv.Node.Platform;

/// <summary>Lets tee copy the output. It runs until the last writer has ended, so neither a service nor a
/// program that outlives a killed runner gets SIGPIPE.</summary>
internal sealed class UnixTap : ErrorTap
{
    private const int StandardError = 2;

    /// <summary>The empty line confirms that tee can run. Without SIGPIPE, tee continues when the copy has no
    /// reader.</summary>
    private const string Script = "trap '' HUP INT QUIT PIPE TERM; "
        + "command -v tee >/dev/null && [ -w /dev/fd/1 ] && echo && exec tee /dev/fd/3 3>&1 >&2 2>/dev/null";

    private readonly Process _tee = Process.Start(HelperShell.Prepare(Script))!;
    private readonly Stream _inlet;

    /// <exception cref="IOException">This machine cannot run tee.</exception>
    public UnixTap()
    {
        (_inlet, Outlet) = (_tee.StandardInput.BaseStream, _tee.StandardOutput.BaseStream);
        if (Outlet.ReadByte() < 0)
        {
            CloseInlet();
            CloseOutlet();
            throw new IOException("this machine lacks the program tee or the folder /dev/fd");
        }
    }

    /// <summary>Before .NET 5, a process has file streams.</summary>
    protected override nint Inlet => _inlet is PipeStream pipe
        ? pipe.SafePipeHandle.DangerousGetHandle()
        : ((FileStream)_inlet).SafeFileHandle.DangerousGetHandle();

    protected override Stream Outlet { get; }

    protected override nint SaveStandardError()
    {
        // FIOCLEX keeps programs from inheriting the copy. Unlike fcntl, it needs no variable argument.
        var saved = Duplicate(StandardError);
        _ = Control(saved, RuntimeInformation.IsOSPlatform(OSPlatform.Linux) ? 0x5451u : 0x2000_6601u);
        return saved;
    }

    protected override void SetStandardError(nint target) => _ = Duplicate((int)target, StandardError);

    protected override void ReleaseSaved(nint saved) => _ = Close((int)saved);

    protected override void CloseInlet() => _inlet.Dispose();

    protected override void CloseOutlet()
    {
        Outlet.Dispose();
        _tee.Dispose();
    }

    [DllImport("libc", EntryPoint = "dup")]
    private static extern int Duplicate(int descriptor);

    [DllImport("libc", EntryPoint = "dup2")]
    private static extern int Duplicate(int descriptor, int replaced);

    [DllImport("libc", EntryPoint = "ioctl")]
    private static extern int Control(int descriptor, nuint request);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int Close(int descriptor);
}
