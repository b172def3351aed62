using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;
using Kv.Client.Transport;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Json;
using Kv.Node.Protocol;
using Attempt = Kv.Client.Core.Host.Attempt;

namespace Kv.Node.Console.Changes;

/// <summary>Connects the client core to this member's own API. Each call has the headers of one request of
/// the console, so it gets that user's permissions, name, comment and lines in the audit log.</summary>
internal sealed class LocalLink(RpcCatalog rpcs, RpcGate gate, HttpContext context) : IMemberLink
{
    public const string Address = "this member";

    /// <summary>A plan keeps what it reads in memory: the keys before a change, and those after it.</summary>
    private const long ReadBytesMax = 4L * KeyChange.BytesMax;

    private const int RowOverheadBytes = 128;

    private long _readBytes;

    /// <summary>Replaces the id that the core gives a write, because the browser repeats its request after a
    /// lost response.</summary>
    public (byte[] Id, long AfterRevision)? Identity { get; set; }

    /// <summary>False if the cluster has older members, and so does not recognize a repeated write.</summary>
    public bool RecognizesRepeats { get; private set; } = true;

    /// <summary>False if the caller keeps only one page of its reads at a time.</summary>
    public bool LimitsReads { get; set; } = true;

    /// <summary>The encoded comment of the console's request; null for none.</summary>
    public string? Comment => context.Request.Headers[Attempt.CommentHeader];

    public TimeSpan Silence => TimeSpan.Zero;

    public async Task<T> CallAsync<T>(ApiRequest<T> request, Attempt attempt)
        where T : Response
    {
        Response response = request switch
        {
            RangeRequest read => await ReadAsync(read, attempt),
            TxnRequest txn => await RunAsync(txn, attempt),
            ApplyRequest change => await ApplyAsync(change, attempt),
            LeaseCheckRequest lease => await CheckAsync(lease, attempt),
            ChangeListRequest list => await ListAsync(list, attempt),
            ReadSecretsRequest read =>
                SecretWire.ToCore(await InvokeAsync(rpcs.ReadSecrets, read.ToWire(), attempt)),
            StoreSecretsRequest store =>
                SecretWire.ToCore(await InvokeAsync(rpcs.StoreSecrets, store.ToWire(), attempt)),
            _ => throw new ArgumentOutOfRangeException(nameof(request)),
        };
        return (T)response;
    }

    /// <summary>Creates a client that uses only this link.</summary>
    public ClusterClient NewClient()
    {
        var options = new CoreOptions(
            [Address], _ => this, failure => new ChangeException(failure), new SystemRuntime());
        return new(options with { IsCommand = true });
    }

    /// <summary>Called when the rows of an abandoned plan no longer take memory.</summary>
    public void ForgetReads() => _readBytes = 0;

    public Task ProbeAsync(Attempt attempt) => Task.CompletedTask;

    public Task DisconnectAsync() => Task.CompletedTask;

    public IWatchCall Watch(WatchCreateRequest request, Attempt attempt) =>
        throw new NotSupportedException("changes of the console need no watch");

    public Task<string> LogInAsync(Attempt attempt) =>
        throw new NotSupportedException("the request of the console contains the login");

    public void CloseOlderThan(TimeSpan age)
    {
        // The link has no connections.
    }

    public void Dispose()
    {
        // The link has no connections.
    }

    private async Task<RangeResponse> ReadAsync(RangeRequest read, Attempt attempt)
    {
        var response = (await InvokeAsync(rpcs.Range, read.ToWire(), attempt)).ToCore();
        CountBytes(response.Kvs);
        return response;
    }

    private async Task<ChangeListResponse> ListAsync(ChangeListRequest list, Attempt attempt)
    {
        var response = (await InvokeAsync(rpcs.ListChanges, list.ToWire(), attempt)).ToCore();
        var events = response.Changes.SelectMany(change => change.Events);
        CountBytes(events.SelectMany(one => new[] { one.Kv, one.PrevKv }).OfType<KeyValue>());
        return response;
    }

    private async Task<TxnResponse> RunAsync(TxnRequest txn, Attempt attempt)
    {
        var response = (await InvokeAsync(rpcs.Txn, txn.ToWire(), attempt)).ToCore();
        CountBytes(response.Responses.SelectMany(one => one.Range?.Kvs ?? []));
        return response;
    }

    private async Task<TxnResponse> ApplyAsync(ApplyRequest change, Attempt attempt)
    {
        if (!change.CheckOnly && Identity is var (id, revision))
        {
            change = change with { Id = id, AfterRevision = revision };
        }

        try
        {
            return (await InvokeAsync(rpcs.ApplyChange, change.ToWire(), attempt)).ToCore();
        }
        catch (AttemptException refused) when (refused.Code == RpcCode.Unimplemented)
        {
            RecognizesRepeats = false;
            throw;
        }
    }

    private async Task<LeaseResponse> CheckAsync(LeaseCheckRequest check, Attempt attempt)
    {
        var lease = await InvokeAsync(rpcs.LeaseTimeToLive, new() { ID = check.Id }, attempt);
        return new() { Header = lease.Header.ToCore(), Id = lease.ID, Ttl = lease.TTL };
    }

    private void CountBytes(IEnumerable<KeyValue> rows)
    {
        _readBytes += rows.Sum(row => (long)row.Key.Length + row.Value.Length + RowOverheadBytes);
        if (LimitsReads && _readBytes > ReadBytesMax)
        {
            throw new ChangeException(new(
                FailureKind.TooLarge,
                RpcCode.InvalidArgument,
                $"the console reads at most {ReadBytesMax >> 20} MiB to plan a change, and one revision "
                + $"takes at most {KeyChange.KeysMax} keys and {KeyChange.BytesMax >> 20} MiB"));
        }
    }

    private async Task<TResponse> InvokeAsync<TRequest, TResponse>(
        UnaryRpc<TRequest, TResponse> rpc, TRequest request, Attempt attempt)
        where TRequest : class, IMessage, new()
        where TResponse : class, IMessage, new()
    {
        using var recipient = new HttpRecipient(context);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(attempt.Stop);
        limit.CancelAfter(attempt.Timeout);
        try
        {
            var token = await gate.HearCallerAsync(limit.Token) with { Recipient = recipient };
            var origin = CallOrigin.OfGateway(context);
            origin = origin with { Metadata = new LinkedMetadata(origin.Metadata, attempt.Link) };
            var response = await rpc.InvokeAsync(request, origin, token);
            // The values of a response are valid only until its recipient is disposed.
            var copy = new TResponse();
            copy.MergeFrom(response.ToByteArray());
            return copy;
        }
        catch (RpcException refused)
        {
            throw new AttemptException(
                AttemptFault.Refused, (RpcCode)refused.StatusCode, Address, refused.Status.Detail, refused);
        }
    }

    /// <summary>The headers of the console's request, with the link that marks an undo.</summary>
    private sealed class LinkedMetadata(ICallMetadata request, string? link) : ICallMetadata
    {
        public X509Certificate2? ClientCertificate => request.ClientCertificate;

        public string Client => request.Client;

        public bool IsTls => request.IsTls;

        public string? Find(string name) => name == Attempt.LinkHeader ? link : request.Find(name);
    }
}

/// <summary>An error of the client core during a change of the console.</summary>
internal sealed class ChangeException(Failure failure) : Exception(failure.Message), IFailed
{
    public Failure Failure => failure;
}
