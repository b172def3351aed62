using System.Text;
using Kv.Core.Mvcc;
using Kv.Node.Api.Watch;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>Compares the watcher index with a linear search.</summary>
public sealed class WatcherIndexTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void It_finds_what_a_search_finds(int seed)
    {
        var random = new Random(seed);
        var index = new WatcherIndex();
        var model = new List<Watcher>();
        var found = new List<Watcher>();
        for (var step = 0; step < 3000; step++)
        {
            if (model.Count == 0 || random.Next(5) > 1)
            {
                var watcher = NewWatcher(random, step);
                model.Add(watcher);
                index.Add(watcher);
            }
            else
            {
                var victim = random.Next(model.Count);
                index.Remove(model[victim]);
                model.RemoveAt(victim);
            }

            var change = new Row(Key(random), default, 1, 2, 0, 2, 0, isTombstone: random.Next(2) == 0);
            found.Clear();
            index.Find(change, found);
            Assert.Equal(Expected(model, change), found.Select(watcher => watcher.Id).Order());
            Assert.Equal(model.Count, index.Count);
        }

        found.Clear();
        index.AddAllTo(found);
        Assert.Equal(model.Select(watcher => watcher.Id).Order(), found.Select(watcher => watcher.Id).Order());
    }

    private static IEnumerable<long> Expected(List<Watcher> model, Row change) => model
        .Where(watcher => Contains(watcher.Range, change.Key.Span)
            && watcher.Next <= change.ModRevision
            && watcher.Flags != (change.IsTombstone ? WatcherFlags.NoDelete : WatcherFlags.NoPut))
        .Select(watcher => watcher.Id).Order();

    private static bool Contains(WatchRange range, ReadOnlySpan<byte> key)
    {
        var order = key.SequenceCompareTo(range.Start.Span);
        return range.IsSingle
            ? order == 0
            : order >= 0 && (range.IsOpen || key.SequenceCompareTo(range.End.Span) < 0);
    }

    private static Watcher NewWatcher(Random random, long id)
    {
        WatchRange range;
        do
        {
            var end = random.Next(3) switch { 0 => [], 1 => new byte[] { 0 }, _ => Key(random) };
            range = WatchRange.Of(Key(random), end);
        }
        while (range.IsEmpty);
        var flags = random.Next(4) switch { 0 => WatcherFlags.NoPut, 1 => WatcherFlags.NoDelete, _ => WatcherFlags.None };
        return new Watcher(null!, id, range, flags, next: random.Next(1, 4));
    }

    private static byte[] Key(Random random) => Encoding.ASCII.GetBytes($"{random.Next(40)}");
}
