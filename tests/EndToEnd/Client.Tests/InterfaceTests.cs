using NSubstitute;

namespace Kv.Client.Tests;

/// <summary>Code that implements or substitutes <see cref="IKvClient"/>.</summary>
public sealed class InterfaceTests
{
    /// <summary>An implementation for release 0.5.0 has only these members.</summary>
    [Fact]
    public void No_member_is_added_without_a_default_implementation() => Assert.Equal(
        "Campaign Delete Get GetAll GetLeader GrantLease List Lock OpenView Ping Put Put Put Transaction "
        + "TryCreate TryCreate TryLock TryUpdate Watch WatchKey WatchLeader",
        string.Join(' ', typeof(IKvClient).GetMethods().Where(method => method.IsAbstract)
            .Select(method => method.Name.Replace("Async", "")).Order(StringComparer.Ordinal)));

    [Fact]
    public async Task A_substitute_can_return_the_results_of_members_with_a_default()
    {
        var kv = Substitute.For<IKvClient>();
        kv.GetLockAsync("deploy").Returns(KvFakes.LockState("deploy", maxHolders: 2, "a", "b", "c"));
        kv.ResumeLockAsync("deploy", "a", TimeSpan.MaxValue).Returns(KvFakes.OwnedLock("deploy", 7));
        Assert.Equal("c", Assert.Single((await kv.GetLockAsync("deploy")).Waiters).Owner);
        Assert.Equal(7, (await kv.ResumeLockAsync("deploy", "a", TimeSpan.MaxValue)).FencingToken);
    }
}
