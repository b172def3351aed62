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
}
