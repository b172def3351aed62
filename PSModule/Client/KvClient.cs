using System.Collections.Concurrent;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Client;

/// <summary>The client core on etcd's JSON gateway, with the module's exceptions.</summary>
internal sealed class KvClient : IDisposable
{
    private readonly ConcurrentDictionary<string, KvEndpoint> _endpoints = new();

    public KvClient(KvClientOptions options)
    {
        Options = options;
        var runtime = new SystemRuntime();
        Core = new(new(
            [.. options.Endpoints.Select(endpoint => endpoint.Text)],
            member => new HttpMember(options, _endpoints.GetOrAdd(member.Address, KvEndpoint.Parse), runtime),
            failure => ClientError.ToException(failure, options, Cluster.Id),
            runtime)
        {
            Cluster = new(options.ClusterId),
            Timeout = options.OperationTimeout,
            SetupTimeout = Durations.Max(options.OperationTimeout, options.ConnectTimeout),
            FailoverTimeout = options.ConnectTimeout.Times(1.0 / 3),
            IsCommand = true,
            Retries = options.RetryCount,
            RetryInterval = options.RetryInterval,
            IsMultiplexed = false,
            FollowsMembers = true,
            LogsIn = options.LogsIn,
            Token = options.Token is null ? "" : new System.Net.NetworkCredential("", options.Token).Password,
            SharedLogin = new(),
            Identity = options.Identity,
        });
    }

    public KvClientOptions Options { get; }

    public ClusterClient Core { get; }

    public EndpointList Endpoints => Core.Members.Endpoints;

    public ClusterTracker Cluster => Core.Cluster;

    /// <summary>The endpoint that was chosen last.</summary>
    public KvEndpoint Current => EndpointOf(Core.Members.Current);

    public static KvEndpoint EndpointOf(Member member) => ((HttpMember)member.Link).Endpoint;

    public void Dispose() => Core.Dispose();

    public LockQueue Queue(string name) => new(Core, KvText.Encode(name));

    public Task<RangeResponse> RangeAsync(RangeRequest request, KvCall call) => Core.SendAsync(request, call);

    /// <summary>Gets the newest revision of the store.</summary>
    public async Task<long> RevisionAsync(KvCall call) =>
        (await RangeAsync(new RangeRequest { Key = [0], CountOnly = true }, call).ConfigureAwait(false))
            .Header.Revision;

    public async Task<Response> PutAsync(PutRequest request, KvCall call) => LockGuard.For(this).Length == 0
        ? await Core.SendAsync(request, call).ConfigureAwait(false)
        : await TxnAsync(new() { Success = [new() { Put = request }] }, call).ConfigureAwait(false);

    public async Task<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, KvCall call)
    {
        if (LockGuard.For(this).Length == 0)
        {
            return await Core.SendAsync(request, call).ConfigureAwait(false);
        }

        var guarded = await TxnAsync(new() { Success = [new() { DeleteRange = request }] }, call)
            .ConfigureAwait(false);
        return guarded.Responses[0].DeleteRange!;
    }

    public Task<TxnResponse> TxnAsync(TxnRequest request, KvCall call) =>
        GuardAsync(request, sent => Core.SendAsync(sent, call));

    public ChangeWriter NewWriter(bool maySplit, bool allowsLarge = false) =>
        new(Core, maySplit) { Guard = GuardAsync, AllowsLarge = allowsLarge };

    /// <summary>Runs a read-only transaction.</summary>
    public Task<TxnResponse> ReadTxnAsync(RequestOp[] reads, KvCall call) =>
        TxnAsync(new() { Success = reads }, call);

    /// <summary>Lists the members, and brings the endpoints up to date.</summary>
    public Task<MemberListResponse> MemberListAsync(KvCall call) =>
        Core.SendAsync(new MemberListRequest(), call);

    public Task<MemberListResponse> CurrentMembersAsync(KvCall call) =>
        Core.SendAsync(new MemberListRequest { Linearizable = true }, call);

    /// <summary>Gets the status of this endpoint.</summary>
    public Task<StatusResponse> StatusAsync(KvEndpoint endpoint, Call call) =>
        SendToAsync(endpoint, new StatusQuery(History: true), call);

    public Task<T> SendAsync<T>(ApiRequest<T> request, KvCall call)
        where T : Response => Core.SendAsync(request, call);

    /// <summary>Sends a request only to this endpoint.</summary>
    public Task<T> SendToAsync<T>(KvEndpoint endpoint, ApiRequest<T> request, Call call)
        where T : Response =>
        Core.SendAsync(request, CallPolicy.Of(request) with { Member = Endpoints.At(endpoint.Text) }, call);

    /// <summary>Reads a page with JSON.</summary>
    public Task<T> ReadAsync<T>(KvEndpoint endpoint, Page page, Call call)
        where T : class =>
        RunAsync((member, attempt) => member.RequestAsync<T>(page.Path, null, attempt), Only(endpoint), call);

    /// <summary>Gets a page without a login, regardless of the HTTP status.</summary>
    public Task<(int Status, string Text)> GetAsync(KvEndpoint endpoint, Page page, KvCall call) =>
        RunAsync(
            (member, attempt) => member.GetTextAsync(page.Path, attempt),
            Only(endpoint) with { IsAnonymous = true }, call);

    /// <summary>Returns each endpoint with its share of the remaining time, for data that not all members
    /// have.</summary>
    public IEnumerable<(KvEndpoint Endpoint, KvCall Call)> Each(KvCall call)
    {
        var (deadline, members) = (new Deadline(Core.Runtime, call.Timeout), Core.Members.InOrder());
        return members.Select(
            (member, at) =>
                (EndpointOf(member), call.Within(deadline.Left.Times(1.0 / (members.Length - at)))));
    }

    public CallPolicy Only(KvEndpoint? endpoint) =>
        new(IsRepeatable: true) { Member = endpoint is null ? null : Endpoints.At(endpoint.Text) };

    public Task<T> RunAsync<T>(Func<HttpMember, Attempt, Task<T>> send, CallPolicy policy, Call call) =>
        Core.RunAsync((member, attempt) => send((HttpMember)member.Link, attempt), policy, call);

    private Task<TxnResponse> GuardAsync(TxnRequest request, Func<TxnRequest, Task<TxnResponse>> send)
    {
        var guards = request.CountWrittenBytes() is null ? [] : LockGuard.For(this);
        return guards.Length == 0 ? send(request) : LockGuard.RunAsync(guards, request, send);
    }
}
