using System.Text;

namespace Kv.Client.Core.Locks;

/// <summary>What a client does after it has read the queue.</summary>
internal enum LockStep
{
    /// <summary>The client's key was deleted. A key that was created again has another place.</summary>
    Lost,
    Hold,

    /// <summary>Wait until the key before the client's own is written or deleted.</summary>
    WatchPrevious,

    /// <summary>Wait until any key below the name is deleted, because each holder can make room.</summary>
    WatchDeletions,
}

/// <summary>Decides for all clients and the console who holds a lock or leads an election.</summary>
/// <remarks>Every key below "name/" that has a lease has a place in the queue, and the oldest is first. A key
/// that is not a claim never holds the lock. Later claims still wait for that key, because it might be the
/// claim of an unknown client. All texts may contain any character.</remarks>
internal sealed class LockState
{
    private const int NamedMax = 3;

    private readonly byte[] _name;
    private readonly LockEntry[] _entries;

    /// <summary>The number of oldest keys that wait for no other key.</summary>
    private readonly int _front;

    /// <param name="name">The name of the lock or election, without a slash at its end.</param>
    /// <param name="entries">All keys below the name, or the oldest ones: see
    /// <see cref="NeedsAllKeys"/>. They may be in any order, and reads of the same revision may
    /// overlap.</param>
    public LockState(byte[] name, IEnumerable<LockEntry> entries)
    {
        _name = name;
        _entries = [.. entries.Where(entry => IsQueued(entry.Lease))
            .GroupBy(entry => Convert.ToBase64String(entry.Key), (_, same) => same.First())
            .OrderBy(entry => entry.CreateRevision)];

        // Keys share the lock only if they state the same limit, so removing a key never takes the lock from
        // another one. All releases must count alike.
        _front = _entries
            .TakeWhile((entry, at) => at == 0 || (at < LimitOf(entry) && LimitOf(entry) == MaxHolders))
            .Count();
        Holders = [.. _entries.Take(_front).Where(IsClaim)];
        Waiters = [.. _entries.Skip(_front).Where(IsClaim)];
        Blockers = [.. _entries.Where(entry => !IsClaim(entry))];
    }

    /// <summary>All keys in the queue, oldest first.</summary>
    public IReadOnlyList<LockEntry> Entries => _entries;

    /// <summary>The first holder is the leader of an election.</summary>
    public IReadOnlyList<LockEntry> Holders { get; }

    public IReadOnlyList<LockEntry> Waiters { get; }

    /// <summary>Ordinary keys with a lease, and the claims of nested locks such as "name/eu". Each of them
    /// blocks all claims that are created after it.</summary>
    public IReadOnlyList<LockEntry> Blockers { get; }

    /// <summary>How many clients may hold the lock now. The oldest key decides.</summary>
    public int MaxHolders => _entries.Length == 0 ? 1 : Math.Max(1, LimitOf(_entries[0]) ?? 1);

    /// <summary>The use of the oldest claim that shows one.</summary>
    public LockUse Use =>
        _entries.Where(IsClaim).Select(entry => entry.Use).FirstOrDefault(use => use != LockUse.Unknown);

    public string Name => Encoding.UTF8.GetString(_name);

    /// <summary>Whether a key with this lease has a place in the queue. The claims of all clients have a
    /// lease, so a key without one is only data.</summary>
    public static bool IsQueued(long lease) => lease != 0;

    /// <summary>Whether data may have pushed a claim out of a read with a limit. The caller must then add all
    /// queued keys of the same revision, because the server cannot filter by lease.</summary>
    /// <param name="hasMore">Whether the limit has cut the response.</param>
    /// <param name="leases">The lease of each key in the response.</param>
    public static bool NeedsAllKeys(bool hasMore, IEnumerable<long> leases) =>
        hasMore && !leases.All(IsQueued);

    /// <summary>Whether a key is a claim on this lock, and not on a nested one.</summary>
    public bool IsClaim(LockEntry entry) => entry.IsClaim && entry.Name.SequenceEqual(_name);

    /// <summary>Returns the claims of an owner. Ignores case, because owners are often host names.</summary>
    public IEnumerable<LockEntry> OwnedBy(string owner) => _entries.Where(
        entry => IsClaim(entry) && owner.Equals(entry.Note?.Owner, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the oldest claim that states a limit, if that limit differs from the given one.
    /// Later claims with another limit are about to leave.</summary>
    public LockEntry? ConflictWith(int limit) =>
        _entries.FirstOrDefault(entry => IsClaim(entry) && LimitOf(entry) is not null) is { } first
        && LimitOf(first) != limit
            ? first
            : null;

    /// <summary>Decides the next step of a client. Two reads at one revision are enough, both limited to
    /// keys that are not newer than the client's: the oldest keys, one more than the client's limit, and the
    /// two newest.</summary>
    /// <returns>The step, and the key before the client's own if the client waits.</returns>
    public (LockStep Step, LockEntry? Previous) StepOf(byte[] key, long createRevision)
    {
        var at = Array.FindIndex(
            _entries, entry => entry.CreateRevision == createRevision && entry.Key.SequenceEqual(key));
        if (at < _front)
        {
            return (at < 0 ? LockStep.Lost : LockStep.Hold, null);
        }

        var isNextOfSeveral = at == _front && LimitOf(_entries[at]) > 1;
        return (isNextOfSeveral ? LockStep.WatchDeletions : LockStep.WatchPrevious, _entries[at - 1]);
    }

    /// <summary>Returns the warning about a key that is not a claim, in complete sentences.</summary>
    public string DescribeBlocker(LockEntry blocker) =>
        $"'{Name}' is blocked by the key '{Encoding.UTF8.GetString(blocker.Key)}', which "
        + (blocker.IsClaim
            ? $"belongs to the lock or election '{Encoding.UTF8.GetString(blocker.Name)}'. "
                + "Use names that are not nested."
            : "is not a claim on a lock or election and stays until its lease ends. "
                + $"Move or delete that key, and store no expiring keys below '{Name}/'.");

    /// <summary>For example, "anna on web1 (pwsh 812); bob on web2 (kvctl 77)".</summary>
    public string DescribeHolders() => string.Join("; ", Holders.Take(NamedMax))
        + (Holders.Count > NamedMax ? $"; and {Holders.Count - NamedMax} more" : null);

    /// <summary>Explains in complete sentences why a client has to wait: the holders, and the oldest key
    /// that is not a claim.</summary>
    public string DescribeWait() => string.Join(" ", Blockers.Take(1).Select(DescribeBlocker)
        .Prepend(Holders.Count > 0 ? $"'{Name}' is held by {DescribeHolders()}." : null).OfType<string>());

    /// <summary>The key of a nested lock states no limit for this lock.</summary>
    private int? LimitOf(LockEntry entry) => entry.Name.SequenceEqual(_name) ? entry.Note?.MaxHolders : null;
}
