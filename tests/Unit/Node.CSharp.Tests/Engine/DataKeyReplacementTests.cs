using Kv.Core.Apply;
using Kv.Core.Secrets;
using Kv.Node.Storage;
using Kv.Node.Tests.Http;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class DataKeyReplacementTests
{
    [Fact]
    public async Task A_replacement_finishes_an_interrupted_one_instead_of_creating_another_key()
    {
        await using var node = await RunningNode.StartAsync();
        var (store, secrets) = (node.Engine.Store, node.Engine.Secrets);
        await node.PostAsync("/v3/secrets/store", """{"secrets":[{"key":"YQ=="},{"key":"Yg=="}]}""");
        var key = new byte[Cipher.KeyBytes];
        secrets.Ring.Add([key]);
        await store.ProposeOwnAsync(Command.NewSecret(SecretChange.NewUseKey(Cipher.IdOf(key))), default);
        Assert.Contains("has not finished", Assert.Single(node.Engine.Context.Warnings.Current));

        var continued = await secrets.ReplaceDataKeyAsync(default);
        var next = await secrets.ReplaceDataKeyAsync(default);

        Assert.Equal(new(Cipher.IdOf(key), Versions: 2, IsContinued: true), continued);
        Assert.Equal((false, 3), (next.IsContinued, secrets.Ring.Keys.Count));
        Assert.Empty(node.Engine.Context.Warnings.Current);
    }

    [Fact]
    public async Task A_replacement_waits_for_a_snapshot_that_holds_the_earlier_versions()
    {
        using ManualResetEventSlim begun = new(), mayWrite = new(initialState: true);
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { SnapshotCount = 5 }, disk: new ObservedDisk(HoldSnapshot));
        var (store, secrets) = (node.Engine.Store, node.Engine.Secrets);
        await node.PostAsync("/v3/secrets/store", """{"secrets":[{"key":"YQ=="},{"key":"Yg=="}]}""");
        mayWrite.Reset();
        await WriteUntilAsync(() => begun.IsSet);

        var earlierKey = store.State.Secrets.DataKey;
        var replacing = secrets.ReplaceDataKeyAsync(default);
        await WriteUntilAsync(() => store.State.Secrets.DataKey != earlierKey);
        // The encryption is one log entry, which these later entries would follow.
        var start = store.State.AppliedIndex;
        await WriteUntilAsync(() => store.State.AppliedIndex > start + 20);
        var outdated = store.State.Secrets.OutdatedCount;
        mayWrite.Set();

        Assert.Equal((2, 2), (outdated, (await replacing).Versions));

        void HoldSnapshot(string path)
        {
            if (path.Contains(".snap", StringComparison.Ordinal) && !mayWrite.IsSet)
            {
                begun.Set();
                mayWrite.Wait(RunningNode.TimeLimit);
            }
        }

        async Task WriteUntilAsync(Func<bool> isDone)
        {
            using var limit = new CancellationTokenSource(RunningNode.TimeLimit);
            while (!isDone())
            {
                limit.Token.ThrowIfCancellationRequested();
                await node.PostAsync("/v3/kv/put", """{"key":"Yw==","value":"Yw=="}""");
            }
        }
    }
}
