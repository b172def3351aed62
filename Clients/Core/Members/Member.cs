using Kv.Client.Core.Host;

namespace Kv.Client.Core.Members;

/// <summary>The result of checking a member.</summary>
/// <param name="Responds">Whether the member responds, although it may have no leader.</param>
/// <param name="Error">Null if the member is ready.</param>
internal sealed record Probe(Member Member, bool Responds, AttemptException? Error);

/// <summary>The client's state for one link to an endpoint.</summary>
internal sealed class Member : IDisposable
{
    private readonly ClientContext _client;
    private readonly object _gate = new();
    private CancellationTokenSource _left = new();
    private CancellationTokenSource _abandoned = new();
    private Task<Probe>? _probe;
    private long _respondedAt;
    private int _hasResponded;
    private int _calls;
    private long _requestBytes;

    public Member(ClientContext client, string address)
    {
        (_client, Address, Login) = (client, address, new Login(client, this));
        Comments = new(this);
        Link = client.Options.CreateLink(this);
    }

    public string Address { get; }

    public IMemberLink Link { get; }

    public Login Login { get; }

    public CommentSupport Comments { get; }

    public bool HasCalls => Volatile.Read(ref _calls) > 0;

    /// <summary>The size of the writes that await their response.</summary>
    public long RequestBytes => Volatile.Read(ref _requestBytes);

    public TimeSpan SinceResponse => _client.Runtime.Now - new TimeSpan(Volatile.Read(ref _respondedAt));

    public bool IsIdle => SinceResponse > _client.Options.FailoverTimeout;

    /// <summary>Canceled when the client switches to another member. Reads and watches follow it.</summary>
    public CancellationToken Left => _left.Token;

    /// <summary>Canceled when the member is silent while another one responds. Only then do writes stop
    /// waiting for their outcome.</summary>
    public CancellationToken Abandoned => _abandoned.Token;

    public void Leave() => _client.Runtime.CancelLater(Interlocked.Exchange(ref _left, new()));

    public void Abandon() => _client.Runtime.CancelLater(Interlocked.Exchange(ref _abandoned, new()));

    public void BeginCall(int bytes)
    {
        Interlocked.Increment(ref _calls);
        Interlocked.Add(ref _requestBytes, bytes);
    }

    public void EndCall(int bytes)
    {
        Interlocked.Decrement(ref _calls);
        Interlocked.Add(ref _requestBytes, -bytes);
    }

    public void NoteResponse()
    {
        Volatile.Write(ref _respondedAt, _client.Runtime.Now.Ticks);
        Volatile.Write(ref _hasResponded, 1);
    }

    /// <summary>Returns whether calls are waiting, and none has succeeded since the last check.</summary>
    public bool CheckSilence() => Interlocked.Exchange(ref _hasResponded, 0) == 0 && HasCalls;

    /// <summary>Checks that the member responds and has a leader. A connection proves nothing: the kernel
    /// accepts it for a frozen process, and with TLS 1.3 a server rejects a certificate only after the
    /// handshake. Concurrent callers share one probe.</summary>
    public Task<Probe> ProbeAsync()
    {
        lock (_gate)
        {
            return _probe is { IsCompleted: false } ? _probe : _probe = SendProbeAsync();
        }
    }

    /// <summary>Waits for work that other callers may share, as part of an attempt.</summary>
    public async Task<T> WaitAsync<T>(Task<T> work, Deadline limit, CancellationToken stop) =>
        await _client.Runtime.EndsWithinAsync(work, limit.Left, stop).ConfigureAwait(false)
            ? await work.ConfigureAwait(false)
            : throw NoResponse();

    public static AttemptException NoResponse(CoreOptions options, string address) => new(
        AttemptFault.NoResponse, RpcCode.DeadlineExceeded, address,
        $"{address} did not respond in time; the cluster may have no leader{options.TimeoutHint}");

    public AttemptException NoResponse() => NoResponse(_client.Options, Address);

    public AttemptException StoppedResponding(Exception? cause = null) =>
        new(AttemptFault.NoResponse, RpcCode.Canceled, Address, $"{Address} stopped responding", cause);

    public AttemptException Unusable(string reason) =>
        new(AttemptFault.NotSent, RpcCode.Unavailable, Address, reason);

    public void Dispose()
    {
        _left.Cancel();
        Link.Dispose();
    }

    private async Task<Probe> SendProbeAsync()
    {
        var (options, cluster) = (_client.Options, _client.Cluster);
        try
        {
            var attempt =
                new Attempt(new("", cluster.ExpectedId), options.SetupTimeout, true, _client.Closed);
            await Link.ProbeAsync(attempt).ConfigureAwait(false);
            Volatile.Write(ref _respondedAt, _client.Runtime.Now.Ticks);
            return new(this, true, null);
        }
        catch (AttemptException error) when (error.IsWrongCluster)
        {
            if (cluster.Follow(error, options.Observer))
            {
                return await SendProbeAsync().ConfigureAwait(false);
            }

            await Link.DisconnectAsync().ConfigureAwait(false);
            return new(this, true, cluster.Explain(error));
        }
        catch (AttemptException error)
        {
            // A proxy may lack the health service, which is no reason to avoid it.
            var isHealthy = !error.IsTemporary && !error.IsWrongMember;
            return new(this, error.Fault == AttemptFault.Refused, isHealthy ? null : error);
        }
        catch (Exception problem) when (problem is IFailed || _client.IsClosed)
        {
            return new(this, false, Unusable(problem.Message));
        }
    }
}
