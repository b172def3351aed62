using Kv.Node.Engine.Integrity;
using Xunit;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests which member is considered corrupt when hashes differ.</summary>
public sealed class HashVoteTests
{
    [Theory]
    [InlineData("a", 1, "")]
    [InlineData("aaa", 3, "")]
    [InlineData("aab", 3, "3")]
    [InlineData("baa", 3, "1")]
    [InlineData("ab", 2, "1,2")]
    [InlineData("ab", 3, "1,2")]
    [InlineData("abc", 3, "1,2,3")]
    [InlineData("aabc", 5, "1,2,3,4")]
    [InlineData("aaabc", 5, "4,5")]
    [InlineData("aaa", 5, "")]
    public void The_majority_of_all_members_is_right(string hashes, int members, string damaged) => Assert.Equal(
        damaged,
        string.Join(',', HashVote.Damaged(Answers(hashes), members)));

    [Theory]
    [InlineData("a", 3, false)]
    [InlineData("aa", 3, false)]
    [InlineData("ab", 2, false)]
    [InlineData("ab", 3, true)]
    [InlineData("aab", 3, false)]
    [InlineData("aabc", 5, true)]
    [InlineData("aaab", 5, false)]
    public void Without_a_majority_those_who_have_not_answered_are_waited_for(string hashes, int members, bool isOpen) =>
        Assert.Equal(isOpen, HashVote.NeedsOthers(Answers(hashes), members));

    private static (ulong Member, uint Hash)[] Answers(string hashes) => [.. hashes.Select((hash, i) => ((ulong)i + 1, (uint)hash))];
}
