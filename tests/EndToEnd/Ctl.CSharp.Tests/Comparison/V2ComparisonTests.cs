using System.Text;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>Runs the commands of the v2 API with kvctl and with Debian's etcdctl 3.4, the last one that supports them all.</summary>
[Collection(OneByOne.Name)]
[Trait("Tier", "interop")]
public sealed partial class V2ComparisonTests(Servers servers) : IClassFixture<Servers>
{
    private static readonly Dictionary<string, string> Api = new() { ["ETCDCTL_API"] = "2" };

    private static readonly string[] Commands =
    [
        "member list", "cluster-health", "ls", "ls /nothing", "set /a 1", "set /a 2 --ttl 1000", "get /a", "get /a --quorum", "get /nothing", "get",
        "-o extended set /ext 1", "mk /a 3", "mk /b 3", "mkdir /dir", "mkdir /dir", "mkdir /dir/sub/deep", "setdir /dir2 --ttl 1000", "get /dir",
        "watch /a --after-index 1", "watch / --recursive --after-index 1",
        "ls --sort --recursive -p /", "-o json get /b", "-o extended get /b", "-o json get /nothing", "update /a 4", "update /nothing 4",
        "set /b 5 --swap-with-value 3", "set /b 6 --swap-with-value 3", "set /b 6 --swap-with-index 1", "rm /b --with-value 9", "rm /b --with-value 5",
        "rm /nothing", "rm /dir", "rm --dir /dir", "rmdir /dir", "rmdir /dir/sub/deep", "rm --recursive /dir", "rmdir /dir2", "ls --sort /", "rm /a", "rm /ext",
        "user add u:pw", "user list", "user get u", "role add r", "role add r", "role grant r --path /x/* --read", "role get r", "role list",
        "user grant u --roles r", "user get u", "user revoke u --roles r", "role revoke r --path /x/* --read", "role remove r", "user remove u", "user remove u",
    ];

    [Fact]
    public async Task Every_command_prints_the_same_as_etcdctl()
    {
        var differences = new StringBuilder();
        foreach (var command in Commands)
        {
            var running = Command.TryAsync(Tools.EtcdCtl, Api, ["--endpoints", servers.EtcdUrl, .. command.Split(' ')]);
            var ours = await InProcess.RunAsync("", ["--peers", servers.KvUrl, .. command.Split(' ')]);
            var theirs = await running;
            var expected = $"{theirs.ExitCode} {Neutral(theirs.Output)}{Neutral(theirs.Error)}";
            var actual = $"{ours.ExitCode} {Neutral(Encoding.UTF8.GetString(ours.Output))}{Neutral(ours.Error)}";
            if (expected != actual)
            {
                differences.Append($"\n{command}\netcdctl: {expected}\nkvctl:   {actual}\n");
            }
        }

        Assert.True(differences.Length == 0, differences.ToString());
    }

    /// <summary>Removes indexes, because etcd stores its members in the same tree.</summary>
    private string Neutral(string text) => Index().Replace(servers.Neutral(text), "$1N");

    [GeneratedRegex("(\\[|[iI]ndex\"?: ?)[0-9]+")]
    private static partial Regex Index();
}
