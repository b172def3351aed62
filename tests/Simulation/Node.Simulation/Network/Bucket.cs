using Kv.Node.Storage.Backups;
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;

namespace Kv.Simulation.Network;

/// <summary>The object store with the cluster's backup.</summary>
internal sealed class Bucket(World world, Chance chance)
{
    private readonly long _downFrom = chance.Between(0, world.Swarm.SafetyTime);
    private readonly Dictionary<string, DateTimeOffset> _writtenAt = [];

    /// <summary>When the outage of this run is over.</summary>
    public long DownUntil => _downFrom + world.Swarm.StoreOutage;

    /// <summary>Objects by name.</summary>
    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The objects that are listed, but cannot be read until they are written again.</summary>
    public HashSet<string> Archived { get; } = [];

    /// <summary>The members whose share is not mounted. They see <see cref="MountPoint"/> instead of the objects.</summary>
    public HashSet<SimMember> Unmounted { get; } = [];

    public SortedDictionary<string, byte[]> MountPoint { get; } = new(StringComparer.Ordinal);

    /// <summary>The name of the object that was read last.</summary>
    public string LastRead { get; set; } = "";

    /// <summary>The encryption keys of processes that start from now on.</summary>
    public IReadOnlyList<byte[]> Keys { get; set; } = [];

    public bool IsDown { get; set; }

    /// <summary>Selects the names for which there is no space.</summary>
    public Func<string, bool> Refuses { get; set; } = _ => false;

    public long Requests { get; private set; }

    public long LastRequestAt { get; private set; }

    public SimProcess? LastCaller { get; private set; }

    /// <summary>Probability that an upload kills its process.</summary>
    public int KillPermille { get; set; } = world.Swarm.UploadKillPermille;

    /// <summary>Number of members killed during an upload.</summary>
    public int Kills { get; private set; }

    /// <summary>Returns the objects to which a lifecycle rule for this age applies.</summary>
    public List<string> OlderThan(TimeSpan age) => [.. Objects.Keys.Where(name => world.Events.UtcNow - _writtenAt[name] > age)];

    public byte[] OnWritten(string name, byte[] content)
    {
        _writtenAt[name] = world.Events.UtcNow;
        Archived.Remove(name);
        return content;
    }

    /// <summary>Runs a request of a process. It may fail, before or after it takes effect, and the process may be killed
    /// before it gets the response.</summary>
    public Task<T> RequestAsync<T>(SimMember member, SimProcess process, bool isUpload, Func<T> work)
    {
        var done = new TaskCompletionSource<T>();
        var isHealed = world.Links.IsHealed;
        (Requests, LastRequestAt, LastCaller) = (Requests + 1, world.Events.Now, process);
        var isDown = IsDown || (world.Events.Now >= _downFrom && world.Events.Now < DownUntil);
        var isKilled = isUpload && !isHealed && !isDown && chance.Permille(KillPermille);
        var isFailed = isDown || (!isHealed && chance.Permille(world.Swarm.UploadKillPermille));
        var hasEffect = !(isKilled || isFailed) || (!isDown && chance.Permille(500));
        world.Events.After(chance.Between(0, world.Swarm.StoreDelayMax), () =>
        {
            if (process.HasEnded && !hasEffect)
            {
                return;
            }

            var result = hasEffect ? work() : default;
            if (isKilled && !process.HasEnded)
            {
                Kills++;
                member.Kill(cutsPower: chance.Permille(500));
                world.RestartLater(member);
            }
            else if (isFailed)
            {
                process.Run(() => done.TrySetException(new BackupStoreException("the store is unavailable")));
            }
            else
            {
                process.Run(() => done.TrySetResult(result!));
            }
        });
        return done.Task;
    }
}

/// <summary>Access to the bucket, for a process or for a check after the run.</summary>
/// <param name="objects">Returns the objects that are visible now.</param>
/// <param name="requestAsync">Runs a request. The flag is true for uploads.</param>
internal sealed class BucketStore(
    Bucket bucket, Func<SortedDictionary<string, byte[]>> objects, Func<bool, Func<object?>, Task<object?>> requestAsync) : IBackupStore
{
    public string Address => "bucket";

    /// <summary>Reads without delays and faults.</summary>
    public static EncryptedStore Of(Bucket bucket) => new(new BucketStore(bucket, () => bucket.Objects, (_, work) => Task.FromResult(work())), bucket.Keys);

    public static EncryptedStore Of(Bucket bucket, SimMember member, SimProcess process) => new(
        new BucketStore(
            bucket, () => bucket.Unmounted.Contains(member) ? bucket.MountPoint : bucket.Objects,
            (isUpload, work) => bucket.RequestAsync(member, process, isUpload, work)),
        bucket.Keys);

    /// <summary>Like a directory, accepts other objects only after the one with the owner.</summary>
    public async Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        var copy = bucket.Refuses(name) ? throw new BackupStoreException("no space left") : content.ToArray();
        _ = await requestAsync(true, () => name == BackupNames.Owner || objects().ContainsKey(BackupNames.Owner) ? objects()[name] = bucket.OnWritten(name, copy) : null)
            ?? throw BackupStoreException.Missing(Address);
    }

    public async Task PutVerifiedAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        await PutAsync(name, content, token);
        if (await GetAsync(name, token) is not { } stored || !stored.AsSpan().SequenceEqual(content.Span))
        {
            throw BackupStoreException.Changed(Address, name);
        }
    }

    public async Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        var copy = content.ToArray();
        return (bool)(await requestAsync(true, () => !objects().ContainsKey(name) && objects().TryAdd(name, bucket.OnWritten(name, copy))))!;
    }

    public async Task<byte[]?> GetAsync(string name, CancellationToken token) =>
        await requestAsync(false, () => objects().GetValueOrDefault(bucket.LastRead = name)) is not byte[] content ? null
        : bucket.Archived.Contains(name)
            ? throw new BackupStoreException($"cannot read {name}: it is archived")
            { IsObjectFault = true }
        : content;

    public async Task<bool> ExistsAsync(string name, CancellationToken token) => await requestAsync(false, () => objects().ContainsKey(name)) is true;

    public async Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token) =>
        (IReadOnlyList<string>)(await requestAsync(false, () => objects().Keys
            .Where(name => name.StartsWith(folder, StringComparison.Ordinal))
            .Select(name => name[folder.Length..])
            .Select(name => name.IndexOf('/', StringComparison.Ordinal) is >= 0 and var end ? name[..(end + 1)] : name)
            .Distinct().ToArray()))!;

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token) =>
        requestAsync(false, () => names.Count(objects().Remove));

    public void Dispose()
    {
    }
}
