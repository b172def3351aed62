using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>Lists the revisions that have changed a key or a range, newest first.</summary>
internal sealed class ChangeList(ClusterClient client, ChangeListRequest request)
{
    private const int RevisionsMax = 1024;

    /// <summary>Most callers need only the newest change, which may be large.</summary>
    private ChangeListRequest? _next = request with { Limit = 1 };
    private ulong? _cluster;

    /// <summary>Returns the stored changes of one key, oldest first. Those from etcd have no
    /// records.</summary>
    public static async Task<List<ChangeRecord>> ReadHistoryAsync(ClusterClient client, byte[] key, Call call)
    {
        try
        {
            var list = new ChangeList(client, new() { Key = key });
            var all = await list.ReadAsync(new() { Key = key }, call).ConfigureAwait(false);
            all.Reverse();
            return all;
        }
        catch (Exception problem) when (problem.Is(FailureKind.Unsupported))
        {
            var events = await KeyHistory.ReadAllAsync(client, key, call).ConfigureAwait(false);
            return events.ConvertAll(
                one => new ChangeRecord { Revision = one.Kv.ModRevision, Events = [one] });
        }
    }

    /// <summary>Returns the next changes; null after the last. Leaves out the claims on locks, because taking
    /// a lock is not a change that anyone looks for.</summary>
    public async Task<List<ChangeRecord>?> NextAsync(Call call)
    {
        if (_next is not { } read)
        {
            return null;
        }

        var changes = await ReadAsync(read, call).ConfigureAwait(false);
        var oldest = changes.LastOrDefault()?.Revision ?? 0;
        _next = changes.Count < read.Limit || oldest <= Math.Max(1, read.MinRevision)
            ? null
            : read with { MaxRevision = oldest - 1, Limit = Math.Min(read.Limit * 4, RevisionsMax) };
        return [.. changes.Select(WithoutClaims).Where(change => change.Events.Length > 0)];
    }

    private static ChangeRecord WithoutClaims(ChangeRecord change) => change with
    {
        Events = Array.FindAll(
            change.Events,
            one => !LockQueue.IsClaim(one.Type == EventType.Put ? one.Kv : one.PrevKv ?? one.Kv)),
    };

    private async Task<List<ChangeRecord>> ReadAsync(ChangeListRequest read, Call call)
    {
        List<ChangeRecord> parts = [];
        do
        {
            var page = await SendAsync(read, call).ConfigureAwait(false);
            if (page.Header.ClusterId != (_cluster ??= page.Header.ClusterId))
            {
                throw RangePager.Restored(client);
            }

            parts.AddRange(page.Changes);
            read = read with { PageToken = page.PageToken };
        }
        while (read.PageToken.Length > 0);

        return [.. parts.GroupBy(part => part.Revision)
            .Select(same => same.First() with { Events = [.. same.SelectMany(part => part.Events)] })];
    }

    private async Task<ChangeListResponse> SendAsync(ChangeListRequest read, Call call)
    {
        try
        {
            return await client.SendAsync(read, call).ConfigureAwait(false);
        }
        catch (Exception problem) when (ChangeCall.IsUnsupported(problem))
        {
            const string Message = "the member does not list changes: that needs Kv 0.7.0 or later";
            throw client.Fail(FailureKind.Unsupported, RpcCode.Unimplemented, Message);
        }
    }
}
