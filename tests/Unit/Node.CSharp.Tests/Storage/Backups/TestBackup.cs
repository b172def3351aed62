using System.Globalization;
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;
using Xunit;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Node.Tests.Storage.Backups;

/// <summary>A backup in memory, which a test writes step by step.</summary>
internal sealed class TestBackup : IBackupStore
{
    public static readonly long Start = DateTimeOffset.Parse("2026-12-22T23:59:50Z", CultureInfo.InvariantCulture).ToUnixTimeSeconds();

    private static readonly BackupOwner Owner = new("c1", "1");

    private readonly SnapshotCatalog _catalog = new();
    private ulong _ids;

    public TestBackup()
    {
        Store = new EncryptedStore(this, [new byte[32]]);
        Log = new PieceWriter(State.ClusterId, Store.Key, (name, content) => Store.PutAsync(name.Path, content, default));
        Log.ContinueAfter(new(Start, Start, 0, 0, 0));
        Clock.Set(DateTimeOffset.FromUnixTimeSeconds(Start) - Clock.GetUtcNow());
    }

    public Dictionary<string, byte[]> Objects { get; } = [];

    public IBackupStore Store { get; }

    public PieceWriter Log { get; }

    public JumpingClock Clock { get; } = new();

    public StoreState State { get; private set; } = StoreState.Create(0xC1, [new Member(1, "one", ["http://one:1"], [], false)]);

    public int PartBytes { get; init; } = 200;

    /// <summary>Called before each request.</summary>
    public Func<Task> OnRequest { get; set; } = () => Task.CompletedTask;

    /// <summary>Called with the name of each object before it is read.</summary>
    public Action<string> OnRead { get; set; } = _ => { };

    /// <summary>Called between storing an object and reading it back.</summary>
    public Func<Task> OnVerify { get; set; } = () => Task.CompletedTask;

    public long? FreeBytes { get; set; }

    public string Address => "memory";

    public long Now => Clock.GetUtcNow().ToUnixTimeSeconds();

    public ValueTask ApplyAsync(Command command, bool isTimed = true, bool isEstimated = false)
    {
        var entry = new EntryView(State.AppliedIndex + 1, 1, EntryKind.Normal, CommandCodec.Encode(++_ids, command, Caller.Node));
        State = StoreMachine.CompactSlice(ValueReader.Apply(State, [entry.Copy()]), int.MaxValue);
        return Log.AddAsync(entry, isTimed ? Now : null, isEstimated);
    }

    public ValueTask WriteAsync(string key, byte[]? value = null, bool isTimed = true, bool isEstimated = false) =>
        ApplyAsync(Command.NewPut(new PutRequest(Encoding.UTF8.GetBytes(key), value ?? new byte[100], 0)), isTimed, isEstimated);

    /// <summary>Lets time pass, and uploads the log.</summary>
    public Task PassAsync(long seconds)
    {
        Clock.Pass(TimeSpan.FromSeconds(seconds));
        return Log.CloseAsync(Now, Now);
    }

    /// <summary>Takes a snapshot at the beginning of the next second, with no knowledge but the backup's.</summary>
    public async Task<SnapshotName> SnapshotAsync()
    {
        await PassAsync(1);
        var state = State;
        var name = new SnapshotName(Now - 1, state.AppliedIndex, state.AppliedTerm, state.Revision) { History = Log.End.End, Key = Store.Key, Upload = ++_ids };
        await Store.ClaimAsync(Owner, default);
        var archive = await BackupArchive.OpenAsync(Store, default);
        await new SnapshotUpload(archive, name, state, PartBytes, default) { Previous = archive.Snapshots.LastOrDefault(other => other.Index <= name.Index), Member = 1 }
            .RunAsync(Owner, ValueReader.Local, _ => Task.CompletedTask);
        return name;
    }

    public Task<BackupArchive> OpenAsync() => BackupArchive.OpenAsync(Store, default, _catalog);

    /// <summary>Prunes as the member that uploads, so that all unfinished snapshots count as failed.</summary>
    public async Task PruneAsync(BackupOptions options) =>
        await new BackupPruner(options, 1, Clock)
            .PruneAsync(await OpenAsync(), Clock.GetUtcNow(), default, default);

    public async Task<RestoredState> RestoreAsync(long? before = null, long? revision = null) =>
        await new BackupRestore(await OpenAsync(), null, Assert.Fail, default).RunAsync(new(before, revision));

    public async Task<string> RefusalAsync(long? before = null, long? revision = null) =>
        (await Assert.ThrowsAsync<DamagedBackupException>(() => RestoreAsync(before, revision))).Message;

    public async Task<List<RestoreRange>> RangesAsync() => (await BackupTimeline.OfAsync(await OpenAsync(), default)).Ranges();

    public async Task<List<string>> VerifyAsync() => await BackupVerification.RunAsync(await OpenAsync(), null, default).ToListAsync();

    /// <summary>Flips a bit in all copies of an object. A second call undoes that.</summary>
    public void Flip(string path) => BackupNames.WithCopy(path).Where(Objects.ContainsKey).ToList().ForEach(copy => Objects[copy][^1] ^= 1);

    public Task CheckAsync(BackupArchive archive, BackupOptions options) =>
        new BackupChecker(options, ValueReader.Local, Clock, (_, _) => { }).StepAsync(archive, Owner, State, default);

    public string[] NamesIn(string folder) => [.. Objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal))];

    public Task<long?> FreeBytesAsync(CancellationToken token) => Task.FromResult(FreeBytes);

    public async Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        await OnRequest();
        Objects[name] = content.ToArray();
    }

    public async Task PutVerifiedAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        await PutAsync(name, content, token);
        await OnVerify();
        if (!content.Span.SequenceEqual(Objects[name]))
        {
            throw BackupStoreException.Changed(Address, name);
        }
    }

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) => Task.FromResult(Objects.TryAdd(name, content.ToArray()));

    public async Task<byte[]?> GetAsync(string name, CancellationToken token)
    {
        await OnRequest();
        OnRead(name);
        return Objects.GetValueOrDefault(name);
    }

    public async Task<bool> ExistsAsync(string name, CancellationToken token) => await GetAsync(name, token) is not null;

    public async Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token)
    {
        await OnRequest();
        return [.. NamesIn(folder).Select(name => name[folder.Length..(name.IndexOf('/', folder.Length) is > 0 and var end ? end + 1 : name.Length)])
            .Distinct().Order(StringComparer.Ordinal)];
    }

    public async Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token)
    {
        await OnRequest();
        names.ToList().ForEach(name => Objects.Remove(name));
    }

    public void Dispose()
    {
    }
}
