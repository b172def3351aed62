// Flips, removes and adds every byte of a snapshot. The damage must be detected, and its position reported.
using Kv.Core.Apply;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Storage.Snapshots;

public sealed class SnapshotDamageTests
{
    private readonly FaultDisk _disk = new();
    private readonly RecoveredLog _log;
    private readonly string _path;
    private readonly int _length;

    public SnapshotDamageTests()
    {
        _log = RecoverLog(_disk, Puts(30));
        _path = Store(_disk).Save(State(30)).Path;
        _length = _disk.Content(_path).Length;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(7)]
    public void AMisreadHidesNoValueFile(int wrongRead)
    {
        var disk = new FaultDisk();
        using var file = disk.OpenRead(SaveWithValueFiles(disk));
        var reads = 0;
        disk.OnRead = bytes => bytes[..(reads++ == wrongRead ? bytes.Length : 0)].Clear();

        Assert.Superset(new HashSet<long> { 1, 2 }, SnapshotFile.ReadValueFiles(file).ToHashSet());
    }

    /// <summary>A start creates an object for each of these files, and a large snapshot could name millions.</summary>
    [Fact]
    public void OtherBytesAreNotTakenForValueFiles()
    {
        var disk = new FaultDisk();
        var path = SaveWithValueFiles(disk);
        for (var at = 0; at < disk.Content(path).Length; at++)
        {
            var (cut, flipped) = (disk.Copy(), disk.Copy());
            cut.Resize(path, at);
            flipped.Flip(path, at, 0x10);
            Assert.Empty(SnapshotFile.ReadValueFiles(cut.OpenRead(path)));
            Assert.InRange(SnapshotFile.ReadValueFiles(flipped.OpenRead(path)).Length, 0, 2);
        }
    }

    [Fact]
    public void ADamagedSnapshotKeepsNoValueFile()
    {
        Store(_disk).Save(State(10));
        _disk.Flip(SaveWithValueFiles(_disk), SnapshotFormat.PreambleBytes, 0x01);
        var values = new ValueDirectory(_disk, "/values");
        Assert.Equal(2, _disk.List("/values").Count);

        Assert.Single(new SnapshotStore(_disk, SnapDirectory, ClusterId, values).LoadNewest(_log).Damaged);
        values.DeleteUnused(() => State(10));

        Assert.Empty(_disk.List("/values"));
    }

    [Theory]
    [InlineData(0x01)]
    [InlineData(0x80)]
    public void EveryFlippedByteOfTheOnlySnapshotStopsTheStart(byte mask)
    {
        for (var at = 0; at < _length; at++)
        {
            var copy = _disk.Copy();
            copy.Flip(_path, at, mask);
            var damage = Assert.Throws<DamagedSnapshotException>(() => Store(copy).LoadNewest(_log));
            Assert.Equal(_path, damage.File);
            Assert.InRange(damage.Offset, 0, at);
        }
    }

    [Fact]
    public void OffsetIsThatOfTheFrame()
    {
        var copy = _disk.Copy();
        copy.Flip(_path, _length - 1, 0x01);
        var damage = Assert.Throws<DamagedSnapshotException>(() => Store(copy).LoadNewest(_log));
        Assert.Equal(_length - SnapshotFormat.FrameHeadBytes - 24, damage.Offset);
    }

    [Fact]
    public void EveryShorterFileStopsTheStart()
    {
        for (var length = 0; length < _length; length += 7)
        {
            var copy = _disk.Copy();
            copy.Resize(_path, length);
            Assert.Throws<DamagedSnapshotException>(() => Store(copy).LoadNewest(_log));
        }
    }

    [Fact]
    public void LongerFileStopsTheStart()
    {
        _disk.Resize(_path, _length + 1);
        var damage = Assert.Throws<DamagedSnapshotException>(() => Store(_disk).LoadNewest(_log));
        Assert.Equal(_length, damage.Offset);
    }

    [Fact]
    public void LengthBeyondTheLimitIsNotAllocated()
    {
        // The length field of the first frame claims almost 2 GiB.
        var headEnd = SnapshotFormat.PreambleBytes;
        _disk.Flip(_path, headEnd + 7, 0x7F);
        var damage = Assert.Throws<DamagedSnapshotException>(() => Store(_disk).LoadNewest(_log));
        Assert.Contains("length", damage.Reason, StringComparison.Ordinal);
    }

    /// <summary>Saves a snapshot that refers to the files 1 and 2, and returns its path.</summary>
    private static string SaveWithValueFiles(FaultDisk disk)
    {
        var values = new ValueDirectory(disk, "/values", new ValueOptions { LargeBytes = 1, FileBytes = 600 });
        var (state, writer) = (State(30), values.NewWriter());
        state = StoreMachine.MoveValues(state, [.. state.RowsAfter(null).Select(row => row.MovedTo(writer.TryAdd(ValueReader.Read(row).Span)))]);
        writer.Flush();
        return new SnapshotStore(disk, SnapDirectory, ClusterId, values).Save(state).Path;
    }
}
