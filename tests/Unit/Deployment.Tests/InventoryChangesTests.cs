using System.Text;
using Kv.Common.Recovery;
using Kv.PowerShell.Client.Json;

namespace Deployment.Tests;

public sealed class InventoryChangesTests
{
    /// <summary>Builds an inventory from words: user:NAME:PASSWORD:ROLES, role:NAME:ACCESS=KEY,... and
    /// lock:NAME:CLIENT:TTL. The first client of a lock holds it.</summary>
    internal static Inventory State(string words)
    {
        var all = words.Split(' ').Select(word => word.Split(':')).ToLookup(parts => parts[0]);
        return new()
        {
            AuthEnabled = !all.Contains("open"),
            Users =
                [.. all["user"].Select(p => new InventoryUser(p[1], p[2] is "" ? null : p[2], List(p[3])))],
            Roles = [.. all["role"].Select(p => new InventoryRole(p[1], [.. List(p[2]).Select(Grant)]))],
            Locks =
            [
                .. all["lock"].GroupBy(p => p[1]).SelectMany(queue =>
                    queue.Select((p, at) => new InventoryClaim(
                        p[1] + p[2], Encoding.UTF8.GetBytes(p[1]), p[2], at == 0, long.Parse(p[3])))),
            ],
        };

        static string[] List(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries);

        static InventoryPermission Grant(string text) =>
            new(text.Split('=')[0], Encoding.UTF8.GetBytes(text.Split('=')[1]), []);
    }

    [Theory]
    [InlineData(
        "user:bob:1:app role:app:READ=a lock:x:anna:5", "user:bob:1:app role:app:READ=a lock:x:anna:5")]
    [InlineData(
        "", "user:al:1: user:bob:1:app,root", "Users that return: 'bob' (roles 'root', 'app'); 'al'.")]
    [InlineData("user:bob:1:app", "", "Users that disappear: 'bob' (role 'app').")]
    [InlineData("user:Bob:1:", "user:bob:1:", "Users that return: 'bob'.", "Users that disappear: 'Bob'.")]
    [InlineData("user:al:1: user:bob:2:", "user:al:1: user:bob:3:", "Users whose password changes: 'bob'.")]
    [InlineData("user:bob::", "user:bob:1:", "Users whose password changes: 'bob'.")]
    [InlineData(
        "user:bob:1:app,web",
        "user:bob:1:root,web",
        "Users that regain a role: 'bob' (role 'root').",
        "Users that lose a role: 'bob' (role 'app').")]
    [InlineData(
        "role:new:READ=a",
        "role:old:WRITE=b",
        "Roles that return: 'old'.",
        "Roles that disappear: 'new'.",
        "Permissions that return: Write key 'b' for role 'old'.")]
    [InlineData(
        "role:app:READ=a,READ=b",
        "role:app:READWRITE=a,READ=b",
        "Permissions that return: ReadWrite key 'a' for role 'app'.",
        "Permissions that disappear: Read key 'a' for role 'app'.")]
    [InlineData(
        "",
        "lock:job:al:60 lock:deploy:anna:14400 lock:deploy:bob:10",
        "Locks that return: 'deploy' (time to live 04:00:00, held by anna); 'job' (time to live 00:01:00, "
            + "held by al); 'deploy' (time to live 00:00:10, awaited by bob).")]
    [InlineData(
        "lock:job:bob:5 lock:job:carl:5",
        "lock:job:al:5",
        "Locks that return: 'job' (time to live 00:00:05, held by al).",
        "Locks that their holders lose: 'job' (held by bob).")]
    [InlineData(
        "lock:job:bob:5",
        "lock:job:al:5 lock:job:bob:5",
        "Locks that return: 'job' (time to live 00:00:05, held by al).",
        "Locks that their holders lose: 'job' (held by bob).")]
    [InlineData("", "user:a\u001b[2J\nb:1:", @"Users that return: 'a\x1b[2J b'.")]
    public void Each_kind_of_change_gets_one_line(
        string current, string restored, params string[] expected) =>
        Assert.Equal(expected, InventoryChanges.Between(State(current), State(restored)));

    [Fact]
    public void A_long_list_is_cut_but_shows_its_administrators()
    {
        var users = string.Concat(Enumerable.Range(0, 46).Select(i => $"user:u{i}:1: ")) + "user:zoe:1:root";
        var line = Assert.Single(InventoryChanges.Between(State(""), State(users)));
        Assert.StartsWith("Users that return: 'zoe' (role 'root'); 'u0'; ", line);
        Assert.EndsWith("'u8'; and 37 more.", line);
    }

    [Fact]
    public void A_long_name_is_cut()
    {
        var restored = State($"user:{new string('x', 5_000)}:1:");
        Assert.InRange(Assert.Single(InventoryChanges.Between(State(""), restored)).Length, 100, 300);
    }

    [Fact]
    public void The_tasks_whose_last_run_is_lost_are_named()
    {
        InventoryTask kept = new("kept", 1_000, 1, "Succeeded"), later = new("later", 2_000, 1, "Succeeded");
        var restored = new Inventory { Tasks = [kept, later with { Occurrence = 1_000 }] };

        Assert.Equal(
            ["Tasks that can run again, because their last run is lost: 'later' (1970-01-01T00:00:02Z)."],
            InventoryChanges.Between(new() { Tasks = [kept, later] }, restored));
        Assert.Contains("'kept'; 'later'", Assert.Single(InventoryChanges.Between(new(), restored)));
    }

    [Fact]
    public void The_report_of_kvnode_is_read_with_the_hosts_of_its_members()
    {
        const string report = """
            {"clusterId":"1","revision":5,"inventory":{"index":9,"authEnabled":true,
            "users":[{"name":"2027-01-01T00:00:00Z","passwordId":null,"roles":[]}],
            "roles":[{"name":"app","permissions":[{"permType":"WRITE","key":"YQ==","range_end":"Yg=="}]}],
            "locks":null,"memberIds":["a1"],"peerUrls":["https://a:2380","https://[::1]:2480"]}}
            """;
        var data = NodeOutput.Backup([report.ReplaceLineEndings("")]);
        Assert.Equal(["a", "[::1]:2480"], data.MemberHosts);
        Assert.Equal(
            [
                "Users that return: '2027-01-01T00:00:00Z'.",
                "Roles that return: 'app'.",
                "Permissions that return: Write prefix 'a' for role 'app'.",
            ],
            InventoryChanges.Between(State("lock:job:al:5"), data.Inventory!));
    }
}
