using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Security;

/// <summary>A call in the audit log of a member.</summary>
internal sealed record AuditRecord(string Member, AuditEntry Entry)
{
    public string Author => Entry.Principal.Length > 0 ? $"{Entry.User} ({Entry.Principal})" : Entry.User;

    /// <summary>Returns the target with the old revision that the operation has read.</summary>
    public string DescribeTarget(AuditOperation operation) => operation.ReadRevision > 0
        ? $"{TargetOf(operation)} (revision {operation.ReadRevision})"
        : TargetOf(operation);

    /// <summary>Returns the keys of an operation, or else the user, role, member or lease of the
    /// call.</summary>
    public string TargetOf(AuditOperation operation)
    {
        if (operation.Key.Length + operation.RangeEnd.Length == 0)
        {
            return Entry.Target;
        }

        return operation.RangeEnd.Length == 0
            ? KvText.Decode(operation.Key)
            : KeyBytes.Show(operation.Key, operation.RangeEnd);
    }
}

/// <summary>The next part of a search.</summary>
internal sealed class AuditBatch
{
    /// <summary>Newest first.</summary>
    public List<AuditRecord> Records { get; } = [];

    /// <summary>A warning for each reason why a matching call may be missing.</summary>
    public List<string> Gaps { get; } = [];

    public List<MemberFailure> Failures { get; } = [];
}

/// <summary>Merges the audit logs of all members by time. It keeps one page of each log in memory.</summary>
internal sealed class AuditSearch(ClusterClient client, SearchAuditRequest search)
{
    private readonly HashSet<string> _reported = [];
    private List<Source>? _sources;
    private bool _hasFound;
    private bool _hasEnded;

    /// <summary>Returns null after the last batch. A batch may be empty.</summary>
    public async Task<AuditBatch?> NextAsync(Call call)
    {
        var (security, batch) = (new SecurityClient(client, call), new AuditBatch());
        if (_sources is null)
        {
            _sources = await BeginAsync(security, batch).ConfigureAwait(false);
        }
        else if (_sources.Count == 0)
        {
            return await EndAsync(security).ConfigureAwait(false);
        }

        await ContinueAsync(_sources, security, batch).ConfigureAwait(false);
        foreach (var source in _sources)
        {
            batch.Gaps.AddRange(source.TakeGaps().Where(_reported.Add));
        }

        Merge(_sources, batch.Records);
        _hasFound |= batch.Records.Count > 0;
        return batch;
    }

    /// <summary>Takes records until a log needs its next page, which may have the next newest one.</summary>
    private static void Merge(List<Source> sources, List<AuditRecord> records)
    {
        sources.RemoveAll(source => source.IsDone);
        while (sources.Count > 0 && sources.TrueForAll(source => source.Entries.Count > 0))
        {
            var newest = sources.Aggregate(
                (best, other) => other.Entries.Peek().Time > best.Entries.Peek().Time ? other : best);
            records.Add(new(newest.Member.Name, newest.Entries.Dequeue()));
            if (newest.IsDone)
            {
                sources.Remove(newest);
            }
        }
    }

    private static async Task ContinueAsync(List<Source> sources, SecurityClient security, AuditBatch batch)
    {
        var reading = sources.Where(source => source.Entries.Count == 0 && !source.IsDone)
            .Select(source => (source.Member, Page: source.ReadAsync(security)))
            .ToList();
        foreach (var (member, page) in reading)
        {
            try
            {
                await page.ConfigureAwait(false);
            }
            catch (Exception problem) when (problem is IFailed)
            {
                if (sources.RemoveAll(source => source.Member == member) > 0)
                {
                    batch.Failures.Add(new(member.Name, problem));
                }
            }
        }
    }

    /// <summary>Looks for a mistyped name. This comes last, because a member may log the check
    /// itself.</summary>
    private async Task<AuditBatch?> EndAsync(SecurityClient security)
    {
        if (_hasEnded)
        {
            return null;
        }

        _hasEnded = true;
        var batch = new AuditBatch();
        if (await security.CheckKeyAsync(search.Key, search.RangeEnd).ConfigureAwait(false) is { } warning)
        {
            batch.Gaps.Add(warning);
        }

        if (!_hasFound && search.User is { Length: > 0 } user)
        {
            batch.Gaps.Add($"No call of '{user}' matches. A name is case-sensitive, and has no wildcards.");
        }

        return batch;
    }

    private async Task<List<Source>> BeginAsync(SecurityClient security, AuditBatch batch)
    {
        var (sources, failures) = await security.AskAllAsync(async member =>
        {
            var source = new Source(member, search);
            await source.ReadAsync(security).ConfigureAwait(false);
            return source;
        }).ConfigureAwait(false);
        batch.Failures.AddRange(failures);
        var names = sources.Where(source => !source.LogsReads).Select(source => source.Member.Name).ToList();
        if (names.Count > 0)
        {
            batch.Gaps.Add(
                $"Reads and watches of plain values are not logged on {string.Join(", ", names)}, "
                + "unlike reads of secrets. To log them, turn on the setting audit-log-reads.");
        }

        var refusals = sources.Select(source => new Source(source.Member, search with { Refused = true }));
        return [.. sources, .. refusals];
    }

    /// <summary>One of the two logs of a member.</summary>
    private sealed class Source(ReachedMember member, SearchAuditRequest search)
    {
        private string[] _gaps = [];
        private byte[]? _cursor;

        public ReachedMember Member => member;

        public Queue<AuditEntry> Entries { get; private set; } = new();

        public bool LogsReads { get; private set; }

        public bool IsDone => _cursor is { Length: 0 } && Entries.Count == 0;

        public async Task ReadAsync(SecurityClient security)
        {
            var page =
                await security.SendToAsync(member, search with { Cursor = _cursor }).ConfigureAwait(false);
            // Concurrent calls may have written their lines in another order than that of their times.
            Entries = new(page.Entries.OrderByDescending(entry => entry.Time));
            (_cursor, _gaps, LogsReads) = (page.Cursor, page.Gaps, page.LogsReads);
        }

        public IEnumerable<string> TakeGaps()
        {
            (var gaps, _gaps) = (_gaps, []);
            return gaps.Select(gap => $"The audit log of {member.Name} may be incomplete: {gap}.");
        }
    }
}
