using System.Globalization;
using System.Text;
using Kv.Client.Core.Security;
using Kv.Client.Core.Text;
using Kv.Client.Transport;
using Kv.Common.Protos.Security;

namespace Kv.Node.Api.Security;

/// <summary>Turns the lines of an audit log, newest first, into one page of a search: the matching calls, and
/// the gaps in which such a call may be missing.</summary>
internal sealed class AuditFilter(SearchAuditRequest search, AuditPosition position, bool logsReads)
{
    private const int EntriesMax = 1_000;

    private const int ResponseBytes = 1 << 20;

    /// <summary>A search ends after this many bytes of consecutive lines before its period. A single line is
    /// not enough, because the clock may have been wrong for a while.</summary>
    private const int EarlierBytesMax = 1 << 20;

    /// <summary>The first lines of a file are older than the rotation, unless the clock was
    /// adjusted.</summary>
    private static readonly TimeSpan RotationTolerance = TimeSpan.FromSeconds(1);

    private readonly byte[] _key = search.Key.ToByteArray();
    private readonly byte[] _rangeEnd = search.RangeEnd.ToByteArray();
    private long _bytes;
    private long _earlierBytes;

    /// <inheritdoc cref="Logging.CallLog.FirstWatch"/>
    public long FirstWatch { get; init; }

    /// <summary>The ids of the versions of the secrets that are searched. Their reads match under any
    /// name.</summary>
    public HashSet<string> Versions { get; init; } = [];

    /// <summary>True if all further lines are older than the period of the search.</summary>
    public bool HasLeftPeriod => _earlierBytes >= EarlierBytesMax;

    public SearchAuditResponse Page { get; } = new() { LogsReads = logsReads };

    public bool IsFull => Page.Entries.Count + Page.Gaps.Count >= EntriesMax || _bytes >= ResponseBytes;

    public void Take(ReadOnlySpan<byte> text)
    {
        if (AuditLine.Parse(text) is not { } line)
        {
            var place = position.Oldest > 0 ? $"before {Show(position.Oldest)}" : "at the end of the log";
            AddGap(long.MinValue, position.Oldest, $"lines {place} are damaged");
            return;
        }

        var time = AuditTime.Of(line.Time);
        FindGaps(line, time);
        position.Oldest = time;
        _earlierBytes = time < search.Since ? _earlierBytes + text.Length : 0;
        if (line.Rpc is not null && (search.Until == 0 || time <= search.Until) && HasUser(line))
        {
            TakeCall(line, time, text);
        }
    }

    /// <summary>Called before the lines of a rotated file.</summary>
    public void EnterFile(DateTime rotated)
    {
        var time = AuditTime.Of(rotated);
        if (position.Oldest == 0 || position.Oldest > AuditTime.Of(rotated + RotationTolerance))
        {
            AddGap(time, position.Oldest, $"lines after {Show(time)} have been deleted");
        }
    }

    /// <summary>Called after the oldest line.</summary>
    /// <param name="isRotated">Whether the log has ever been rotated.</param>
    public void End(bool isRotated)
    {
        // The log of refused calls begins with the other log, but loses its old lines sooner.
        var isComplete = search.Refused ? !isRotated : position is { IsAtStart: true, WasEmpty: true };
        if (!isComplete)
        {
            var text =
                position.Oldest > 0 ? $"the log begins at {Show(position.Oldest)}" : "the log is empty";
            AddGap(long.MinValue, position.Oldest, text);
        }
    }

    /// <summary>Called instead of <see cref="End"/> if the search <see cref="HasLeftPeriod"/>. A watch that
    /// began in the unread lines may still have been open during the period.</summary>
    public void EndEarly()
    {
        var isThisRun = position.Start == 0;
        var mayHaveWatches =
            isThisRun ? FirstWatch > 0 && FirstWatch <= position.Oldest : position.Start >= search.Since;
        if (logsReads && mayHaveWatches && !search.Refused)
        {
            AddGap($"watches that began before {Show(position.Oldest)} may still have been open");
        }
    }

    public void AddGap(string text)
    {
        var whole = search.Refused ? $"for refused calls, {text}" : text;
        if (!Page.Gaps.Contains(whole))
        {
            Page.Gaps.Add(whole);
        }
    }

    private static string Show(long time) =>
        AuditTime.ToUtc(time).ToString("u", CultureInfo.InvariantCulture);

    /// <summary>Adds a gap if its period overlaps that of the search.</summary>
    /// <param name="until">The end of the period; 0 if it lasts until now.</param>
    private void AddGap(long since, long until, string text)
    {
        if ((until == 0 || until >= search.Since) && (search.Until == 0 || since <= search.Until))
        {
            AddGap(text);
        }
    }

    private void FindGaps(AuditLine line, long time)
    {
        if (position.WasNew)
        {
            var text = $"calls between {Show(time)} and {Show(position.Start)} may not have been logged";
            AddGap(time, position.Start, text);
        }
        else if (position.IsAtStart && line.Log != AuditMarks.Stopped)
        {
            var text = $"the log shows no clean stop between {Show(time)} and {Show(position.Start)}, so the "
                + "last calls before a crash may be missing";
            AddGap(time, position.Start, text);
        }

        if (line is { Log: not null, Reads: false } && logsReads && position.Start > 0)
        {
            var text = $"reads of plain values were not logged before the start at {Show(position.Start)}";
            AddGap(long.MinValue, position.Start, text);
        }

        if (line.DroppedLines > 0)
        {
            var text =
                $"{line.DroppedLines} lines before {Show(time)} were dropped, because the disk was slow";
            AddGap(long.MinValue, time, text);
        }

        if (line is { Rpc: "etcdserverpb.Cluster/MemberRemove" or "Join/MemberRemove", Result: "OK" })
        {
            var text = $"member {line.Member} was removed at {Show(time)}, and its log is not searched";
            AddGap(long.MinValue, time, text);
        }

        position.IsAtStart = line.Log == AuditMarks.Started;
        (position.WasEmpty, position.WasNew) = (line.Empty, line.New);
        if (position.IsAtStart)
        {
            position.Start = time;
        }
    }

    private bool HasUser(AuditLine line) =>
        search.User.Length == 0
        || search.User == line.Author
        || search.User == line.Principal
        || search.User == line.Subject;

    private bool HasKey(AuditOperation operation) =>
        _key.Length == 0
        || Versions.Contains(operation.Secret)
        || (operation is not { Key.IsEmpty: true, RangeEnd.IsEmpty: true }
            && KeyBytes.Overlap(_key, _rangeEnd, operation.Key.ToCore(), operation.RangeEnd.ToCore()));

    private void TakeCall(AuditLine line, long time, ReadOnlySpan<byte> text)
    {
        if (time < search.Since)
        {
            TakeEarlierCall(line, time);
            return;
        }

        var operations = line.ListOperations();
        if (!operations.Exists(HasKey))
        {
            return;
        }

        string?[] targets = [line.TargetUser, line.Role, line.Member, line.Name, line.Lease];
        var entry = new AuditEntry
        {
            Time = time,
            User = line.Author ?? "",
            Principal = line.Principal ?? line.Subject ?? "",
            Client = line.Client ?? "",
            Operations = { operations.Where(HasKey) },
            Target = string.Join(", ", targets.OfType<string>()),
            Revision = line.Revision,
            Result = line.Result ?? "",
            Comment = line.Comment ?? "",
            Line = Encoding.UTF8.GetString(text),
        };
        Page.Entries.Add(entry);
        _bytes += entry.CalculateSize();
    }

    /// <summary>The log has only the beginning of a watch. A restart of the member ends all
    /// watches.</summary>
    private void TakeEarlierCall(AuditLine line, long time)
    {
        var hasRestarted = position.Start > 0 && position.Start < search.Since;
        if (line is { Rpc: AuditLine.WatchRpc, Result: "OK" }
            && !hasRestarted
            && !position.HasEarlierWatch
            && line.ListOperations().Exists(HasKey))
        {
            position.HasEarlierWatch = true;
            AddGap($"earlier watches may still have been open; the last of them began at {Show(time)}");
        }
    }
}
