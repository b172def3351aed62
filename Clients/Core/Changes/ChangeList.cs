using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;
using Kv.Client.Core.Watches;

namespace Kv.Client.Core.Changes;

/// <summary>Lists the changes of a key or a range, newest first. The revisions of one command are one
/// change.</summary>
internal sealed class ChangeList(ClusterClient client, ChangeListRequest request)
{
    private const int RevisionsMax = 1024;

    /// <summary>How far to look for the rest of a command, so that a busy history does not slow down a
    /// restore.</summary>
    private const int CommandSpanMax = 100_000;

    /// <summary>Most callers need only the newest change, which may be large.</summary>
    private ChangeListRequest? _next = request with { Limit = 1 };
    private ulong? _cluster;

    /// <summary>The revisions of the commands that have not been returned yet, each newest first.</summary>
    private readonly Queue<List<ChangeRecord>> _commands = new();

    /// <summary>The commands whose first revision has not been read yet.</summary>
    private readonly Dictionary<(long First, string User, string Principal), List<ChangeRecord>> _open = [];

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

    /// <summary>Returns all revisions of the command that has made a revision, oldest first, with the earlier
    /// state of each key.</summary>
    public static async Task<List<ChangeRecord>> ReadWholeAsync(
        ClusterClient client, long revision, Call call)
    {
        ChangeListRequest read = new()
        {
            Key = KeyBytes.Open,
            RangeEnd = KeyBytes.Open,
            MinRevision = revision,
            MaxRevision = revision,
            WholeChange = true,
        };
        var list = new ChangeList(client, read);
        List<ChangeRecord> parts;
        try
        {
            parts = await list.ReadAsync(read, call).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.PermissionDenied))
        {
            var message = $"revision {revision} cannot be undone: it has also changed keys that the user may "
                + "not read, or the history no longer has it";
            throw client.Fail(FailureKind.Refused, RpcCode.PermissionDenied, message);
        }

        parts.Reverse();
        var events = parts.SelectMany(part => part.Events);
        if (parts.Count == 0 || parts[0].Continues > 0
            || events.Any(one => one.PrevKv is null && one.Kv.Version != 1))
        {
            var message = $"revision {revision} cannot be undone: it has changed no keys, or the history no "
                + "longer has their earlier state";
            throw client.Fail(FailureKind.Compacted, RpcCode.OutOfRange, message);
        }

        return parts;
    }

    /// <summary>Returns a selected key that was changed after a revision; null if the history has none. etcd
    /// does not list its history.</summary>
    public static async Task<byte[]?> FindWriteAsync(
        ClusterClient client, RangeRequest range, long after, Func<byte[], bool> isSelected, Call call)
    {
        ChangeListRequest read =
            new() { Key = range.Key, RangeEnd = range.RangeEnd, MinRevision = after + 1, KeysOnly = true };
        byte[]? found = null;
        await ScanAsync(
            client, read, call,
            change => found ??= change.Events.Select(one => one.Kv.Key).FirstOrDefault(isSelected))
            .ConfigureAwait(false);
        return found;
    }

    /// <summary>Returns the revisions of a command that has begun by a revision, and has changed keys of a
    /// range after it; null if there is none. For a folder, the command must also have changed it before.
    /// A single key may be one of many that a pipeline selects.</summary>
    public static async Task<(long First, long Last)?> FindCommandAroundAsync(
        ClusterClient client, RangeRequest range, long revision, Call call)
    {
        ChangeListRequest read = new()
        {
            Key = range.Key,
            RangeEnd = range.RangeEnd,
            MinRevision = revision + 1,
            MaxRevision = revision + CommandSpanMax,
            KeysOnly = true,
        };
        Dictionary<(long First, string User, string Principal), long> lastRevisions = [];
        await ScanAsync(client, read, call, later =>
        {
            if (later.FirstRevision <= revision && !lastRevisions.ContainsKey(CommandOf(later)))
            {
                lastRevisions[CommandOf(later)] = later.Revision;
            }
        }).ConfigureAwait(false);

        var around = lastRevisions.Keys.ToList();
        if (around.Count > 0 && range.RangeEnd is not null)
        {
            HashSet<(long, string, string)> begun = [];
            read = read with { MinRevision = around.Min(one => one.First), MaxRevision = revision };
            await ScanAsync(client, read, call, earlier => begun.Add(CommandOf(earlier)))
                .ConfigureAwait(false);
            around.RemoveAll(command => !begun.Contains(command));
        }

        return around.Count > 0 ? (around[0].First, lastRevisions[around[0]]) : null;
    }

    /// <summary>Returns the next changes, which may be none yet; null after the last. Leaves out Kv's own
    /// keys in a range, because taking a lock is not a change that anyone looks for.</summary>
    public async Task<List<ChangeRecord>?> NextAsync(Call call)
    {
        if (await NextRevisionsAsync(call).ConfigureAwait(false) is not { } revisions)
        {
            return null;
        }

        revisions.ForEach(Add);
        List<ChangeRecord> changes = [];
        var unread = _next?.MaxRevision ?? 0;
        while (_commands.Count > 0 && _commands.Peek()[0].FirstRevision > unread)
        {
            var parts = _commands.Dequeue();
            _open.Remove(CommandOf(parts[0]));
            var events = Enumerable.Reverse(parts).SelectMany(part => part.Events).Where(IsListed);
            changes.Add(parts[0] with { Events = [.. events.OrderBy(one => one.Kv.Key, KeyBytes.Order)] });
        }

        return changes.FindAll(change => change.Events.Length > 0);
    }

    /// <summary>Passes on each revision, newest first. With etcd, there are none.</summary>
    private static async Task ScanAsync(
        ClusterClient client, ChangeListRequest read, Call call, Action<ChangeRecord> take)
    {
        var list = new ChangeList(client, read);
        try
        {
            while (await list.NextRevisionsAsync(call).ConfigureAwait(false) is { } revisions)
            {
                revisions.ForEach(take);
            }
        }
        catch (Exception problem) when (problem.Is(FailureKind.Unsupported))
        {
            // etcd neither lists its history nor links the revisions of a command.
        }
    }

    /// <summary>Any client can claim to continue a revision, so the author must be the same.</summary>
    private static (long, string, string) CommandOf(ChangeRecord part) =>
        (part.FirstRevision, part.User, part.Principal);

    private bool IsListed(WatchEvent one) =>
        request.RangeEnd is not { Length: > 0 } || !OwnKeys.Contains(one);

    private void Add(ChangeRecord part)
    {
        if (!_open.TryGetValue(CommandOf(part), out var parts))
        {
            _commands.Enqueue(parts = _open[CommandOf(part)] = []);
        }

        parts.Add(part);
    }

    private async Task<List<ChangeRecord>?> NextRevisionsAsync(Call call)
    {
        if (_next is not { } read)
        {
            return null;
        }

        var revisions = await ReadAsync(read, call).ConfigureAwait(false);
        var oldest = revisions.LastOrDefault()?.Revision ?? 0;
        _next = revisions.Count < read.Limit || oldest <= Math.Max(1, read.MinRevision)
            ? null
            : read with { MaxRevision = oldest - 1, Limit = Math.Min(read.Limit * 4, RevisionsMax) };
        return revisions;
    }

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
        catch (Exception problem) when (problem.IsUnsupported())
        {
            const string Message = "the member does not list changes: that needs kvnode, not etcd";
            throw client.Fail(FailureKind.Unsupported, RpcCode.Unimplemented, Message);
        }
    }
}
