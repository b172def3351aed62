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
    /// <summary>Each topic has a folder, and each cmdlet a file in it.</summary>
    [Fact]
    public void Cmdlets()
    {
        var folder = Commands.Source("PSModule", "Commands");
        var topics = Commands.Imported.Keys.GroupBy(name => new FileInfo(Directory.GetFiles(
            folder, name.Replace("-", "", StringComparison.Ordinal) + "Command.cs", SearchOption.AllDirectories).Single()).Directory!.Name);
        HasPart("powershell.md", "cmdlets", Table(
            ["topic", "cmdlets"],
            topics.OrderBy(static topic => topic.Key, StringComparer.Ordinal).Select(static topic => new[]
            {
                topic.Key, string.Join(", ", topic.Select(static name => $"[{name}](../PSModule/Help/{name}.md)")),
            })));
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
