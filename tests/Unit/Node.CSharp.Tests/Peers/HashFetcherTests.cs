using Kv.Node.Engine.Integrity;
using Kv.Node.Peers;
using Kv.Node.Peers.Etcd;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class HashFetcherTests
{
    private static readonly HashAnswer Future = new(null, IsFuture: true);

    [Theory]
    [InlineData(7, 5)]
    [InlineData(5, 5)]
    [InlineData(3, 3)]
    public async Task A_member_that_lacks_a_revision_answers_for_its_newest(long asked, long answered)
    {
        const long Newest = 5;

        // Like etcd 3.5, which does not report the revision of the hash, and returns an outdated hash for the newest revision.
        Task<HashAnswer> Answer(long revision) => Task.FromResult(
            revision > Newest ? Future
            : new HashAnswer(
                new EtcdHashAnswer(new EtcdAnswerHeader(1, 0, Newest, 2), (uint)revision, -1, 0), IsFuture: false));

        Assert.Equal(
            new KeySpaceHash((uint)answered, -1, answered),
            await HashFetcher.AskAsync(Answer, asked, TimeProvider.System, default));
    }

    [Fact]
    public async Task A_member_that_is_just_applying_the_revision_is_asked_again()
    {
        var answers = new Queue<HashAnswer>([Future, Future, new(new EtcdHashAnswer(null, 9, 2, 7), IsFuture: false)]);

        Assert.Equal(
            new KeySpaceHash(9, 2, 7),
            await HashFetcher.AskAsync(_ => Task.FromResult(answers.Dequeue()), 7, TimeProvider.System, default));
    }

    [Theory]
    [InlineData(2, 7, true)]
    [InlineData(2, 6, false)]
    [InlineData(1, 7, false)]
    public void Only_hashes_of_the_same_revisions_are_compared(long compacted, long revision, bool expected) =>
        Assert.Equal(
            expected, new KeySpaceHash(9, 2, 7).IsComparable(new KeySpaceHash(8, compacted, revision)));

    [Fact]
    public async Task No_answer_is_none() => Assert.Null(
        await HashFetcher.AskAsync(
            _ => Task.FromResult(new HashAnswer(null, IsFuture: false)), 7, TimeProvider.System, default));
}
