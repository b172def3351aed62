using Kv.Client.Core.Locks;
using NSubstitute;

namespace Kv.Client.Tests;

/// <summary>Code that implements or substitutes <see cref="IKvClient"/>.</summary>
public sealed class InterfaceTests
{
    [Fact]
    public async Task A_substitute_can_return_the_results_of_lock_calls()
    {
        var kv = Substitute.For<IKvClient>();
        kv.GetLockAsync("deploy").Returns(KvFakes.LockState("deploy", maxHolders: 2, "a", "b", "c"));
        kv.ResumeLockAsync("deploy", "a", TimeSpan.MaxValue).Returns(KvFakes.OwnedLock("deploy", 7));
        Assert.Equal("c", Assert.Single((await kv.GetLockAsync("deploy")).Waiters).Owner);
        Assert.Equal(7, (await kv.ResumeLockAsync("deploy", "a", TimeSpan.MaxValue)).FencingToken);
    }
}
