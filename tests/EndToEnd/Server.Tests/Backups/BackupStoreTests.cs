// Other S3 stores, and other sources of credentials.
using Harness;
using Xunit;

namespace ServerTests.Backups;

[Trait("Tier", "interop")]
public sealed class BackupStoreTests : BackupTestBase
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_strict_store_is_written_and_pruned_with_a_web_identity_or_an_SSO_profile(bool isSso)
    {
        await using var store = new StrictStore();
        await store.StartAsync();
        var cache = Directory.CreateDirectory(Path.Combine(Folder, ".aws/sso/cache")).FullName;
        await File.WriteAllTextAsync(Path.Combine(Folder, "token"), "identity");
        await File.WriteAllTextAsync(Path.Combine(Folder, ".aws/config"), $"""
            [profile work]
            region = {StrictStore.Region}
            sso_session = test
            sso_account_id = 000000000000
            sso_role_name = backup
            [sso-session test]
            sso_region = us-east-1
            sso_start_url = {store.Url}
            """);

        // The name is the SHA-1 hash of the session's.
        await File.WriteAllTextAsync(
            Path.Combine(cache, "a94a8fe5ccb19ba61c4c0873d391e987982fbbd3.json"),
            $$"""{"startUrl":"{{store.Url}}","region":"us-east-1","accessToken":"token","expiresAt":"{{Text(DateTimeOffset.UtcNow.AddDays(1))}}"}""");
        string[] identity = isSso
            ? ["AWS_PROFILE=work"]
            : [$"AWS_WEB_IDENTITY_TOKEN_FILE={Folder}/token", "AWS_ROLE_ARN=arn:aws:iam::000000000000:role/backup", $"AWS_REGION={StrictStore.Region}"];
        using var cluster = TestCluster.Plan(
            1, "--backup-to", $"s3://bucket/kv?endpoint={store.Url}", "--backup-snapshot-interval=0s", "--backup-keep-log=0s", "--backup-keep-snapshots=0s",
            "--backup-keep-daily=0s");
        var node = cluster.Nodes[0];
        node.Launcher = [.. ObjectStore.Isolated(Folder, store.Url), .. identity];

        await node.Start().WhenLoggedAsync("uploaded to");
        var first = store.Names.First(name => name.StartsWith("kv/snapshots/", StringComparison.Ordinal));
        await node.Process!.WhenReadyAsync();
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "k", "v");

        await Eventually.Holds(() => !store.Names.Contains(first), "the first snapshot is pruned");
        Assert.NotNull((string?)(await StatusAsync(node))!["checked"]);
        using var http = new HttpClient();
        Assert.True((await Scrape.OfAsync(http, node.ClientUrl))["kv_backup_checked_timestamp_seconds"] > 0);
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task Repeated_internal_errors_are_reported_and_mark_no_object_as_damaged()
    {
        await using var store = new StrictStore();
        await store.StartAsync();
        var address = $"s3://bucket/kv?endpoint={store.Url}&region={StrictStore.Region}";
        using var cluster = TestCluster.Plan(1, "--backup-to", address, "--backup-check-interval=1s");
        var node = cluster.Nodes[0];
        node.Launcher =
            [.. ObjectStore.Isolated(Folder, store.Url), "AWS_ACCESS_KEY_ID=issued", "AWS_SECRET_ACCESS_KEY=s"];
        await node.Start().WhenReadyAsync();
        await node.Process!.WhenLoggedAsync("snapshot of revision");
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "k", "v");
        await WhenUploadedAsync(node);

        foreach (var name in store.Names.Where(name => name.StartsWith("kv/log/", StringComparison.Ordinal)))
        {
            store.Failing[name] = true;
        }

        await node.Process.WhenLoggedAsync("InternalError");
        Assert.DoesNotContain(store.Names, name => name.EndsWith("damaged", StringComparison.Ordinal));
        Assert.Equal(0, (int?)(await StatusAsync(node))!["damaged"] ?? 0);
    }

    [Fact]
    public async Task A_backup_recovers_from_an_archive_rule_and_a_restore_from_cut_downloads()
    {
        await using var store = new StrictStore();
        await store.StartAsync();
        var address = $"s3://bucket/kv?endpoint={store.Url}&region={StrictStore.Region}";
        string[] launcher = [.. ObjectStore.Isolated(Folder, store.Url), "AWS_ACCESS_KEY_ID=issued", "AWS_SECRET_ACCESS_KEY=s"];
        using var cluster = TestCluster.Plan(1, "--backup-to", address, "--backup-check-interval=1s", "--backup-snapshot-interval=2s");
        var node = cluster.Nodes[0];
        node.Launcher = launcher;
        await node.Start().WhenReadyAsync();
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "k", "v");
        await node.Process!.WhenLoggedAsync("snapshot of revision 2 uploaded");
        node.Kill();

        store.Names.ToList().ForEach(name => store.Archived[name] = true);
        Assert.Contains("InvalidObjectState", (await ReadAsync()).Error, StringComparison.Ordinal);
        await node.Start().WhenLoggedAsync("snapshot of revision 2 uploaded");
        await node.Process!.WhenReadyAsync();
        await WhenUploadedAsync(node);
        Assert.True((int)(await StatusAsync(node))!["damaged"]! > 0);
        node.Kill();
        store.Names.ToList().ForEach(name => store.Cut[name] = true);

        Assert.StartsWith("kvnode: read revision 2 of ", (await ReadAsync()).Error, StringComparison.Ordinal);

        Task<CommandResult> ReadAsync() => Command.TryAsync(launcher[0], [.. launcher[1..], Tools.KvNode, "backup", "keys", address]);
    }
}
