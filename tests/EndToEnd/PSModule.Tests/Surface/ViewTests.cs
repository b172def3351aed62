// Tests the tables that PowerShell's formatter produces at a width of 120 columns.

using System.Text.RegularExpressions;
using System.Xml.Linq;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

public sealed class ViewTests
{
    private const string Rows = "\"kvs\":["
        + "{\"key\":\"am9iLzE=\",\"create_revision\":\"3\",\"mod_revision\":\"4\",\"version\":\"2\",\"lease\":\"7587862094726\",\"value\":\"b25l\"},"
        + "{\"key\":\"am9iLzI=\",\"create_revision\":\"5\",\"mod_revision\":\"5\",\"version\":\"1\",\"value\":\"eA0KeQl6\"}],\"count\":\"2\"";

    [Fact]
    public async Task Keys_are_a_table()
    {
        await using var gateway = new FakeGateway(static r =>
            r.Path == "/v3/kv/range" ? FakeReply.Json($"{{{FakeGateway.Header},{Rows}}}") : FakeGateway.Healthy(r));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        shell.Run("Get-KvKey job/ -Prefix | Out-Default; Get-KvKey job/ -Prefix -AsByteStream | Out-Default").WithoutErrors();
        Commands.MatchesFile(Commands.Source("tests", "EndToEnd", "PSModule.Tests", "Goldens", "keys-table.txt"), Rendered(shell));
    }

    [Fact]
    public async Task Members_are_a_table()
    {
        await using var gateway = new FakeGateway(static r => r.Path == "/v3/cluster/member/list"
            ? FakeReply.Json($"{{{FakeGateway.Header},\"members\":[{{\"ID\":\"2\",\"name\":\"n1\",\"peerURLs\":[\"http://10.0.0.1:2380\"],\"clientURLs\":[\"http://10.0.0.1:2379\"]}},"
                + "{\"ID\":\"10276657743932975437\",\"name\":\"\",\"isLearner\":true}]}")
            : FakeGateway.Healthy(r));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        shell.Run("Get-KvMember -NoStatus | Out-Default").WithoutErrors();
        Commands.MatchesFile(Commands.Source("tests", "EndToEnd", "PSModule.Tests", "Goldens", "members-table.txt"), Rendered(shell));
    }

    [Theory]
    [InlineData("""{"id":"10276657743932975437","stage":"log","entriesBehind":12}""", "Joining +12 entries behind")]
    [InlineData("""{"id":"10276657743932975437","stage":"snapshot"}""", "Joining +receiving a snapshot")]
    [InlineData("", "NotStarted +.+")]
    public async Task A_learner_shows_the_progress_of_its_join(string join, string status)
    {
        await using var gateway = new FakeGateway(r => r.Path switch
        {
            "/v3/cluster/member/list" => FakeReply.Json($$"""{{{FakeGateway.Header}},"members":[{"ID":"10276657743932975437","name":"d","isLearner":true}]}"""),
            "/kv/joins" => FakeReply.Json($$"""{"joins":[{{join}}]}"""),
            _ => FakeGateway.Healthy(r),
        });
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a; Get-KvMember | Out-Default", gateway.Url).WithoutErrors();
        Assert.Matches($"Learner +{status}\n$", Rendered(shell));
    }

    [Fact]
    public async Task Keys_and_folders_of_a_drive_are_one_table()
    {
        await using var gateway = new FakeGateway(static r =>
            r.Path == "/v3/kv/range" ? FakeReply.Json($"{{{FakeGateway.Header},{Rows.Replace("am9iLzE=", "YWxs", StringComparison.Ordinal)}}}") : FakeGateway.Healthy(r));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -Drive kv; $ExecutionContext.InvokeProvider.ChildItem.Get('kv:/', $false) | Out-Default", gateway.Url).WithoutErrors();
        var lines = Rendered(shell).Trim().Split('\n');
        Assert.Equal(["FullName", "--------", "all", "job/"], lines.Select(static l => l.Split(' ')[0]));
    }

    /// <summary>Every column heading must be the name of a property.</summary>
    [Fact]
    public void Every_heading_is_the_name_of_what_is_under_it()
    {
        var types = XDocument.Load(Path.Combine(AppContext.BaseDirectory, "Kv.Types.ps1xml")).Descendants("Type").ToDictionary(
            static t => t.Element("Name")!.Value,
            static t => t.Descendants("AliasProperty").ToDictionary(static a => a.Element("Name")!.Value, static a => a.Element("ReferencedMemberName")!.Value));
        foreach (var view in XDocument.Load(Path.Combine(AppContext.BaseDirectory, "Kv.Format.ps1xml")).Descendants("View"))
        {
            var type = view.Descendants("TypeName").Single().Value.Split('#')[0]
                .Replace("Model.Item", "Model.KvKey", StringComparison.Ordinal);
            var headings = view.Descendants("TableColumnHeader").Concat(view.Descendants("ListItem")).Select(static h => h.Element("Label")?.Value);
            foreach (var (heading, shown) in headings.Zip(view.Descendants("TableColumnItem").Concat(view.Descendants("ListItem"))))
            {
                var property = shown.Element("PropertyName")!.Value;
                var name = heading ?? property;
                var meant = types[type].GetValueOrDefault(name, name);
                // The drive adds FullName to its items.
                Assert.True(
                    name == "FullName" || Commands.Assembly.GetType(type)!.GetProperty(meant) is not null,
                    $"{type} has no {name}");
                Assert.True(
                    property == meant || property == meant + "Text", $"{type}: under {name} is {property}");
                Assert.DoesNotContain("{0:x", shown.Element("FormatString")?.Value ?? "", StringComparison.Ordinal);
            }
        }
    }

    /// <summary>A narrower column would break its heading, and a wider table would lose its last columns.</summary>
    [Fact]
    public void Columns_with_a_width_have_room_for_their_headings_on_80_columns()
    {
        foreach (var table in XDocument.Load(Path.Combine(AppContext.BaseDirectory, "Kv.Format.ps1xml")).Descendants("TableControl"))
        {
            var columns = table.Descendants("TableColumnHeader")
                .Select(static c => (Label: c.Element("Label")!.Value, Width: (int?)c.Element("Width"))).ToList();
            Assert.All(columns, static column => Assert.True((column.Width ?? 80) >= column.Label.Length, column.Label));
            Assert.InRange(columns.Sum(static column => 1 + (column.Width ?? column.Label.Length)), 1, 80);
        }
    }

    /// <summary>Removes colors and trailing spaces, which depend on the host.</summary>
    private static string Rendered(Shell shell) => string.Join(
        "\n",
        Regex.Replace(shell.Host.Console.Text, "\u001b\\[[0-9;]*m", string.Empty)
            .Split('\n').Select(static l => l.TrimEnd())).Trim() + "\n";
}
