namespace Kv.Client.Transport;

/// <summary>Chooses the member that gets all calls. After a failure, no member gets a call before it has responded to a
/// probe.</summary>
internal sealed class MemberPool : IDisposable
{
    /// <summary>A single endpoint may be a load balancer, where each connection can lead to another member.</summary>
    private const int ChannelsOfSingleEndpoint = 3;

    /// <summary>A probe waits behind requests, so a member gets another failover timeout for this many of their bytes.</summary>
    private const double BytesPerTimeout = 256 * 1024;

    /// <summary>After this time, a search reports slow endpoints, and accepts a member without a leader.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(800);

    private readonly ClientSettings _settings;
    private readonly Telemetry? _telemetry;
    private readonly MemberChannel[] _members;
    private readonly bool _isSingle;
    private readonly Lock _gate = new();
    private volatile Task<MemberChannel>? _choice;
    private volatile MemberChannel? _latest;
    private long _succeeded;

    public MemberPool(
        ClientSettings settings, IReadOnlyList<Endpoint> endpoints, Telemetry? telemetry,
        CancellationToken closed)
    {
        (_settings, _telemetry, _isSingle) = (settings, telemetry, endpoints.Count == 1);
        var targets = _isSingle ? Enumerable.Repeat(endpoints[0], ChannelsOfSingleEndpoint) : endpoints;
        _members = [.. targets.Select(endpoint => new MemberChannel(settings, endpoint))];
        _ = Background.Run(() => MonitorAsync(closed));
    }

    public int Count => _members.Length;

    /// <summary>The endpoint that was chosen last; null if none has ever responded.</summary>
    public Endpoint? Latest => _latest?.Endpoint;

    /// <summary>Why the last search found no member; null if it found one.</summary>
    public string? Problem { get; private set; }

    /// <summary>The time since a call or a search last succeeded.</summary>
    public TimeSpan SinceSuccess => TimeSpan.FromMilliseconds(Environment.TickCount64 - Volatile.Read(ref _succeeded));

    public static string NoResponse(ClientSettings settings, string endpoints) =>
        $"{endpoints} did not respond in time; the cluster may have no leader{(settings.IsCommand ? $" ({settings.Names.Timeout})" : "")}";

    /// <summary>Returns the current member. Concurrent callers share the search for a new one.</summary>
    /// <exception cref="KvUnavailableException">No member responds.</exception>
    /// <exception cref="KvException">All members belong to unrelated clusters.</exception>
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

        _telemetry?.NoteMemberFailure(member.Endpoint);
        _settings.Logger?.MemberFailed(member.Endpoint.Text, reason);
    }

    /// <summary>Probes all members, and returns whether that has revealed a successor of the profile's
    /// cluster. Call this once a member has responded, because the others get only a short time.</summary>
    public async Task<bool> SurveyAsync()
    {
        if (_settings.Cluster is not { } cluster)
        {
            return false;
        }

        // A frozen member must leave most of a short time limit for the call itself.
        var share = Background.Clamp(_settings.CommandTimeout / 4);
        var patience = Background.Shorter(_settings.FailoverTimeout, share);
        var first = cluster.Id;
        ulong asked;
        do
        {
            // A member may know only the cluster that its own has replaced last.
            asked = cluster.Id;
            Task probes = Task.WhenAll(_members.Select(member => member.ProbeAsync()));
            await probes.WaitAsync(patience, _settings.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (asked != cluster.Id);

        cluster.IsSurveyed = true;
        return asked != first;
    }

    public void NoteSuccess() => Volatile.Write(ref _succeeded, Environment.TickCount64);

    public void Dispose() => Array.ForEach(_members, member => member.Dispose());

    private async Task<MemberChannel> SwitchAsync()
    {
        var previous = _latest;
        var first = Array.IndexOf(_members, previous) + 1;
        MemberChannel[] order = [.. _members.Skip(first), .. _members.Take(first)];
        var member = await SearchAsync(new(order)).ConfigureAwait(false);
        // At the start and after an outage, the first member to respond may belong to a replaced cluster.
        var mayBeReplaced = _settings.Cluster is { IsSurveyed: false } || Problem is not null;
        if (mayBeReplaced && await SurveyAsync().ConfigureAwait(false))
        {
            member = await SearchAsync(new(order)).ConfigureAwait(false);
        }

        _latest = member;
        Problem = null;
        if (member != previous)
        {
            previous?.Leave();
        }

        if (member.Endpoint != previous?.Endpoint)
        {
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
        var headStart = _isSingle ? _settings.FailoverTimeout / 2 : Sockets.HeadStart;
        var refusals = 0;
        using var end = new CancellationTokenSource();
        try
        {
            while (!IsOver())
            {
                if (waiting.TryDequeue(out var next))
                {
                    trying.Add(next.ProbeAsync());
                }

                var ended = await Task.WhenAny(waiting.Count > 0 ? [.. trying, Task.Delay(headStart, _settings.Time)] : trying).ConfigureAwait(false);
                trying.Remove(ended);
                if (ended is Task<Probe> { Result: var probe })
                {
                    if (probe.Problem is null)
                    {
                        NoteSuccess();
                        return probe.Member;
                    }

                    // It may recover while the search waits for a frozen member.
                    failed[probe.Member] = probe;
                    trying.Add(ProbeLaterAsync(probe.Member, end.Token));
                    refusals += probe.Refusal is null ? 0 : 1;
                }
                else if (ended == patience)
                {
                    foreach (var slow in _members.Where(member => member.IsDialing && !failed.ContainsKey(member)).DistinctBy(member => member.Endpoint))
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

        return Candidates().FirstOrDefault(probe => probe.Responds)?.Member ?? throw Failure(failed.Values);

        IEnumerable<Probe> Candidates() => failed.Values.Where(probe => probe.Refusal is null);

        bool IsOver() => failed.Count == _members.Length
            ? Candidates().Any() || refusals >= _members.Length * ProfileCluster.RefusalsPerChannel
            : patience.IsCompleted && waiting.Count == 0
                && Candidates().Any(probe => probe.Responds || _isSingle);
    }

    /// <summary>Returns the error for a search that found no member. The profile is wrong only if every
    /// member says so: one that does not respond may belong to the right cluster.</summary>
    private KvException Failure(IReadOnlyCollection<Probe> probes)
    {
        Problem = string.Join(
            "; ", probes.DistinctBy(probe => probe.Member.Endpoint).Select(probe => probe.Problem));
        return _settings.Cluster is { } cluster
            && probes.All(probe => probe.Refusal is { } refusal && !cluster.IsFromReplaced(refusal))
            ? cluster.Mismatch(Problem)
            : new KvUnavailableException(Problem);
    }

    private async Task<Probe> ProbeLaterAsync(MemberChannel member, CancellationToken stop)
    {
        await Task.Delay(Background.Pause, _settings.Time, stop).ConfigureAwait(false);
        return await member.ProbeAsync().ConfigureAwait(false);
    }

    private async Task MonitorAsync(CancellationToken closed)
    {
        while (true)
        {
            await Task.Delay(_settings.FailoverTimeout / 4, _settings.Time, closed).ConfigureAwait(false);
            CloseUnused();
            if (_latest is { } member && member.CheckSilence())
            {
                await CheckAsync(member, closed).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Gives a load balancer the chance to choose another member next time. The minimum age spares a cluster without a
    /// leader from a flood of handshakes.</summary>
    private void CloseUnused()
    {
        lock (_gate)
        {
            foreach (var member in _members)
            {
                if (_choice is not { IsCompleted: false } && member != _latest && !member.HasCalls)
                {
                    member.Sockets.CloseOlderThan(_settings.FailoverTimeout * 2);
                }
            }
        }
    }

    /// <summary>Distinguishes a slow call from a failed member: while calls wait, the member must respond to probes, or be busy
    /// sending.</summary>
    private async Task CheckAsync(MemberChannel member, CancellationToken closed)
    {
        var probe = member.ProbeAsync();
        await WaitAsync(Background.Clamp(_settings.FailoverTimeout * (1 + (member.RequestBytes / BytesPerTimeout)))).ConfigureAwait(false);
        var problem = probe is { IsCompletedSuccessfully: true, Result.Responds: true } ? probe.Result.Problem
            : member.Sockets.Silence < _settings.FailoverTimeout / 2 ? null
            : probe.IsCompletedSuccessfully ? probe.Result.Problem : "no response";
        if (problem is null || !member.CheckSilence())
        {
            return;
        }

        var begun = _settings.Time.GetTimestamp();
        Avoid(member, problem);
        await ((Task)GetAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // After a slow search, everything may have been paused, and the responses may be about to arrive.
        await WaitAsync(Background.Shorter(_settings.Time.GetElapsedTime(begun), _settings.FailoverTimeout)).ConfigureAwait(false);
        if (_latest != member && !probe.IsCompleted)
        {
            member.Abandon();
        }

        async Task WaitAsync(TimeSpan time) =>
            await ((Task)probe).WaitAsync(time, _settings.Time, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
