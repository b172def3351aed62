// Common helpers for tests of snapshots: they create states of a given size, and a log with the required entries.
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Tests.Storage.Log;

namespace Kv.Node.Tests.Storage.Snapshots;

internal static class SnapshotFixture
{
    public const string SnapDirectory = "/data/snap";

    public const ulong ClusterId = 0xC1;

    /// <summary>Creates a state with this number of puts in term 1, with values of this size that are random or zero.</summary>
    public static StoreState State(int puts, int valueBytes = 40, ulong clusterId = ClusterId, bool isRandom = true)
    {
        var state = StoreState.Create(clusterId, [new Member(1, "one", ["http://one:1"], [], false)]);
        return puts == 0 ? state : StoreMachine.Apply(state, Puts(puts, valueBytes, isRandom), []);
    }

    public static Entry[] Puts(int count, int valueBytes = 40, bool isRandom = true)
    {
        var entries = new Entry[count];
        for (var i = 0; i < count; i++)
        {
            var value = new byte[valueBytes];
            if (isRandom)
            {
                new Random(i).NextBytes(value);
            }

            var put = Command.NewPut(new PutRequest(Encoding.ASCII.GetBytes($"key/{i:d6}"), value, 0));
            entries[i] = new Entry((ulong)i + 1, 1, EntryKind.Normal, CommandCodec.Encode(0, put));
        }

        return entries;
    }

    public static SnapshotStore Store(IDisk disk) => new(disk, SnapDirectory, ClusterId);

    public static string PathOf(ulong index, ulong term = 1) => $"{SnapDirectory}/{term:x16}-{index:x16}.snapshot";

    /// <summary>Creates a log with these entries, released up to the given index if it is not 0.</summary>
    public static RecoveredLog RecoverLog(FaultDisk disk, Entry[] entries, ulong released = 0)
    {
        using (var log = WalFixture.Create(disk))
        {
            log.Append(WalFixture.Batch(entries));
            if (released > 0)
            {
                log.AppendSnapshotMark(WalFixture.Mark(released));
                log.Release(released);
            }

            log.Flush(sync: true);
        }

        return WalFixture.Recover(disk);
    }
}
