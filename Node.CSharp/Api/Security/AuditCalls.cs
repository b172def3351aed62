using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos.Security;
using Kv.Core.Auth;
using Kv.Node.Api.Logging;
using Kv.Node.Api.Responses;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Security;

/// <summary>Searches this member's audit log. Methods throw <see cref="EtcdException"/>.</summary>
internal sealed class AuditCalls(CallLog calls, ReplicatedStore store, ResponseHeaders headers) : IDisposable
{
    private const int WaitingMax = 32;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly BackgroundThreads _thread = new("audit search", WaitingMax);

    public async ValueTask<SearchAuditResponse> SearchAsync(
        SearchAuditRequest request, Caller caller, CallToken token)
    {
        RequireFile(calls.LogOf(isRefused: false));
        // Without a file of their own, refused calls are in the other log.
        if (calls.LogOf(request.Refused) is not { Files: { } files } log)
        {
            return new() { Header = headers.Now(), LogsReads = calls.IncludesReads };
        }

        var position = PositionOf(request.Cursor);
        var secrets = store.State.Secrets;
        var versions = secrets.KeysIn(request.Key.Memory, request.RangeEnd.Memory)
            .SelectMany(secrets.VersionsOf);
        var filter = new AuditFilter(request, position, calls.IncludesReads)
        {
            FirstWatch = calls.FirstWatch,
            Versions = [.. versions.Select(id => id.ToString("N"))],
        };
        if (request.Cursor.IsEmpty && !await TryFlushAsync(log, token))
        {
            filter.AddGap("the latest lines are missing, because the disk is slow or full");
        }

        var hasMore = await _thread.RunAsync(new AuditReader(files, position, filter).ReadPage, token);
        filter.Page.Header = headers.Now();
        filter.Page.Cursor = hasMore ? position.ToByteString() : ByteString.Empty;
        return filter.Page;
    }

    public void Dispose() => _thread.Dispose();

    private static void RequireFile(AuditLog? log)
    {
        if (log?.Files is null)
        {
            var problem = log is null ? "has no audit log" : "writes its audit log to a stream or a pipe";
            throw new EtcdException(
                StatusCode.FailedPrecondition, $"the member {problem}: set its audit-log to a file");
        }
    }

    private static AuditPosition PositionOf(ByteString cursor)
    {
        try
        {
            return AuditPosition.Parser.ParseFrom(cursor);
        }
        catch (InvalidProtocolBufferException)
        {
            throw new EtcdException(StatusCode.InvalidArgument, "the cursor is not that of a search");
        }
    }

    private static async Task<bool> TryFlushAsync(AuditLog log, CancellationToken token)
    {
        try
        {
            await log.FlushAsync().WaitAsync(FlushTimeout, token);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
