// Compares kvnode with etcd 3.5: both must return the same response to every request.
using System.Security.Cryptography;
using Xunit;

namespace Differential;

/// <summary>Uses a fixed seed, which once found differences, and a new one in each run.</summary>
public sealed class DifferentialTests
{
    private const int Requests = 3000;
    private static readonly TimeSpan ShrinkLimit = TimeSpan.FromSeconds(90);

    [Fact]
    [Trait("Tier", "ci")]
    public Task The_fixed_seed_is_answered_alike() => AnswersAreEqual(1);

    [Fact]
    public Task A_fresh_seed_is_answered_alike() =>
        AnswersAreEqual((ulong)RandomNumberGenerator.GetInt32(int.MaxValue));

    [Fact]
    public Task Several_users_are_answered_alike() =>
        AnswersAreEqual((ulong)RandomNumberGenerator.GetInt32(int.MaxValue), hasUsers: true);

    private static async Task AnswersAreEqual(ulong seed, bool hasUsers = false)
    {
        var found = await Differences.FindAsync(seed, Requests, ShrinkLimit, hasUsers);
        Assert.True(found.Report is null, found.Report);
        Assert.Equal(Requests, found.Kinds.Values.Sum());
    }
}
