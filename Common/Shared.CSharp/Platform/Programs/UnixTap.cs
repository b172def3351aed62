// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System.Diagnostics;
using System.IO;
using System.IO.Pipes;

namespace Kv.Common.Platform.Programs;

/// <summary>Lets tee copy the output. It runs until the last writer has ended, so neither a service nor a
/// program that outlives a killed runner gets SIGPIPE.</summary>
internal sealed class UnixTap : ErrorTap
{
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

    protected override nint SaveStandardError() => Descriptors.Save(Descriptors.Error);

    protected override void SetStandardError(nint target) =>
        Descriptors.Redirect(Descriptors.Error, (int)target);

    protected override void ReleaseSaved(nint saved) => Descriptors.Release((int)saved);

    protected override void CloseInlet() => _inlet.Dispose();

    protected override void CloseOutlet()
    {
        Outlet.Dispose();
        _tee.Dispose();
    }
}
