using System.Globalization;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>The output of etcdctl 3.6 where it differs from that of 3.5, which <see cref="EtcdctlComparisonTests"/> runs.</summary>
/// <remarks>It has its own stores, because other tests would change the size in the status.</remarks>
public sealed class ReleaseTests(TwoStores servers) : IClassFixture<TwoStores>, IAsyncLifetime
{
    private readonly Cli _ctl = new(servers.KvUrl);

    /// <summary>The ids of the member and the cluster in hexadecimal.</summary>
    private string[] _ids = [];

    public async ValueTask InitializeAsync() => _ids =
    [
        (await _ctl.RunAsync("member", "list")).Split(',')[0],
        Regex.Match(await _ctl.RunAsync("member", "list", "-w", "json", "--hex"), "\"cluster_id\":\"(.*?)\"").Groups[1].Value,
    ];

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_status_has_more_columns()
    {
        Assert.Matches(
            @"^URL, HEX, 3\.6\.\d+, 3\.6\.0, [\d.]+ k?B, [\d.]+ k?B, \d+%, [2-8]\.\d GB, true, false, \d+, \d+, \d+, , , false\n$", await PrintAsync("endpoint status"));
        Assert.Equal(
            "ENDPOINT,ID,VERSION,STORAGE VERSION,DB SIZE,IN USE,PERCENTAGE NOT IN USE,QUOTA,IS LEADER,IS LEARNER,RAFT TERM,RAFT INDEX,"
            + "RAFT APPLIED INDEX,ERRORS,DOWNGRADE TARGET VERSION,DOWNGRADE ENABLED",
            await HeadingsAsync("endpoint status"));
        Assert.Equal("ENDPOINT,HASH,HASH_REVISION", await HeadingsAsync("endpoint hashkv"));
    }

    [Fact]
    public async Task Fields_have_other_names_and_ids_can_be_hexadecimal()
    {
        Assert.Equal(
            "ClusterID MemberID Revision RaftTerm Version StorageVersion DBSize DBSizeInUse DBSizeQuota Leader IsLearner RaftIndex "
            + "RaftAppliedIndex Errors Endpoint DowngradeTargetVersion DowngradeEnabled",
            string.Join(' ', Regex.Matches(await PrintAsync("endpoint status -w fields"), "^\"(\\w+)\" :", RegexOptions.Multiline).Select(name => name.Groups[1].Value)));
        Assert.Matches("^\"ClusterID\" : DECIMAL\n\"MemberID\" : DECIMAL\n\"RaftTerm\" : \\d+\n\"ID\" : DECIMAL\n", await PrintAsync("member list -w fields"));
        Assert.Matches("^\"ClusterID\" : HEX\n\"MemberID\" : HEX\n\"RaftTerm\" : \\d+\n\"ID\" : HEX\n", await PrintAsync("member list -w fields --hex"));
        Assert.Matches("\n\"ID\" : [0-9a-f]{16}\n\"TTL\" : 600\n$", await PrintAsync("lease grant 600 -w fields --hex"));
        Assert.Contains(",\"clientURLs\":[", await PrintAsync("member list -w json --hex"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Learners_and_the_permissions_of_root_are_described()
    {
        var added = await PrintAsync($"member add l --learner --peer-urls=http://127.0.0.1:{Ports.FreeOne()}");
        Assert.Matches(@"^Member +[0-9a-f]+ added as learner to cluster +HEX\n", added);
        await _ctl.RunAsync("member", "remove", Regex.Match(added, "[0-9a-f]{9,}").Value);
        await _ctl.RunAsync("role", "add", "root");
        Assert.Equal("Role root\nKV Read:\n\t[, <open ended>\nKV Write:\n\t[, <open ended>\n", await PrintAsync("role get root"));
        await _ctl.RunAsync("role", "delete", "root");
        Assert.StartsWith("etcdctl version: 3.6.", await PrintAsync("version"), StringComparison.Ordinal);
    }

    private async Task<string> HeadingsAsync(string command) =>
        Regex.Replace((await PrintAsync($"{command} -w table")).Split('\n')[1].Trim('|', ' '), @"\s*\|\s*", ",");

    private async Task<string> PrintAsync(string command)
    {
        var text = (await _ctl.RunAsync([.. command.Split(' '), "--compat=3.6"])).Replace(servers.KvUrl, "URL", StringComparison.Ordinal);
        return _ids.Aggregate(text, (text, id) => text
            .Replace(id, "HEX", StringComparison.Ordinal)
            .Replace(ulong.Parse(id, NumberStyles.HexNumber, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture), "DECIMAL", StringComparison.Ordinal));
    }
}
