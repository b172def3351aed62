using System.Text.RegularExpressions;

namespace Kv.Client.Tests;

/// <summary>Runs the recipe of docs/secrets.md against a Vault server.</summary>
[Trait("Tier", "releases")]
[Trait("Needs", "linux")]
public sealed class VaultMoveTests
{
    [Fact]
    public async Task The_recipe_moves_a_folder_with_its_subfolders()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var address = $"127.0.0.1:{Ports.FreeOne()}";
        Dictionary<string, string> environment = new()
        {
            ["VAULT_ADDR"] = $"http://{address}",
            ["VAULT_TOKEN"] = "test",
            ["PATH"] = $"{Path.GetDirectoryName(Tools.Vault)}:{Environment.GetEnvironmentVariable("PATH")}",
        };
        var arguments =
            $"server -dev -dev-no-store-token -dev-root-token-id=test -dev-listen-address={address}";
        using var vault = ServerProcess.Start(Tools.Vault, arguments.Split(' '));
        await vault.WhenLoggedAsync("Root Token");
        await Eventually.Holds(
            () => TryVaultAsync("put", "secret/shop/db", "user=shop", "password=pä\"ss\nword"),
            "Vault serves");
        Assert.True(await TryVaultAsync("put", "secret/shop/mail/smtp", "pin=007"));
        Assert.True(await TryVaultAsync("put", "secret/shop/deleted", "pin=1"));
        Assert.True(await TryVaultAsync("delete", "secret/shop/deleted"));
        var page = await File.ReadAllTextAsync(Path.Combine(DocsPage.Repository, "docs/secrets.md"));
        var recipe = Regex.Match(page, @"(?s)<!-- vault -->\s*```powershell\n(.*?)```").Groups[1].Value;
        var script = $"$null = Connect-KvCluster {cluster.Endpoints}\n{recipe}";

        var result = await Command.TryAsync("dotnet", environment, Pwsh.Arguments(script));

        Assert.True(result.ExitCode == 0, result.Error);
        using var log = new TestLog();
        await using var kv = log.Connect(TestClients.Settings($"Endpoints={cluster.Endpoints}"));
        List<string> moved = [];
        foreach (var secret in await kv.ListSecretsAsync("prod/"))
        {
            moved.Add($"{secret.Key}={(await kv.GetSecretAsync(secret.Key))!.Value}");
        }

        Assert.Equal(
            ["prod/shop/db/password=pä\"ss\nword", "prod/shop/db/user=shop", "prod/shop/mail/smtp/pin=007"],
            moved);

        async Task<bool> TryVaultAsync(params string[] words) =>
            (await Command.TryAsync(Tools.Vault, environment, ["kv", .. words])).ExitCode == 0;
    }
}
