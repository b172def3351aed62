// Checks the parts of docs/ that are generated from the module. Its commands and error ids are a stable interface, so none may be
// renamed or removed.
using System.Reflection;
using System.Xml.Linq;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;
using static Harness.DocsPage;

namespace PSModule.Tests;

public sealed class DocsTests
{
    /// <summary>The cmdlets that a new user needs, by job.</summary>
    private static readonly (string Job, string[] Cmdlets)[] Everyday =
    [
        ("connect", ["Connect-KvCluster", "Export-KvProfile", "Import-KvProfile"]),
        ("use keys and secrets", ["Get-KvKey", "Set-KvKey", "Remove-KvKey", "Watch-KvKey", "Get-KvSecret"]),
        ("deploy settings", ["Sync-KvKey", "Export-KvKey", "Get-KvChange", "Undo-KvChange", "Restore-KvKey"]),
        ("run tasks", ["Invoke-KvTask", "Get-KvTask", "Get-KvTaskRun"]),
        ("use locks", ["Use-KvLock", "Get-KvLock", "Lock-KvResource", "Unlock-KvResource"]),
        ("grant access", ["New-KvUser", "New-KvRole", "Grant-KvPermission", "Grant-KvRole"]),
        ("review access", ["Get-KvAccess", "Get-KvAuditEvent"]),
        ("run a cluster", ["Install-KvCluster", "Update-KvCluster", "Get-KvClusterStatus", "Get-KvMember"]),
        ("back it up", ["Enable-KvBackup", "Get-KvBackup"]),
    ];

    /// <summary>The other cmdlets follow by topic, which is the folder of their source file.</summary>
    [Fact]
    public void Cmdlets()
    {
        var everyday = Everyday.SelectMany(static row => row.Cmdlets).ToList();
        Assert.Empty(everyday.Except(Commands.Imported.Keys));
        var topics = Commands.Imported.Keys.Except(everyday).GroupBy(TopicOf)
            .OrderBy(static topic => topic.Key, StringComparer.Ordinal);

        var first = Table(["to", "everyday cmdlets"], Everyday.Select(row => Row(row.Job, row.Cmdlets)));
        var others = Table(["topic", "other cmdlets"], topics.Select(topic => Row(topic.Key, topic)));
        HasPart("powershell.md", "cmdlets", $"{first}\n{others}");

        static string TopicOf(string name)
        {
            var file = name.Replace("-", "", StringComparison.Ordinal) + "Command.cs";
            var folder = new DirectoryInfo(Commands.Source("PSModule", "Commands"));
            return folder.GetFiles(file, SearchOption.AllDirectories).Single().Directory!.Name;
        }

        static string[] Row(string label, IEnumerable<string> names) =>
            [label, string.Join(", ", names.Select(name => $"[{name}](../PSModule/Help/{name}.md)"))];
    }

    /// <summary>Scripts depend on the parameters and their positions. Get-Help shows the syntax to users.</summary>
    [Fact]
    public void Syntax() => Commands.MatchesFile(
        Commands.Source("tests", "EndToEnd", "PSModule.Tests", "Goldens", "syntax.txt"),
        string.Concat(Commands.Imported.Values.SelectMany(command =>
            command.ParameterSets.Select(set => $"{command.Name} {set}\n").Order(StringComparer.Ordinal))));

    [Fact]
    public void ErrorIds()
    {
        var summaries = XDocument.Load(Path.Combine(AppContext.BaseDirectory, "Kv.xml")).Descendants("member")
            .ToDictionary(static m => m.Attribute("name")!.Value, static m => m.Element("summary")?.Value.Trim());
        HasPart("errors.md", "error ids of the module", Table(
            ["id", "meaning"],
            typeof(KvErrorId).GetFields(BindingFlags.Public | BindingFlags.Static)
                .Select(field => new[] { Code((string)field.GetRawConstantValue()!), summaries[$"F:{typeof(KvErrorId).FullName}.{field.Name}"]! })
                .OrderBy(static row => row[0], StringComparer.Ordinal)));
    }
}
