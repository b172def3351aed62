using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Microsoft.Extensions.Logging;
using Microsoft.FSharp.Core;

namespace Damage;

/// <summary>The data directory of a member, written by the node's own code. It contains hard states, entries with all types of
/// commands, entries that a new leader replaced, an installed snapshot, own snapshots, and both completed and released
/// segments.</summary>
internal sealed class SampleMember
{
    public const string DataDirectory = "/data/kv";

    private static readonly WalOptions Wal = new() { SegmentBytes = 6 << 10, InBackground = false, ReusedMax = 1 };

    private readonly NodeStorage _storage;
    private StoreState _state;
    private StoreState _first;
    private List<Entry> _entries = [];
    private ulong _term = 1;
    private int _written;

    private SampleMember(MemoryDisk disk)
    {
        Disk = disk;
        _storage = Open(disk, Silent);
        _state = _storage.State;
        _first = _state;
    }

    public MemoryDisk Disk { get; }

    public static ILogger Silent => Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    /// <summary>The oldest snapshot, from which the states at all indexes are computed.</summary>
    public StoreState Oldest { get; private set; } = null!;

    /// <summary>The index of the newest snapshot.</summary>
    public ulong NewestIndex { get; private set; }

    /// <summary>Creates a member that was killed between a write and its sync.</summary>
    /// <param name="rounds">The number of batches after the installed snapshot, with about four entries each.</param>
    public static SampleMember Make(int rounds)
    {
        var member = new SampleMember(new MemoryDisk { KeepsVersions = true });
        var id = member._storage.Identity.MemberId;
        member.Write(new HardState(1, id, 0), [.. SampleCommands.OfEveryKind(id).Take(12)], sync: true);
        member.Install(SampleCommands.OfEveryKind(id));
        for (var round = 0; round < rounds; round++)
        {
            member.Round(round);
            if (round == 1 || round == rounds * 2 / 3)
            {
                member.TakeSnapshot();
            }
        }

        member.Write(member.Commit(), member.Writes(3), sync: false);
        member._storage.Dispose();
        return member;
    }

    /// <summary>Opens the directory like a node.</summary>
    public static NodeStorage Open(MemoryDisk disk, ILogger logger) => NodeStorage.OpenAsync(
        new NodeOptions
        {
            Name = "n1",
            DataDir = DataDirectory,
            InitialAdvertisePeerUrls = [new("http://127.0.0.1:2380")],
            InitialCluster = [new InitialMember("n1", [new("http://127.0.0.1:2380")])],
        },
        new NoClusters(), disk, HostServices.OfProcess, logger, CancellationToken.None, Wal).GetAwaiter().GetResult();

    private void Round(int round)
    {
        if (round % 10 == 4)
        {
            // A new leader replaces the entries that the previous one could not commit.
            Write(Commit(), Writes(3), sync: true);
            _term++;
            Drop(2);
            Write(new HardState(_term, 0, Last - 1), [.. Writes(2)], sync: true);
        }
        else if (round % 10 == 7)
        {
            Reconfigure(round);
        }
        else
        {
            Write(round % 3 == 0 ? null : Commit(), Writes(1 + (round % 5)), sync: round % 4 != 1);
        }
    }

    private ulong Last => _state.AppliedIndex + (ulong)_entries.Count;

    private HardState Commit() => new(_term, 1, Last);

    private Command[] Writes(int count) => [.. Enumerable.Range(0, count).Select(_ => SampleCommands.Write(_written++))];

    private void Write(HardState? hard, Command[] commands, bool sync) =>
        Append(hard, [.. commands.Select((command, i) => (EntryKind.Normal, CommandCodec.Encode((ulong)i, command, Caller.Node)))], sync);

    private void Append(HardState? hard, (EntryKind Kind, byte[] Data)[] payloads, bool sync)
    {
        Entry[] entries = [.. payloads.Select((payload, i) => new Entry(Last + 1 + (ulong)i, _term, payload.Kind, payload.Data))];
        var state = hard is { } some ? FSharpValueOption<HardState>.NewValueSome(some) : FSharpValueOption<HardState>.None;
        _storage.Log.Append(new PersistBatch(1, state, entries, null, sync, []));
        _storage.Log.Flush(sync);
        _entries.AddRange(entries);
    }

    private void Reconfigure(int round)
    {
        var id = 0xF00UL + (ulong)round;
        var joining = Command.NewMemberAdd(new Member(id, $"n{round}", [$"http://127.0.0.1:{round}"], [], true));
        var change = new ConfigurationChange(
            ConfigurationOperation.AddLearner, id, CommandCodec.Encode(0, joining, Caller.Node));
        Append(Commit(), [(EntryKind.Configuration, ConfigurationCodec.Encode(change))], sync: true);
    }

    private void Drop(int count) => _entries.RemoveRange(_entries.Count - count, count);

    /// <summary>Installs a snapshot from the leader, as after a long downtime.</summary>
    private void Install(IEnumerable<Command> commands)
    {
        var entries = commands.Select((command, i) =>
            new Entry((ulong)i + 1, 1, EntryKind.Normal, CommandCodec.Encode(1, command, Caller.Node))).ToArray();
        var state = StoreMachine.Apply(_first, entries, []);
        using var frames = new MemoryStream();
        SnapshotEncoder.WriteAsync(state, known: null, ValueReader.Local, frames, CancellationToken.None).GetAwaiter().GetResult();
        frames.Position = 0;
        _storage.Snapshots.ReceiveAsync(frames, known: null, state.Mark, CancellationToken.None).GetAwaiter().GetResult();
        var hard = FSharpValueOption<HardState>.NewValueSome(new HardState(2, 0, state.AppliedIndex));
        _storage.Log.Append(new PersistBatch(2, hard, [], state.Mark, true, []));
        _storage.Log.Flush(sync: true);
        (_term, _state, _first, _entries) = (2, state, state, []);
    }

    private void TakeSnapshot()
    {
        _state = StoreMachine.Apply(_state, [.. _entries], []);
        _entries = [];
        Oldest = NewestIndex == 0 ? _state : Oldest;
        NewestIndex = _state.AppliedIndex;
        _storage.Snapshots.Save(_state);
        _storage.Log.AppendSnapshotMark(_state.Mark);
        _storage.Log.Flush(sync: true);
        _storage.Log.Release(_storage.Snapshots.Prune(keep: 2));
    }
}
