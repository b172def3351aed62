using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Changes;

/// <summary>Sends the atomic changes of one command. With an id, a change can be repeated until its outcome
/// is known. A cluster with members of etcd gets an ordinary transaction instead.</summary>
internal sealed class ChangeCall(ClusterClient client)
{
    /// <summary>What fits into a transaction of etcd next to the conditions of the caller's locks.</summary>
    public const int SmallOperationsMax = 120;

    /// <summary>The time limit grows with the size of a change, as needed for a link of this speed.</summary>
    private const double BytesPerSecond = 128 << 10;

    /// <summary>The approximate size of an operation and its condition, without the key.</summary>
    private const int OperationBytes = 100;

    private bool _lacksService;

    /// <summary>Returns a response that has results only if a condition has failed.</summary>
    public async Task<TxnResponse> SendAsync(ApplyRequest request, Call call) =>
        await SendAsync(request, await ProbeAsync(call).ConfigureAwait(false), call).ConfigureAwait(false);

    /// <inheritdoc cref="SendAsync(ApplyRequest, Call)"/>
    /// <param name="before">The result of <see cref="ProbeAsync"/>.</param>
    public async Task<TxnResponse> SendAsync(ApplyRequest request, ResponseHeader? before, Call call)
    {
        var bytes = (request.Txn.CountWrittenBytes() ?? 0) + (OperationBytes * request.Txn.Success.Length);
        var time = new Deadline(client.Runtime, call.Timeout ?? client.Options.Timeout).Limit;
        if (time != Durations.Forever)
        {
            call = call with { Timeout = time + TimeSpan.FromSeconds(bytes / BytesPerSecond) };
        }

        if (before is null)
        {
            return await SendTransactionAsync(request, call).ConfigureAwait(false);
        }

        request = request with { Id = NewId(client.Runtime), AfterRevision = before.Revision };
        var policy = new CallPolicy(IsRepeatable: true)
        {
            Bytes = bytes,
            IsWrite = !request.CheckOnly,
            Request = request.Txn,
        };
        var attempts = 0;
        var sending = client.TraceAsync(request.Route.Name, AttemptAsync, policy, call);
        var response = await (call.Command?.ObserveAsync(request, sending) ?? sending).ConfigureAwait(false);
        if (attempts > 1 && !response.Succeeded && !request.CheckOnly && MayHoldAgain(request))
        {
            const string Message = "the keys have changed while an attempt was still on its way";
            throw client.Fail(FailureKind.OutcomeUnknown, RpcCode.Unavailable, Message);
        }

        return response;

        Task<TxnResponse> AttemptAsync(Member member, Attempt attempt)
        {
            attempts++;
            // A restored cluster may have the change, but not its id.
            var pinned = attempt with { Session = attempt.Session with { ClusterId = before.ClusterId } };
            return member.Link.CallAsync(request, pinned);
        }
    }

    public static Exception TooLarge(ClusterClient client, string reason) => client.Fail(
        FailureKind.TooLarge, RpcCode.InvalidArgument, $"the change is too large for one revision: {reason}");

    /// <summary>Returns null if the cluster lacks the service. Such a member may close the connection at a
    /// large request, which would look like a lost response.</summary>
    public async Task<ResponseHeader?> ProbeAsync(Call call)
    {
        if (_lacksService)
        {
            return null;
        }

        try
        {
            return (await client.SendAsync(new ApplyRequest { CheckOnly = true }, call).ConfigureAwait(false))
                .Header;
        }
        catch (Exception problem) when (problem.IsUnsupported())
        {
            _lacksService = true;
            return null;
        }
    }

    private async Task<TxnResponse> SendTransactionAsync(ApplyRequest request, Call call)
    {
        if (call.HasComment)
        {
            throw client.Fail(FailureKind.Unsupported, RpcCode.Unimplemented, CommentSupport.Missing);
        }

        var transaction = request.Txn;
        if (request.CheckOnly)
        {
            // The server checks the limits and permissions even if a condition can never hold.
            var first = transaction.Success[0];
            var never = Compare.ModifiedAt(first.Put?.Key ?? first.DeleteRange!.Key, -1);
            transaction =
                new() { Compare = [never, .. transaction.Compare.Skip(1)], Success = transaction.Success };
        }

        try
        {
            var isRepeatable = request.CheckOnly;
            var policy = new CallPolicy(isRepeatable) { Bytes = transaction.CountWrittenBytes() ?? 0 };
            return await client.SendAsync(transaction, policy, call).ConfigureAwait(false);
        }
        catch (Exception problem) when (transaction.Success.Length > 1
            && problem.Is(FailureKind.Refused)
            && problem.AsFailure()!.LastError is { IsRequestTooLarge: true } error)
        {
            throw TooLarge(
                client, "with members of etcd, it must fit one transaction, "
                + $"which has 128 keys and 1.5 MiB by default ({error.Detail})");
        }
    }

    /// <summary>The cluster remembers only the ids of applied changes. A delayed attempt can therefore still
    /// succeed, unless all conditions name revisions, which never return.</summary>
    private static bool MayHoldAgain(ApplyRequest request) => request.Counts.Length > 0
        || request.Txn.Compare.Any(one => one.Result != CompareResult.Equal || !(one.ModRevision > 0));

    private static byte[] NewId(IRuntime runtime) =>
        [.. Enumerable.Range(0, 16).Select(_ => (byte)runtime.NextRandom(0, 256))];
}
