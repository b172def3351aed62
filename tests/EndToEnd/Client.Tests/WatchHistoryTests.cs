using System.Text;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Watches;

namespace Kv.Client.Tests;

/// <summary>Histories are text: "a1" puts the value 1 into the key a, "a-" deletes that key, and "." changes
/// a key that is not watched. Each word is one revision, and "+" joins the changes of a
/// transaction.</summary>
public sealed class WatchHistoryTests
{
    [Theory]
    [InlineData(1, 100, true)]
    [InlineData(1, 90_000_000, true)]
    [InlineData(1, 99, false)]
    [InlineData(1, 1_000_000_020, false)]
    [InlineData(2, 100, false)]
    [InlineData(2, 101, false)]
    public void A_header_fits_only_with_the_same_cluster_and_a_plausible_revision(
        ulong cluster, long revision, bool fits)
    {
        var history = new WatchHistory();
        Assert.True(history.Fits(cluster, revision));
        history.NoteHeader(1, 100);
        history.NoteHeader(1, 50);
        history.NoteHeader(2, 200);
        Assert.Equal(fits, history.Fits(cluster, revision));
    }

    [Theory]
    [InlineData("an undone put", "a1", "a2", "a1 . .")]
    [InlineData("another value at the same revision", "a1", "a2", "a1 a3")]
    [InlineData("the same value at another revision", "a1", ". a2", "a1 a2 .")]
    [InlineData("an undone deletion", "a1 b1", "a-", "a1 b1 .")]
    [InlineData("the deletion of a key that never existed", "a1", "a2 b1 b-", "a1 . . .")]
    [InlineData("a put at a revision that the watch has passed", "a1 b1", ". .", "a1 b1 a2 .")]
    public async Task Every_watch_detects(string what, string before, string watched, string restored)
    {
        Assert.False(await MatchesAsync(before, watched, restored, hasRead: false), what);
        Assert.False(await MatchesAsync(before, watched, restored, hasRead: true), what);
    }

    [Theory]
    [InlineData("a put that was undone after the read", "a1 a2", "a1 .")]
    [InlineData("a key that has returned", "a1 b1 a-", "a1 b1 .")]
    [InlineData("a deletion at a revision that the watch has passed", "a1 b1 .", "a1 b1 a-")]
    [InlineData("a put at a revision before the read", "a1 b1 . .", "a1 b1 a2 .")]
    public async Task A_watch_that_began_with_a_read_detects(string what, string before, string restored) =>
        Assert.False(await MatchesAsync(before, "", restored, hasRead: true), what);

    [Fact]
    public async Task An_unbroken_history_always_matches()
    {
        var random = new Random(TestSeed.Value);
        for (var run = 0; run < 2000; run++)
        {
            var (before, watched, later) = (Words(), Words(), Words());
            var all = $"{before} {watched} {later}";
            Assert.True(await MatchesAsync(before, watched, all, hasRead: run % 2 == 0), all);
        }

        string Words() => string.Join(' ', Enumerable.Range(0, random.Next(6)).Select(
            _ => random.GetItems([".", "a1", "a2", "a-", "b1", "b-", "a1+b2", "a-+b-", "c1+c-"], 1)[0]));
    }

    [Fact]
    public async Task A_watch_of_a_future_revision_matches()
    {
        var history = new WatchHistory();
        history.NoteHeader(1, 1);
        history.NoteStart(50);
        Assert.True(await history.MatchesAsync(new Store("a1"), 50));
    }

    [Fact]
    public void Replaced_clusters_are_listed_once_for_each_cluster_and_never_forgotten()
    {
        var history = new WatchHistory();
        history.Begin(2, 10, 0, null);
        Assert.True(history.NeedsReplacedClusters);
        history.NoteReplacedClusters([1]);
        history.Begin(2, 20, 0, null);
        Assert.False(history.NeedsReplacedClusters);
        history.Begin(3, 5, 0, null);
        Assert.True(history.NeedsReplacedClusters);
        history.NoteReplacedClusters([]);
        Assert.Equal((true, false), (history.IsReplaced(1), history.IsReplaced(3)));
    }

    private static Task<bool> MatchesAsync(string before, string watched, string now, bool hasRead)
    {
        var (start, seen) = (new Store(before), new Store($"{before} {watched}"));
        var history = new WatchHistory();
        if (hasRead)
        {
            var keys = start.At(start.Revision);
            history.Begin(1, start.Revision, keys.Length, keys.MaxBy(key => key.ModRevision));
        }

        history.NoteStart(start.Revision + 1);
        seen.Changes.Skip(start.Changes.Count).ToList().ForEach(history.NoteChange);
        history.NoteHeader(1, seen.Revision);
        return history.MatchesAsync(new Store(now), seen.Revision + 1);
    }

    private sealed class Store : IPastKeys
    {
        public Store(string text)
        {
            foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                Revision++;
                foreach (var change in word.Split('+').Where(change => change != "."))
                {
                    var bytes = Encoding.ASCII.GetBytes(change);
                    var version = Find(bytes[..1], Revision)?.Version ?? 0;
                    if (change[1] != '-' || version > 0)
                    {
                        version = change[1] == '-' ? 0 : version + 1;
                        Changes.Add(
                            new()
                            {
                                Key = bytes[..1],
                                Value = bytes[1..],
                                ModRevision = Revision,
                                Version = version,
                            });
                    }
                }
            }
        }

        public long Revision { get; }

        public List<KeyValue> Changes { get; } = [];

        public KeyValue[] At(long revision) => revision > Revision
            ? throw new ArgumentOutOfRangeException(nameof(revision))
            : [.. Changes.Where(key => key.ModRevision <= revision).GroupBy(key => key.Key.Single())
                .Select(versions => versions.Last()).Where(key => key.Version != 0)];

        public Task<long> CountAsync(long revision) => Task.FromResult(At(revision).LongLength);

        public Task<bool> HasPutAfterAsync(long after, long revision) =>
            Task.FromResult(At(revision).Any(key => key.ModRevision > after));

        public Task<KeyValue?> GetAsync(byte[] key, long revision) =>
            Task.FromResult(Find(key, revision));

        private KeyValue? Find(byte[] key, long revision) =>
            At(revision).FirstOrDefault(one => one.Key.SequenceEqual(key));
    }
}
