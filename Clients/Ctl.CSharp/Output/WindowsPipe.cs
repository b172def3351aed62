using System.Runtime.InteropServices;
using Kv.Common.Platform;

namespace Kv.Ctl.Output;

/// <summary>Redirected standard output on Windows. It ends the process when the reader has closed, which .NET's stream ignores.</summary>
internal sealed partial class WindowsPipe : SequentialStream
{
    /// <summary>The exit code that Unix shells report for SIGPIPE.</summary>
    private const int ClosedExitCode = 141;

    private const int InvalidHandle = 6;
    private const int Broken = 109;
    private const int Closing = 232;
    private const int NotConnected = 233;

    public override bool CanWrite => true;

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty && WriteFile(Terminal.OutputHandle, buffer, buffer.Length, out var written, 0) != 0)
        {
            buffer = buffer[written..];
        }

        switch (buffer.IsEmpty ? 0 : Marshal.GetLastPInvokeError())
        {
            // A process that a service has started may have no output.
            case 0 or InvalidHandle:
                break;
            case Broken or Closing or NotConnected:
                Environment.Exit(ClosedExitCode);
                break;
            case var error:
                throw new IOException(Marshal.GetPInvokeErrorMessage(error));
        }
    }

    public override void Flush()
    {
    }

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial int WriteFile(nint file, ReadOnlySpan<byte> bytes, int count, out int written, nint overlapped);
}
