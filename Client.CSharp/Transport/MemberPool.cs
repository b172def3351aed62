namespace Kv.Client.Transport;

/// <summary>Chooses the member that gets all calls. After a failure, no member gets a call before it has responded to a
/// probe.</summary>
internal sealed class MemberPool : IDisposable
{
    /// <summary>After this time, a search reports slow endpoints, and accepts a member without a leader.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(800);

    private readonly ClientSettings _settings;
    private readonly MemberChannel[] _members;
    private readonly Lock _gate = new();
    private volatile Task<MemberChannel>? _choice;
    private volatile MemberChannel? _latest;

    public MemberPool(ClientSettings settings, IEnumerable<Endpoint> endpoints, CancellationToken closed)
    {
        _settings = settings;
        _members = [.. endpoints.Select(endpoint => new MemberChannel(settings, endpoint))];
        if (_members.Length > 1)
        {
            _ = Background.Run(() => MonitorAsync(closed));
        }
    }

    public static string NoResponse(ClientSettings settings, string endpoints) =>
        $"{endpoints} did not respond in time; the cluster may have no leader{(settings.IsCommand ? " (--command-timeout)" : "")}";

    /// <summary>Returns the current member. Concurrent callers share the search for a new one.</summary>
    /// <exception cref="KvUnavailableException">No member responds.</exception>
    public Task<MemberChannel> GetAsync()
    {
        if (_choice is { IsCompletedSuccessfully: true } known)
        {
            return known;
        }

        lock (_gate)
        {
            return _choice is { IsFaulted: false } running ? running : _choice = SwitchAsync().Observed();
        }
    }

    /// <summary>Makes the next call search for a member, in which this one comes last.</summary>
    public void Avoid(MemberChannel member, string reason)
    {
        lock (_gate)
        {
            if (_choice is not { IsCompletedSuccessfully: true } known || known.Result != member)
            {
                return;
            }

            _choice = null;
        }

        _settings.Logger?.MemberFailed(member.Endpoint.Text, reason);
    }

    public void Dispose() => Array.ForEach(_members, member => member.Dispose());

    private async Task<MemberChannel> SwitchAsync()
    {
        var previous = _latest;
        var first = Array.IndexOf(_members, previous) + 1;
        var member = _latest = await SearchAsync(new([.. _members.Skip(first), .. _members.Take(first)])).ConfigureAwait(false);
        if (member != previous)
        {
            previous?.Leave();
            _settings.Logger?.MemberChosen(member.Endpoint.Text);
        }

        return member;
    }

    /// <summary>Returns the first member that is ready. Otherwise returns one without a leader, which still serves some
    /// calls.</summary>
    private async Task<MemberChannel> SearchAsync(Queue<MemberChannel> waiting)
    {
        var trying = new List<Task>();
        var failed = new Dictionary<MemberChannel, Probe>();
        var patience = Task.Delay(Patience, _settings.Time);
        trying.Add(patience);
        using var end = new CancellationTokenSource();
        try
        {
            while (failed.Count < _members.Length && !(patience.IsCompleted && waiting.Count == 0 && failed.Values.Any(probe => probe.Responds)))
            {
                if (waiting.TryDequeue(out var next))
                {
                    trying.Add(next.ProbeAsync());
                }

                var ended = await Task.WhenAny(waiting.Count > 0 ? [.. trying, Task.Delay(Sockets.HeadStart, _settings.Time)] : trying).ConfigureAwait(false);
                trying.Remove(ended);
                if (ended is Task<Probe> { Result: var probe })
                {
                    if (probe.Problem is null)
                    {
                        return probe.Member;
                    }

                    // It may recover while the search waits for a frozen member.
                    failed[probe.Member] = probe;
                    trying.Add(ProbeLaterAsync(probe.Member, end.Token));
                }
                else if (ended == patience)
                {
                    foreach (var slow in _members.Where(member => member.IsDialing && !failed.ContainsKey(member)))
                    {
                        _settings.OnSlowDial?.Invoke(slow.Endpoint);
                    }
                }
            }
        }
        finally
        {
            end.Cancel();
        }

        return failed.Values.FirstOrDefault(probe => probe.Responds)?.Member
            ?? throw new KvUnavailableException(string.Join("; ", failed.Values.Select(probe => probe.Problem)));
    }

    private async Task<Probe> ProbeLaterAsync(MemberChannel member, CancellationToken stop)
    {
        await Task.Delay(Background.Pause, _settings.Time, stop).ConfigureAwait(false);
        return await member.ProbeAsync().ConfigureAwait(false);
    }

    /// <summary>Distinguishes a slow call from a failed member: while calls wait, the member must respond to probes.</summary>
    private async Task MonitorAsync(CancellationToken closed)
    {
        while (true)
        {
            await Task.Delay(_settings.FailoverTimeout / 4, _settings.Time, closed).ConfigureAwait(false);
            if (_latest is not { } member || !member.CheckSilence())
            {
                continue;
            }

            var probe = member.ProbeAsync();
            await ((Task)probe).WaitAsync(_settings.FailoverTimeout, _settings.Time, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if ((probe.IsCompletedSuccessfully ? probe.Result.Problem : "no response") is { } problem && member.CheckSilence())
            {
                Avoid(member, problem);
                await ((Task)GetAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (_latest != member && !probe.IsCompleted)
                {
                    member.Abandon();
                }
            }
        }
    }
}
