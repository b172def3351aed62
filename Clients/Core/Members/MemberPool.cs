using System.Collections.Concurrent;
using Kv.Client.Core.Host;

namespace Kv.Client.Core.Members;

/// <summary>Chooses the member that gets all calls. After a failure, no member gets a call before it has
/// responded to a probe.</summary>
internal sealed class MemberPool : IDisposable
{
    private readonly ClientContext _client;
    private readonly MemberMonitor _monitor;
    private readonly object _gate = new();

    /// <summary>By address, because a single address has several members.</summary>
    private readonly ConcurrentDictionary<string, string> _reportedFailures = new();
    private Task<SearchResult>? _search;
    private volatile Member? _chosen;
    private volatile Member? _latest;
    private volatile AttemptException[] _searchErrors = [];
    private volatile string? _reportedAddress;
    private volatile string? _leftBecause;

    public MemberPool(ClientContext client) =>
        (_client, _monitor, Endpoints) = (client, new MemberMonitor(client), new EndpointList(client));

    public EndpointList Endpoints { get; }

    public int Count => Endpoints.Members.Length;

    public bool IsSingle => Endpoints.IsSingle;

    /// <summary>Null while the client needs a search.</summary>
    public Member? Chosen => _chosen;

    /// <summary>The member that was chosen last; null if none has ever responded.</summary>
    public Member? Latest => _latest;

    public Member Current => _latest ?? Endpoints.Members[0];

    /// <summary>Returns one member for each endpoint, beginning with the current one.</summary>
    public Member[] InOrder() => Endpoints.Members.Length == 0
        ? []
        : [.. Endpoints.StartingAt(Current, 0).GroupBy(member => member.Address, (_, same) => same.First())];

    /// <summary>Concurrent callers share one search.</summary>
    public Task<SearchResult> SearchAsync()
    {
        lock (_gate)
        {
            if (_chosen is { } chosen)
            {
                return Task.FromResult(new SearchResult(chosen, []));
            }

            return _search is { IsCompleted: false } ? _search : _search = SwitchAsync().Observed();
        }
    }

    /// <summary>Uses a member that has just responded.</summary>
    public void Prefer(Member member)
    {
        _reportedAddress = member.Address;
        Choose(member);
    }

    /// <summary>Makes the next call search for a member, and try this one last.</summary>
    public void Avoid(Member member, AttemptException cause)
    {
        if (Interlocked.CompareExchange(ref _chosen, null, member) != member)
        {
            return;
        }

        _leftBecause = cause.Message;
        if (_reportedFailures.TryGetValue(member.Address, out var reported) && reported == cause.Message)
        {
            return;
        }

        _reportedFailures[member.Address] = cause.Message;
        if (cause.Fault == AttemptFault.NoCredentials)
        {
            _client.Options.Observer.LoginDelayed(member.Address, cause.Message);
        }
        else
        {
            _client.Options.Observer.MemberFailed(member.Address, cause.Message);
        }
    }

    public void BeginCall(Member member, int bytes)
    {
        member.BeginCall(bytes);
        _monitor.Start();
    }

    /// <param name="isChosen">False if the call was only for this member.</param>
    public void NoteSuccess(Member member, bool isChosen, ClientObserver observer)
    {
        member.NoteResponse();
        _reportedFailures.TryRemove(member.Address, out _);
        if (isChosen && member == _chosen && _reportedAddress != member.Address)
        {
            _reportedAddress = member.Address;
            observer.MemberChosen(member.Address, _leftBecause);
        }
    }

    /// <summary>Returns why a call has no response, although none of its attempts has failed.</summary>
    public AttemptException[] ExplainDelay()
    {
        var addresses = string.Join(", ", Endpoints.Listed);
        if (_client.Options.Identity?.Problem is { } problem)
        {
            return [new(AttemptFault.NoCredentials, RpcCode.Unavailable, addresses, problem)];
        }

        return _searchErrors is { Length: > 0 } errors
            ? errors
            : [Member.NoResponse(_client.Options, addresses)];
    }

    /// <summary>Probes all members, and returns whether that has revealed a successor of the profile's
    /// cluster. Call this once a member has responded, because the others get only a short time.</summary>
    public async Task<bool> FindSuccessorAsync(CancellationToken stop)
    {
        var (cluster, options) = (_client.Cluster, _client.Options);
        if (!cluster.HasProfile)
        {
            return false;
        }

        // A frozen member must leave most of a short time limit for the call itself.
        var time = Durations.Min(options.FailoverTimeout, options.Timeout.Times(0.25));
        var first = cluster.Id;
        ulong asked;
        do
        {
            // A member may know only the cluster that its own has replaced last.
            asked = cluster.Id;
            var probes = Task.WhenAll(Endpoints.Members.Select(member => member.ProbeAsync()));
            await _client.Runtime.EndsWithinAsync(probes, time, stop).ConfigureAwait(false);
        }
        while (asked != cluster.Id);

        cluster.IsSurveyed = true;
        return asked != first;
    }

    /// <summary>Gives a load balancer the chance to choose another member next time.</summary>
    public void CloseUnused(TimeSpan age)
    {
        lock (_gate)
        {
            var unused = Endpoints.Members.Where(member => member != _latest && !member.HasCalls);
            foreach (var member in _search is { IsCompleted: false } ? [] : unused)
            {
                member.Link.CloseOlderThan(age);
            }
        }
    }

    public void Dispose() => Endpoints.Dispose();

    private async Task<SearchResult> SwitchAsync()
    {
        var order = Endpoints.StartingAt(Current, _latest is null ? 0 : 1);
        var found = await new MemberSearch(_client, order).RunAsync().ConfigureAwait(false);
        // At the start and after an outage, the first member to respond may belong to a replaced cluster.
        var mayBeReplaced = found.Member is not null
            && (!_client.Cluster.IsSurveyed || _searchErrors.Length > 0);
        if (mayBeReplaced && await FindSuccessorAsync(CancellationToken.None).ConfigureAwait(false))
        {
            found = await new MemberSearch(_client, order).RunAsync().ConfigureAwait(false);
        }

        _searchErrors = found.Member is null ? found.Errors : [];
        if (found.Member is { } member)
        {
            Choose(member);
        }

        _monitor.NoteSearch();
        return found;
    }

    private void Choose(Member member)
    {
        var previous = Interlocked.Exchange(ref _latest, member);
        _chosen = member;
        if (member != previous)
        {
            previous?.Leave();
        }
    }
}
