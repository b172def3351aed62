using Kv.Client.Core.Host;

namespace Kv.Client.Core.Members;

/// <summary>Distinguishes a slow call from a failed member: while calls wait, the member must respond to
/// probes, or be busy sending. An idle client has no timer.</summary>
internal sealed class MemberMonitor(ClientContext client)
{
    /// <summary>A probe waits behind requests, so a member gets another failover timeout for this many of
    /// their bytes.</summary>
    private const double BytesPerTimeout = 256 * 1024;

    private int _isRunning;
    private long _busyUntil;

    private TimeSpan Timeout => client.Options.FailoverTimeout;

    private bool IsNeeded =>
        client.Members.Latest?.HasCalls == true || client.Runtime.Now.Ticks < Volatile.Read(ref _busyUntil);

    public void Start()
    {
        if (Volatile.Read(ref _isRunning) == 0 && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            _ = client.Runtime.Run(RunAsync);
        }
    }

    /// <summary>Keeps running until the connections that a search has opened are old enough to
    /// close.</summary>
    public void NoteSearch()
    {
        Volatile.Write(ref _busyUntil, (client.Runtime.Now + Timeout.Times(3)).Ticks);
        Start();
    }

    private async Task RunAsync()
    {
        do
        {
            await client.Runtime.SleepAsync(Timeout.Times(0.25), client.Closed).ConfigureAwait(false);
            // The minimum age spares a cluster without a leader from a flood of handshakes.
            client.Members.CloseUnused(Timeout.Times(2));
            if (client.Members.Latest is { } member && member.CheckSilence())
            {
                await CheckAsync(member).ConfigureAwait(false);
            }

            // A call that begins after this line starts another monitor, or is seen by the condition.
            Interlocked.Exchange(ref _isRunning, 0);
        }
        while (IsNeeded && Interlocked.Exchange(ref _isRunning, 1) == 0);
    }

    private async Task CheckAsync(Member member)
    {
        var (runtime, probing) = (client.Runtime, member.ProbeAsync());
        var time = Timeout.Times(1 + (member.RequestBytes / BytesPerTimeout));
        var hasEnded = await runtime.EndsWithinAsync(probing, time, client.Closed).ConfigureAwait(false);
        var probe = hasEnded
            ? await probing.ConfigureAwait(false)
            : new(member, false, member.StoppedResponding());
        var isSending = !probe.Responds && member.Link.Silence < Timeout.Times(0.5);
        if (probe.Error is null || isSending || !member.CheckSilence())
        {
            return;
        }

        var begun = runtime.Now;
        client.Members.Avoid(member, probe.Error);
        await Task.WhenAny(client.Members.SearchAsync()).ConfigureAwait(false);
        // After a slow search, everything may have been paused, and the responses may be about to arrive.
        var grace = Durations.Min(runtime.Now - begun, Timeout);
        if (!await runtime.EndsWithinAsync(probing, grace, client.Closed).ConfigureAwait(false)
            && client.Members.Latest != member)
        {
            member.Abandon();
        }
    }
}
