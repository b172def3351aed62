using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Threading.Channels;
using Kv.Common.Platform.Programs;

namespace Kv.Ctl.Supervision;

/// <summary>The processes that a SIGTERM has not reached.</summary>
internal enum Unreached
{
    All,
    OtherGroups,
}

/// <summary>Turns SIGTERM or SIGHUP for kvctl into exactly one SIGTERM for each process of its program. Many
/// programs skip their cleanup after a second one.</summary>
/// <remarks>Docker signals only kvctl, a shell signals its process group, and systemd signals every process.
/// A signal does not show who else got it. So two idle processes serve as probes: one in kvctl's group, and
/// one outside. A probe that ends has received SIGTERM, like the program's processes next to it.</remarks>
[SupportedOSPlatform("linux")]
internal sealed class SignalRelay : IAsyncDisposable
{
    /// <summary>Signals that are at most this far apart belong to the same request.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private readonly Channel<long> _requests = Channel.CreateBounded<long>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly CancellationTokenSource _end = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly Task _relaying;

    /// <param name="terminate">Sends SIGTERM to the given processes.</param>
    /// <param name="endsAtHangup">False if the program gets SIGHUP itself.</param>
    public SignalRelay(Action<Unreached> terminate, bool endsAtHangup)
    {
        PosixSignal[] ending =
            endsAtHangup ? [PosixSignal.SIGTERM, PosixSignal.SIGHUP] : [PosixSignal.SIGTERM];
        _signals = Array.ConvertAll(ending, Register);
        _relaying = RelayAsync(terminate, _end.Token);
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(_signals, signal => signal.Dispose());
        await _end.CancelAsync();
        await _relaying;
        _end.Dispose();
    }

    private PosixSignalRegistration Register(PosixSignal signal) =>
        PosixSignalRegistration.Create(signal, _ => _requests.Writer.TryWrite(Stopwatch.GetTimestamp()));

    private async Task RelayAsync(Action<Unreached> terminate, CancellationToken end)
    {
        try
        {
            while (true)
            {
                await using var inside = new Probe(isDetached: false);
                await using var outside = new Probe(isDetached: true);
                var time = await _requests.Reader.ReadAsync(end);
                await Task.Delay(Window, end);
                _ = _requests.Reader.TryRead(out _);
                if (!inside.HasEndedNear(time))
                {
                    terminate(Unreached.All);
                }
                else if (!outside.HasEndedNear(time))
                {
                    terminate(Unreached.OtherGroups);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The program has ended.
        }
    }

    private sealed class Probe : IAsyncDisposable
    {
        private readonly Process? _process;
        private readonly Task<long>? _endTime;

        public Probe(bool isDetached)
        {
            var start = HelperShell.Prepare("trap '' HUP INT QUIT USR1 USR2; read -r line");
            (start.RedirectStandardError, start.StartDetached) = (true, isDetached);
            try
            {
                _process = Process.Start(start)!;
                _endTime = WaitAsync(_process);
            }
            catch (Win32Exception)
            {
                // An image without a shell is a container, whose runtime signals only the first process.
            }
        }

        public bool HasEndedNear(long time) =>
            _endTime is { IsCompleted: true } && Stopwatch.GetElapsedTime(_endTime.Result, time) < Window;

        public async ValueTask DisposeAsync()
        {
            if (_process is not null)
            {
                _process.Kill();
                await _endTime!;
                _process.Dispose();
            }
        }

        private static async Task<long> WaitAsync(Process process)
        {
            await process.WaitForExitAsync();
            return Stopwatch.GetTimestamp();
        }
    }
}
