using System.Collections.Immutable;

namespace Kv.Client.Tests.Rules;

/// <summary>The keys of a scene, by their names without its root.</summary>
/// <param name="User">The values of the user's keys.</param>
/// <param name="Own">The revisions of Kv's own keys.</param>
internal sealed record State(Keys User, Keys Own);

/// <summary>The keys for one run of one command. The folder app/ has plain keys, a list, expiring keys, two
/// held locks and a history. Its neighbours have similar names.</summary>
internal sealed class Scene(KvClient admin, string id, bool isAmongTasks)
{
    public const string Expiring = " (expiring)";

    /// <summary>Stands for the value of any secret.</summary>
    public const string Secret = "(secret)";

    public const string Comment = "why";

    public const string LockOwner = "pipeline";

    /// <summary>The input of imports and syncs: a changed, an equal and a new key.</summary>
    public static readonly Dictionary<string, string> Settings =
        new() { ["a"] = "new", ["b"] = "old", ["d"] = "new" };

    /// <summary>The permanent keys of the folder at <see cref="Past"/>.</summary>
    public static readonly Dictionary<string, string> PastKeys = new()
    {
        ["app/a"] = "past",
        ["app/b"] = "old",
        ["app/gone"] = "past",
        ["app/list/0"] = "old",
        ["app/list/1"] = "old",
    };

    private static readonly string[] Neighbours = ["app-old/a", "app0", "apple/a"];

    public string Id => id;

    /// <summary>Only a folder below kv-tasks/ can contain the record of a task, but the planner has shortcuts
    /// for all other folders. So the commands run in both places.</summary>
    public string Root { get; } = isAmongTasks ? $"kv-tasks/{id}-" : $"{id}/";

    public string App => Root + "app";

    public string Copy => Root + "copy";

    /// <summary>A free name for a lock or an election.</summary>
    public string FreeLock => Root + "own";

    /// <summary>The lock that <see cref="LockOwner"/> holds.</summary>
    public string OwnedLock => App + "/owned";

    public string NewTask => id + "-own";

    public string FinishedTask => id + "-job";

    public string SuspendedTask => id + "-paused";

    /// <summary>The lease of the expiring keys.</summary>
    public KvLease Lease { get; private set; } = null!;

    public long Past { get; private set; }

    /// <summary>The revision of the last change of the folder, which has written app/a.</summary>
    public long Deployed { get; private set; }

    public static bool IsExpiring(string value) => value.EndsWith(Expiring, StringComparison.Ordinal);

    public async Task FillAsync(KvValue taskRecord)
    {
        // A lock waits for older expiring keys below its name, so this one comes first.
        await admin.LockAsync(App);
        Lease = await admin.GrantLeaseAsync(TimeSpan.FromHours(1));
        var releasedClaim = $"{App}/released/{Lease.Id:x}";
        var past = admin.Transaction()
            .Put(App + "/beat", "old", Lease).Put(App + "/session", "old", Lease)
            .Put(releasedClaim, "", Lease).Put($"kv-tasks/{FinishedTask}/record", taskRecord)
            .Put($"kv-tasks/{SuspendedTask}/record", $"{taskRecord}\nsuspension; at=1; author=anna");
        past = PastKeys.Aggregate(past, (all, one) => all.Put(Root + one.Key, one.Value));
        past = Neighbours.Aggregate(past, (all, name) => all.Put(Root + name, "old"));
        var deployment = admin.Transaction()
            .Put(App + "/a", "old").Put(App + "/c", "old").Delete(App + "/gone").Delete(releasedClaim);
        if (isAmongTasks)
        {
            past = past.Put(App + "/record", "{}");
            deployment = deployment.Put(App + "/record", taskRecord);
        }

        Past = (await past.CommitAsync()).Revision;
        Deployed = (await deployment.CommitAsync()).Revision;
        await admin.LockForOwnerAsync(OwnedLock, LockOwner, TimeSpan.FromHours(1));
    }

    public async Task<State> ReadAsync()
    {
        var entries = (await admin.GetAllAsync(Root)).Entries.Values.ToLookup(IsOwn);
        return new(
            Index(entries[false], one => TextOf(one) + (one.LeaseId == 0 ? "" : Expiring)),
            Index(entries[true], one => $"revision {one.ModRevision}"));

        Keys Index(IEnumerable<KvEntry> some, Func<KvEntry, string> describe) =>
            some.ToImmutableSortedDictionary(one => one.Key[Root.Length..], describe, StringComparer.Ordinal);
    }

    private static string TextOf(KvEntry entry) => entry.IsSecret ? Secret : entry.Value.ToString();

    private static bool IsOwn(KvEntry entry) => entry.Key.EndsWith("/record", StringComparison.Ordinal)
        || entry.Key.EndsWith("/runs/0", StringComparison.Ordinal)
        || (entry.LeaseId != 0 && entry.Key.EndsWith($"/{entry.LeaseId:x}", StringComparison.Ordinal))
        || TextOf(entry).StartsWith("kv-lock;", StringComparison.Ordinal);
}
