using Harness;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Security;
using Kv.Client.Core.Text;
using Kv.PowerShell.Access;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Access;

public sealed class AccessPropertyTests
{
    private static readonly string[] Folders = ["a", "a/", "a/b", "a/c/", "a*", "a0", "b/", "true", "*"];

    [Fact]
    [Trait("Tier", "extended")]
    public async Task Random_users_and_roles_reach_another_cluster_and_are_reported_correctly()
    {
        using var first = await TestCluster.StartAsync(1, "--bcrypt-cost=4");
        using var second = await TestCluster.StartAsync(1, "--bcrypt-cost=4");
        using AccessServer source = new(first.Endpoints), target = new(second.Endpoints);
        await source.EnableAsync();
        await target.EnableAsync();
        var random = new Random(TestSeed.Value);
        for (var round = 0; round < 15; round++)
        {
            var users = await source.FillAsync(random);
            await AssertCopiesAsync(source, target);
            await AssertReportsAsync(source, users);
            await AssertEtcdRuleAgreesAsync(source, random);
        }
    }

    /// <summary>The target has the users of the previous call, or none at the first.</summary>
    internal static async Task AssertCopiesAsync(AccessServer source, AccessServer target)
    {
        var path = Path.Combine(Directory.CreateDirectory(TestPaths.NewFolder()).FullName, "access.yaml");
        source.Shell.Run("Export-KvAccess $a", path).WithoutErrors();
        var (wanted, before) = (await source.DumpAsync(), await target.DumpAsync());

        var planned = Sync("-Delete -WhatIf");
        Assert.Equal(before, await target.DumpAsync());
        Assert.Equal(planned, Sync("-Delete"));
        Assert.Equal(wanted, await target.DumpAsync());
        Assert.Empty(Sync("-Delete"));
        Assert.Empty(Sync(""));

        string[] Sync(string switches) =>
            [.. target.Shell.Run($"Sync-KvAccess $a {switches}", path).WithoutErrors()
                .Output.Select(one => $"{one}")];
    }

    internal static async Task AssertReportsAsync(AccessServer server, string[] users)
    {
        var tokens = await Task.WhenAll(users.Select(user => server.LogInAsync(user, "p")));
        foreach (var folder in Folders)
        {
            var range = KeyRange.KeyOrFolder(folder, isTyped: true);
            var entries = server.Shell.Run("Get-KvAccess $a", folder).WithoutErrors().As<KvAccessEntry>();
            foreach (var (user, token) in users.Zip(tokens))
            {
                var whole = entries.Where(entry => entry.UserName == user && !entry.IsPartial).ToList();
                Assert.Equal(
                    (user, folder, await server.TryAsync(token!, range.Start, range.End ?? [])),
                    (user, folder,
                        (whole.Exists(entry => entry.CanRead), whole.Exists(entry => entry.CanWrite))));
            }
        }
    }

    private static async Task AssertEtcdRuleAgreesAsync(AccessServer server, Random random)
    {
        var client = server.Shell.Run("Get-KvConnection").Single<KvConnection>().Client;
        var call = new KvCall(Eventually.TimeLimit, CancellationToken.None);
        var policy = (await client.ReadPolicyAsync(call)).Policy;
        for (var i = 0; i < 30; i++)
        {
            var (key, end) = AccessServer.RandomRange(random);
            var served = await new SecurityClient(client.Core, call)
                .ListAccessAsync(new() { Key = key, RangeEnd = end });
            Assert.Equal(served.Entries.Select(Show), EtcdAccess.List(policy, new(key, end)).Select(Show));
        }

        static object Show(AccessEntry one) =>
            (one.User, one.Role, one.Reads, one.Writes, one.IsPartial, KeyBytes.Show(one.Key, one.RangeEnd));
    }
}
