using System.Runtime.InteropServices;
using Kv.Common.Platform;

namespace Kv.Ctl.Commands;

/// <summary>Turns Ctrl+C, SIGTERM and SIGHUP into a cancellation, so that a command can release what it
/// holds. Under nohup, SIGHUP stays ignored.</summary>
internal sealed class StopSignal : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly PosixSignalRegistration[] _signals;

    public StopSignal() => _signals =
        [Register(PosixSignal.SIGINT), Register(PosixSignal.SIGTERM), Register(PosixSignal.SIGHUP)];

    public CancellationToken Token => _source.Token;

    /// <summary>Must run first. As with etcdctl, a background job then ignores SIGINT unless its command handles it.</summary>
    public static IDisposable? Prepare() =>
        IgnoredSignals.Restore() ? PosixSignalRegistration.Create(PosixSignal.SIGINT, static context => context.Cancel = true) : null;

    public void Dispose()
    {
        foreach (var signal in _signals)
        {
            signal.Dispose();
        }

        _source.Dispose();
    }

    private PosixSignalRegistration Register(PosixSignal signal) => PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        _source.Cancel();
    });
}
