using NSubstitute;

namespace Kv.Client.Tests;

/// <summary>Work that runs under a lock.</summary>
[Collection(SharedServer.Name)]
public sealed class UseLockTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task The_work_holds_the_lock_until_it_returns_or_fails()
    {
        var state = await _kv.UseLockAsync(
            "used", (_, stop) => _kv.GetLockAsync("used", stop), new() { MaxHolders = 2 });
        Assert.Equal((1, 2), (state.Holders.Count, state.MaxHolders));
        await Assert.ThrowsAsync<IOException>(
            () => _kv.UseLockAsync("used", (_, _) => throw new IOException("no printer")));
        Assert.Empty((await _kv.GetLockAsync("used")).Holders);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task A_loss_throws_whether_the_work_waits_for_its_token_or_returns_at_once(bool waits) =>
        Assert.ThrowsAsync<KvLockLostException>(() => _kv.UseLockAsync("taken", async (held, stop) =>
        {
            await _kv.DeleteAsync(held.Key, CancellationToken.None);
            if (waits)
            {
                await Task.Delay(Timeout.Infinite, stop);
            }
        }).WaitAsync(Eventually.TimeLimit));

    [Fact]
    public async Task A_cancellation_by_the_caller_is_not_a_loss()
    {
        using var caller = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _kv.UseLockAsync(
            "canceled",
            (_, stop) => Task.WhenAll(caller.CancelAsync(), Task.Delay(Timeout.Infinite, stop)),
            cancellationToken: caller.Token));
        Assert.Empty((await _kv.GetLockAsync("canceled")).Holders);
    }

    [Fact]
    public async Task A_substitute_needs_only_LockAsync()
    {
        using var loss = new CancellationTokenSource();
        var kv = Substitute.For<IKvClient>();
        kv.LockAsync("deploy").Returns(_ => KvFakes.Lock("deploy", 7, loss.Token));
        Assert.Equal(7, await kv.UseLockAsync("deploy", (held, _) => Task.FromResult(held.FencingToken)));
        await Assert.ThrowsAsync<KvLockLostException>(
            () => kv.UseLockAsync("deploy", (_, _) => loss.CancelAsync()));
    }
}
