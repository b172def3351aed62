using Kv.Core.Apply;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;

namespace Damage;

/// <summary>The bytes of a snapshot sent by a leader.</summary>
internal sealed class ReceivedSubject(StoreState state) : Subject("snapshot from a peer")
{
    private const string Directory = "/data/received";

    private readonly byte[] _frames = Encode(state);
    private readonly ulong _hash = ValueReader.Hash(state);

    public override IEnumerable<Case> Cases() => Shapes.Of("/stream", _frames, []);

    public override Verdict Judge(Case damage)
    {
        var disk = new MemoryDisk();
        var bytes = damage.Content!();
        using var stream = new MemoryStream(bytes);
        try
        {
            var (received, _) = new SnapshotStore(disk, Directory, state.ClusterId)
                .ReceiveAsync(stream, known: null, state.Mark, CancellationToken.None).GetAwaiter().GetResult();
            return ValueReader.Hash(received) == _hash && received.AppliedIndex == state.AppliedIndex
                ? new Verdict(Outcome.Exact)
                : Verdict.Wrong("a different state was received");
        }
        catch (Exception refusal) when (refusal is InvalidDataException or EndOfStreamException)
        {
            return disk.Paths.Length == 0 ? new Verdict(Outcome.Refused) : Verdict.Wrong("the snapshot was refused, but a file remains");
        }
        catch (Exception other)
        {
            return Verdict.Wrong(other.ToString());
        }
    }

    private static byte[] Encode(StoreState state)
    {
        using var frames = new MemoryStream();
        SnapshotEncoder.WriteAsync(state, known: null, ValueReader.Local, frames, CancellationToken.None).GetAwaiter().GetResult();
        return frames.ToArray();
    }
}
