// The calls of etcd's JSON gateway that the cmdlets use. Reads move to the next endpoint after any connection failure. Writes
// do so only if the request was certainly not sent, since a retry could write twice.

using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Net.Http;
using System.Text;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class KvClient(KvClientOptions options) : IDisposable
{
    public const string StatusPath = "/v3/maintenance/status";

    private const string MemberListPath = "/v3/cluster/member/list";
    private const string SecretPaths = "/v3/auth/";

    private static readonly Regex ShownValue = new("\"value\":\"[^\"]+\"", RegexOptions.CultureInvariant);

    public KvClientOptions Options { get; } = options;

    public KvHttp Http { get; } = new(options);

    public KvEndpoints Endpoints => Http.Endpoints;

    public ClusterTracker Cluster => Http.Cluster;

    public Failover Failover => field ??= new(Options, Http, Endpoints);

    public bool IsClosed { get; private set; }

    public void Dispose()
    {
        IsClosed = true;
        Http.Dispose();
    }

    public Task<RangeResponse> RangeAsync(RangeRequest request, KvCall call) =>
        SendAsync<RangeResponse>("/v3/kv/range", request, true, call);

    /// <summary>Gets the newest revision of the store.</summary>
    public async Task<long> RevisionAsync(KvCall call) =>
        (await RangeAsync(new RangeRequest { Key = [0], CountOnly = true }, call).ConfigureAwait(false)).Header?.Revision ?? 0;

    public async Task<PutResponse> PutAsync(PutRequest request, KvCall call)
    {
        if (LockGuard.For(this).Length == 0)
        {
            return await SendAsync<PutResponse>("/v3/kv/put", request, false, call).ConfigureAwait(false);
        }

        var guarded = await TxnAsync(new() { Success = [new() { Put = request }] }, call)
            .ConfigureAwait(false);
        return new() { Header = guarded.Header };
    }

    public async Task<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, KvCall call)
    {
        if (LockGuard.For(this).Length == 0)
        {
            return await SendAsync<DeleteRangeResponse>("/v3/kv/deleterange", request, false, call)
                .ConfigureAwait(false);
        }

        var guarded = await TxnAsync(new() { Success = [new() { DeleteRange = request }] }, call)
            .ConfigureAwait(false);
        return guarded.Responses[0].DeleteRange!;
    }

    public Task<TxnResponse> TxnAsync(TxnRequest request, KvCall call)
    {
        var writes = RequestOp.AnyWrites(request.Success) || RequestOp.AnyWrites(request.Failure);
        var guards = writes ? LockGuard.For(this) : [];
        return guards.Length == 0 ? SubmitAsync(request) : LockGuard.RunAsync(guards, request, SubmitAsync);

        Task<TxnResponse> SubmitAsync(TxnRequest sent) =>
            SendAsync<TxnResponse>("/v3/kv/txn", sent, false, call);
    }

    /// <summary>Runs a read-only transaction.</summary>
    public Task<TxnResponse> ReadTxnAsync(RequestOp[] reads, KvCall call) =>
        SendAsync<TxnResponse>("/v3/kv/txn", new TxnRequest { Success = reads }, true, call);

    /// <summary>Lists the members, and brings the endpoints up to date.</summary>
    public async Task<MemberListResponse> MemberListAsync(KvCall call)
    {
        var list = await SendAsync<MemberListResponse>(MemberListPath, EmptyRequest.Instance, true, call)
            .ConfigureAwait(false);
        if (list.Header?.ClusterId == Cluster.Id)
        {
            NoteMembers(list.Members);
        }

        return list;
    }

    /// <summary>Lists the members at an endpoint that has just responded. Returns null if that fails, because
    /// the connection also works with outdated endpoints.</summary>
    public async Task<Member[]?> FindMembersAsync(KvEndpoint endpoint, KvCall call)
    {
        try
        {
            var brief = call.Timeout < Options.ConnectTimeout ? call : call.Within(Options.ConnectTimeout);
            var list = await SendToAsync<MemberListResponse>(
                endpoint, MemberListPath, EmptyRequest.Instance, brief).ConfigureAwait(false);
            return list.Header?.ClusterId == Cluster.Id ? list.Members : null;
        }
        catch (KvException)
        {
            // The request has reported its failure on the verbose stream.
            return null;
        }
    }

    /// <summary>Brings the endpoints up to date. Those of a connection without a profile are the user's
    /// choice, and change only after a restore.</summary>
    public void NoteMembers(Member[] members) =>
        Endpoints.Update(members, Cluster.HasProfile || Cluster.HasMoved);

    public Task<MemberListResponse> CurrentMembersAsync(KvCall call) =>
        SendAsync<MemberListResponse>(
            MemberListPath, new MemberListRequest { Linearizable = true }, true, call);

    public Task<MemberAddResponse> MemberAddAsync(MemberAddRequest request, KvCall call) =>
        SendAsync<MemberAddResponse>("/v3/cluster/member/add", request, false, call);

    public Task<MemberListResponse> MemberRemoveAsync(ulong id, KvCall call) =>
        SendAsync<MemberListResponse>("/v3/cluster/member/remove", new MemberChangeRequest { Id = id }, false, call);

    public Task<MemberListResponse> MemberPromoteAsync(ulong id, KvCall call) =>
        SendAsync<MemberListResponse>("/v3/cluster/member/promote", new MemberChangeRequest { Id = id }, false, call);

    public Task<MemberListResponse> MemberUpdateAsync(ulong id, string[] peerUrls, KvCall call) =>
        SendAsync<MemberListResponse>(
            "/v3/cluster/member/update", new MemberChangeRequest { Id = id, PeerUrls = peerUrls }, false, call);

    /// <summary>Gets the status of this endpoint.</summary>
    public Task<StatusResponse> StatusAsync(KvEndpoint endpoint, KvCall call) =>
        SendToAsync<StatusResponse>(endpoint, StatusPath, EmptyRequest.Instance, call);

    /// <summary>Gets the status of all these endpoints. After the first response, the others have only the
    /// failover timeout left.</summary>
    public async Task<(StatusResponse? Answer, KvException? Failure)[]> SurveyAsync(
        KvEndpoint[] endpoints, KvCall call)
    {
        using var limit = new KvDeadline(call.Timeout, call.Stop).Slice(1);
        using var rest = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        var body = GatewayJson.Write(EmptyRequest.Instance);
        var answers = await Task.WhenAll(endpoints.Select(AskAsync)).ConfigureAwait(false);
        return Options.Identity?.Problem is { } problem
            ? Array.ConvertAll(answers, one => one.Item2 is KvTimeoutException or KvConnectionException
                ? (null, KvLogin.WithoutToken(problem))
                : one)
            : answers;

        async Task<(StatusResponse?, KvException?)> AskAsync(KvEndpoint endpoint)
        {
            try
            {
                var status = await AttemptAsync<StatusResponse>(
                    endpoint, StatusPath, body, call, null, rest.Token).ConfigureAwait(false);
                rest.CancelAfter(Options.FailoverTimeout);
                return (status, null);
            }
            catch (KvException failure)
            {
                return (null, Complete(failure, EmptyRequest.Instance));
            }
        }
    }

    /// <summary>Sends a request only to this endpoint.</summary>
    public async Task<T> SendToAsync<T>(KvEndpoint endpoint, string path, object request, KvCall call)
        where T : class, IResponse
    {
        using var limit = new KvDeadline(call.Timeout, call.Stop).Slice(1);
        var attempt = AttemptAsync<T>(endpoint, path, GatewayJson.Write(request), call, null, limit.Token);
        return await CompleteAsync(request, attempt).ConfigureAwait(false);
    }

    /// <summary>Opens a streamed response from this endpoint, with the login if there is one. The caller disposes it.</summary>
    public async Task<HttpResponseMessage> OpenStreamAsync(
        KvEndpoint endpoint, string path, object request, TimeSpan timeout, Action<string> note, CancellationToken stop)
    {
        var body = GatewayJson.Write(request);
        using var limit = new KvDeadline(timeout, stop).Slice(1);
        var opening = Failover.MonitorAsync(
            endpoint, end => Http.OpenStreamAsync(endpoint, path, body, note, end, stop), limit.Token);
        return await CompleteAsync(request, opening).ConfigureAwait(false);
    }

    /// <summary>Sends a request. A read may try all endpoints, a write only as long as it has not been sent.</summary>
    public Task<T> SendAsync<T>(string path, object request, bool isRead, KvCall call)
        where T : class, IResponse => CompleteAsync(request, TryAsync<T>(path, request, isRead, call));

    /// <summary>Adds the affected key, user or lease to a refusal's message.</summary>
    public KvException Complete(KvException refusal, object request)
    {
        refusal.Subject = refusal is KvAuthorizationException { ErrorId: KvErrorId.PermissionDenied }
            or KvNotFoundException or KvRevisionException or KvRequestException or KvLimitException { ErrorId: KvErrorId.RequestTooLarge }
            ? RequestSubject.Of(request, refusal, Options)
            : null;
        return refusal;
    }

    private async Task<T> CompleteAsync<T>(object request, Task<T> answer)
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (KvException refusal)
        {
            Complete(refusal, request);
            throw;
        }
    }

    private async Task<T> TryAsync<T>(string path, object request, bool isRead, KvCall call)
        where T : class, IResponse
    {
        var body = GatewayJson.Write(request);
        call.Debug($"{path} {(path.StartsWith(SecretPaths, StringComparison.Ordinal) ? "(secret)" : WithoutValues(body))}");
        var deadline = new KvDeadline(call.Timeout, call.Stop);
        for (var retry = 0; ; retry++)
        {
            var failures = new List<KvException>();
            if (await TryAllAsync<T>(path, body, isRead, deadline, failures, call).ConfigureAwait(false) is { } response)
            {
                return response;
            }

            if (retry >= Options.RetryCount || deadline.Left <= Options.RetryInterval)
            {
                throw NoneLeft(failures);
            }

            call.Verbose($"{path}: {NoneLeft(failures).Message} Retrying.");
            await Task.Delay(Options.RetryInterval, call.Stop).ConfigureAwait(false);
        }
    }

    /// <summary>Tries the endpoints in order. Returns null if none was usable and the request may be sent again.</summary>
    private async Task<T?> TryAllAsync<T>(
        string path, byte[] body, bool isRead, KvDeadline deadline, List<KvException> failures, KvCall call)
        where T : class, IResponse
    {
        // A single endpoint may be a load balancer, where another connection reaches another member.
        TimeSpan? resendAfter = Endpoints.Count == 1
            ? TimeSpan.FromSeconds(Math.Max(1, call.Timeout.TotalSeconds / 5))
            : null;
        var untried = Endpoints.InOrder().ToList();
        while (untried.Count > 0)
        {
            var endpoint = untried[0];
            using var limit = deadline.Slice(isRead ? untried.Count : 1);
            untried.RemoveAt(0);
            var (preferred, isRepeatable) = (Endpoints.Preferred, true);
            try
            {
                T response;
                if (isRead)
                {
                    response = await Failover.MonitorAsync(
                        endpoint,
                        end => AttemptAsync<T>(endpoint, path, body, call, resendAfter, end),
                        limit.Token).ConfigureAwait(false);
                }
                else
                {
                    await Failover.MonitorAsync(
                        endpoint,
                        end => Http.PrepareWriteAsync(endpoint, call.Verbose, end, call.Stop),
                        limit.Token).ConfigureAwait(false);
                    isRepeatable = false;
                    response = await AttemptAsync<T>(endpoint, path, body, call, null, limit.Token)
                        .ConfigureAwait(false);
                }

                if (failures.Count > 0)
                {
                    call.Warn($"{failures[failures.Count - 1].Message}; now using {endpoint.Text}.");
                    Endpoints.Prefer(endpoint);
                }

                Cluster.Observe(response.Header);
                if (Cluster.TakeChange()
                    && await FindMembersAsync(endpoint, call.Within(deadline.Left)).ConfigureAwait(false)
                        is { } members)
                {
                    NoteMembers(members);
                }

                return response;
            }
            catch (KvException failure) when (MayTryNext(failure, isRepeatable, untried.Count))
            {
                failures.Add(failure);
                // A health check has found a member, which may have recovered since it was tried.
                if (Endpoints.Preferred is var healthy && healthy != preferred && healthy != endpoint)
                {
                    untried.Remove(healthy);
                    untried.Insert(0, healthy);
                }
            }
            catch (KvException failure) when (failure is KvTimeoutException or KvConnectionException)
            {
                // A frozen member accepts connections, so it would also get the next write.
                Endpoints.Avoid(endpoint);
                throw OutcomeUnknown(failure);
            }

            if (deadline.Left <= TimeSpan.Zero)
            {
                Endpoints.Avoid(endpoint);
                break;
            }
        }

        return null;
    }

    private async Task<T> AttemptAsync<T>(
        KvEndpoint endpoint, string path, byte[] body, KvCall call, TimeSpan? resendAfter,
        CancellationToken limit)
        where T : class, IResponse
    {
        var elapsed = Stopwatch.StartNew();
        try
        {
            var response = await Http
                .PostAsync<T>(endpoint, path, body, resendAfter, call.Verbose, limit, call.Stop)
                .ConfigureAwait(false);
            call.Verbose(FormattableString.Invariant(
                $"POST {endpoint.Text}{path}: revision {response.Header?.Revision ?? 0}, {elapsed.ElapsedMilliseconds} ms"));
            return response;
        }
        catch (KvException failure)
        {
            call.Verbose($"POST {endpoint.Text}{path}: {failure.Message}");
            throw;
        }
    }

    private static bool MayTryNext(KvException failure, bool isRepeatable, int untried) =>
        failure is KvConnectionException { NotSent: true }
        || (isRepeatable && failure is KvConnectionException or KvTimeoutException)
        || (untried > 0 && ClientRules.IsWrongMember(failure.Message));

    private static KvException OutcomeUnknown(KvException failure)
    {
        var message = failure.Message.TrimEnd('.') + ". It is unknown whether the write was applied.";
        return failure is KvTimeoutException
            ? new KvTimeoutException(message, failure) { Code = failure.Code, Endpoint = failure.Endpoint }
            : new KvConnectionException(failure.ErrorId, failure.Category, message, failure)
            {
                Code = failure.Code,
                Endpoint = failure.Endpoint,
                RecommendedAction = "Read the key to see whether it was written.",
            };
    }

    /// <summary>Removes values, which may be secret, but keeps keys.</summary>
    private static string WithoutValues(byte[] body) => ShownValue.Replace(Encoding.UTF8.GetString(body), "\"value\":\"***\"");

    private KvException NoneLeft(List<KvException> failures)
    {
        if (Options.Identity?.Problem is { } problem)
        {
            return KvLogin.WithoutToken(problem);
        }

        if (failures.TrueForAll(ClusterMismatch.Is))
        {
            return ClusterMismatch.Everywhere(Cluster.Id, failures);
        }

        var last = failures[failures.Count - 1];
        if (failures.Find(static f => f.IsSlow) is { } slow)
        {
            return slow;
        }

        if (failures.TrueForAll(static f => f is KvTimeoutException))
        {
            return failures.Count == 1 ? last : new KvTimeoutException(Join(failures), last) { Code = last.Code };
        }

        var leaderless = failures.Find(static f => f.ErrorId == KvErrorId.NoLeader);
        return new KvConnectionException(
            leaderless?.ErrorId ?? KvErrorId.EndpointUnavailable,
            leaderless?.Category ?? ErrorCategory.ConnectionError,
            failures.Count == 1 ? last.Message : Join(failures),
            last)
        {
            Code = KvStatusCode.Unavailable,
            Endpoint = last.Endpoint,
            EndsCommand = leaderless is null,
            RecommendedAction = leaderless?.RecommendedAction ?? failures.Find(static f => f.RecommendedAction is not null)?.RecommendedAction
                ?? "Check that the cluster is running and that the endpoints of Connect-KvCluster are correct.",
        };
    }

    private static string Join(List<KvException> failures) =>
        $"No endpoint could be used: {string.Join("; ", failures.Select(static f => f.Message))}.";
}

/// <summary>A time limit shared by several attempts, so that one endpoint that does not respond leaves time for the
/// next.</summary>
internal sealed class KvDeadline(TimeSpan budget, CancellationToken stop)
{
    private readonly Stopwatch _elapsed = Stopwatch.StartNew();

    public TimeSpan Left => budget - _elapsed.Elapsed;

    /// <summary>Creates a source that is canceled after an equal share of the remaining time, or when the command is stopped. The
    /// caller disposes it.</summary>
    public CancellationTokenSource Slice(int shares)
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var left = Left;
        source.CancelAfter(left <= TimeSpan.Zero ? TimeSpan.Zero : TimeSpan.FromTicks(left.Ticks / shares));
        return source;
    }
}
