using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;

namespace Damage;

/// <summary>A file with large values, or the snapshot that refers to them. After damage, every value is either correct or an error.</summary>
internal sealed class ValuesSubject : Subject
{
    private const int Writes = 100;
    private const string Snapshots = "/data/kv/member/snap";
    private const string Values = "/data/kv/member/values";

    private static readonly ValueOptions Options = new() { LargeBytes = 1, FileBytes = 1_000 };

    private readonly MemoryDisk _disk;
    private readonly SnapshotInfo _snapshot;
    private readonly string _file;
    private readonly StoreState _state;

    private ValuesSubject(string name, MemoryDisk disk, SnapshotInfo snapshot, string file, StoreState state)
        : base(name)
    {
        (_disk, _snapshot, _file, _state) = (disk, snapshot, file, state);
    }

    /// <param name="first">The state before more values are written.</param>
    public static IEnumerable<Subject> Of(StoreState first)
    {
        var entries = Enumerable.Range(1, Writes).Select(i =>
            new Entry(first.AppliedIndex + (ulong)i, first.AppliedTerm, EntryKind.Normal, CommandCodec.Encode(0, SampleCommands.Write(i), Caller.Node)));
        var state = StoreMachine.Apply(first, [.. entries], []);
        var disk = new MemoryDisk();
        using var frames = new MemoryStream();
        SnapshotEncoder.WriteAsync(state, known: null, ValueReader.Local, frames, CancellationToken.None).GetAwaiter().GetResult();
        frames.Position = 0;
        var store = new SnapshotStore(disk, Snapshots, state.ClusterId, new ValueDirectory(disk, Values, Options));
        var (_, snapshot) = store.ReceiveAsync(frames, known: null, state.Mark, CancellationToken.None).GetAwaiter().GetResult();
        return
        [
            new ValuesSubject("snapshot that refers to values", disk, snapshot, snapshot.Path, state),
            .. disk.List(Values).Select(name => new ValuesSubject("large values", disk, snapshot, Path.Combine(Values, name), state)),
        ];
    }

    public override IEnumerable<Case> Cases()
    {
        var others = _disk.List(Values).Select(name => (name, _disk[Path.Combine(Values, name)].Content()));
        return [.. Shapes.Of(_file, _disk[_file].Content(), []), .. _file == _snapshot.Path ? [] : Shapes.OfWhole(_file, [], others)];
    }

    public override Verdict Judge(Case damage)
    {
        var disk = _disk.Copy();
        damage.Apply(disk);
        try
        {
            var found = SnapshotStore.Load(
                disk, _snapshot.Path, _snapshot.Term, _snapshot.Index, _state.ClusterId, new ValueDirectory(disk, Values, Options)).State;
            return Compare(Rows(found), Rows(_state));
        }
        catch (DamagedSnapshotException)
        {
            return new Verdict(_file == _snapshot.Path ? Outcome.Refused : Outcome.Wrong, "the snapshot itself is not damaged");
        }
        catch (Exception other)
        {
            return Verdict.Wrong(other.ToString());
        }
    }

    private static Verdict Compare(List<Row> found, List<Row> expected)
    {
        if (found.Count != expected.Count)
        {
            return Verdict.Wrong($"{found.Count} rows instead of {expected.Count}");
        }

        var outcome = Outcome.Exact;
        foreach (var (row, right) in found.Zip(expected))
        {
            try
            {
                if (!ValueReader.Read(row).Span.SequenceEqual(ValueReader.Read(right).Span))
                {
                    return Verdict.Wrong($"another value at revision {row.ModRevision}");
                }
            }
            catch (DamagedValueException)
            {
                outcome = Outcome.Told;
            }
        }

        return new Verdict(outcome);
    }

    private static List<Row> Rows(StoreState state)
    {
        var rows = new List<Row>();
        state.ReadRows(null, int.MaxValue, rows);
        return rows;
    }
}
