// Tests that many piped keys are written in few transactions.

using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

[Collection(NodeFixture.Name)]
public sealed class BatchTests(NodeFixture cluster)
{
    [Fact]
    public void Ten_thousand_objects_take_a_hundred_revisions()
    {
        using var shell = cluster.Connect();
        shell.Run("Remove-KvKey batch/ -Prefix -Force").WithoutErrors();
        shell.Run("1..10000 | ForEach-Object { [pscustomobject]@{ Key = \"batch/$_\"; Value = $_ } } | Set-KvKey -Batch 100").WithoutErrors();
        var keys = shell.Run("Get-KvKey batch/ -Prefix").WithoutErrors().As<KvKey>();
        Assert.Equal(10_000, keys.Count);
        Assert.All(keys, static k => Assert.Equal(k.Key, "batch/" + k.Value));
        Assert.Equal(100, keys.Select(static k => k.ModRevision).Distinct().Count());
    }

    [Fact]
    public void A_key_that_comes_twice_has_its_last_value()
    {
        using var shell = cluster.Connect();
        shell.Run("1..3 | ForEach-Object { [pscustomobject]@{ Key = 'batch2/a'; Value = $_ } } | Set-KvKey -Batch 100").WithoutErrors();
        Assert.Equal("3", shell.Run("(Get-KvKey batch2/a).Value").Single<string>());
    }

    [Fact]
    public void Nothing_is_written_with_WhatIf()
    {
        using var shell = cluster.Connect();
        shell.Run("'a', 'b' | ForEach-Object { [pscustomobject]@{ Key = \"batch3/$_\"; Value = 1 } } | Set-KvKey -WhatIf").WithoutErrors();
        Assert.False(shell.Run("Test-KvKey batch3/ -Prefix").Single<bool>());
        Assert.Equal(KvErrorId.RequestRefused, shell.Run("Set-KvKey batch3/a 1 -Batch 10 -PassThru").ErrorId);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-Batch 10")]
    [InlineData("-Batch 1")]
    [InlineData("-PassThru")]
    public void What_fails_is_told_by_key_and_takes_no_other_along(string parameters)
    {
        using var shell = cluster.Connect();
        var rows = "1..20 | ForEach-Object { [pscustomobject]@{ Key = \"batch4/$_\"; Value = if ($_ -eq 7) { 'x' * 3MB } else { $_ } } } | Set-KvKey " + parameters;
        shell.Run("Remove-KvKey batch4/ -Prefix -Force").WithoutErrors();
        var refused = shell.Run(rows);
        Assert.Equal(KvErrorId.RequestTooLarge, refused.ErrorId);
        Assert.Equal("batch4/7", refused.Errors.Single().TargetObject);
        Assert.Equal(19, shell.Run("Get-KvKey batch4/ -Prefix -CountOnly").Single<long>());

        // With -ErrorAction Stop, nothing is written after the first failure.
        shell.Run("Remove-KvKey batch4/ -Prefix -Force").WithoutErrors();
        Assert.Equal(KvErrorId.RequestTooLarge, shell.Run(rows + " -ErrorAction Stop").ErrorId);
        Assert.Equal(6, shell.Run("Get-KvKey batch4/ -Prefix -CountOnly").Single<long>());
    }

    [Fact]
    public void What_came_in_before_a_pipeline_failed_is_written()
    {
        using var shell = cluster.Connect();
        shell.Run("Remove-KvKey batch5/ -Prefix -Force").WithoutErrors();
        Assert.NotNull(shell.Run("1..9 | ForEach-Object { if ($_ -eq 6) { throw 'no more' }; [pscustomobject]@{ Key = \"batch5/$_\"; Value = 1 } } | Set-KvKey").ErrorId);
        Assert.Equal(5, shell.Run("Get-KvKey batch5/ -Prefix -CountOnly").Single<long>());
    }

    [Fact]
    public void What_came_in_before_the_connection_was_closed_is_written()
    {
        using var shell = cluster.Connect();
        shell.Run("Remove-KvKey batch8/ -Prefix -Force").WithoutErrors();
        var closed = shell.Run("1..9 | ForEach-Object { [pscustomobject]@{ Key = \"batch8/$_\"; Value = 1 }; if ($_ -eq 5) { Disconnect-KvCluster } } | Set-KvKey");
        Assert.Contains("the connection was closed", Assert.Single(closed.Errors).ToString(), StringComparison.Ordinal);
        using var other = cluster.Connect();
        Assert.Equal(5, other.Run("Get-KvKey batch8/ -Prefix -CountOnly").Single<long>());
    }

    [Fact]
    public void A_key_does_not_wait_for_the_next()
    {
        using var shell = cluster.Connect();
        using var other = cluster.Connect();
        shell.Run("Remove-KvKey batch6/ -Prefix -Force").WithoutErrors();
        var wait = () => other.Run("Wait-KvKey batch6/a -TimeoutSec 60").WithoutErrors();
        shell.Run("& { [pscustomobject]@{ Key = 'batch6/a'; Value = 1 }; $null = $a.Invoke() } | Set-KvKey", wait).WithoutErrors();
    }

    [Fact]
    public async Task A_pipeline_within_another_writes_after_it()
    {
        var (underWay, together) = (0, 0);
        await using var gateway = new FakeGateway(request =>
        {
            if (request.Path == "/v3/kv/put")
            {
                together = Math.Max(together, Interlocked.Increment(ref underWay));
                Thread.Sleep(200);
                Interlocked.Decrement(ref underWay);
            }

            return FakeGateway.Healthy(request);
        });
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        shell.Run("& { [pscustomobject]@{ Key = 'a'; Value = 1 }; [pscustomobject]@{ Key = 'a'; Value = 2 } | Set-KvKey } | Set-KvKey").WithoutErrors();
        Assert.Equal(1, together);
    }

    [Fact]
    public void Keys_whose_lease_is_gone_are_written_without_it()
    {
        using var shell = cluster.Connect();
        var written = shell.Run("1..20 | ForEach-Object { [pscustomobject]@{ Key = \"batch7/$_\"; Value = 1; LeaseId = 12345 + $_ % 2 } } | Set-KvKey").WithoutErrors();
        Assert.Equal(2, written.Warnings.Count);
        Assert.All(shell.Run("Get-KvKey batch7/ -Prefix").As<KvKey>(), static k => Assert.Equal(0, k.LeaseId));
        Assert.Equal(KvErrorId.LeaseNotFound, shell.Run("[pscustomobject]@{ Key = 'batch7/a'; Value = 1 } | Set-KvKey -LeaseId 12345").ErrorId);
    }

    [Theory]
    [InlineData("1..500 | ForEach-Object { [pscustomobject]@{ Key = \"k$_\"; Value = 1 } } | Set-KvKey -Batch 100")]
    [InlineData("$null = Import-KvKey $a")]
    public async Task A_server_that_takes_fewer_operations_has_its_way(string script)
    {
        const string Put = "request_put";
        var written = 0;
        await using var gateway = new FakeGateway(r =>
        {
            var count = r.Path == "/v3/kv/put" ? 1 : r.Body.Split(Put).Length - 1;
            if (count > 10)
            {
                return FakeReply.Error(400, 3, "etcdserver: too many operations in txn request");
            }

            written += count;
            return FakeGateway.Healthy(r);
        });
        var file = Path.Combine(Directory.CreateDirectory(TestPaths.NewFolder()).FullName, "keys.jsonl");
        File.WriteAllLines(file, ["{\"format\":\"kv-export\",\"version\":1}", .. Enumerable.Range(1, 500).Select(static i => $"{{\"key\":\"k{i}\",\"value\":\"1\"}}"), "{\"count\":500}"]);
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        shell.Run(script, file).WithoutErrors();
        Assert.Equal(500, written);
        Assert.InRange(gateway.Requests.Count, 50, 200);
    }
}
