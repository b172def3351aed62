// Checks that the help is complete, and that all commands and parameters in it exist.

using System.Management.Automation;
using System.Management.Automation.Language;
using System.Text.RegularExpressions;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Help;

public sealed class HelpTests
{
    [Fact]
    public void Every_command_has_synopsis_description_parameters_and_examples()
    {
        Assert.Equal(Commands.Types.Keys, HelpFile.Pages.Keys.Order(StringComparer.Ordinal));
        foreach (var (name, page) in HelpFile.Pages)
        {
            Assert.NotEmpty(HelpFile.Synopsis(name));
            Assert.NotEmpty(HelpFile.Text(page));
            Assert.NotEmpty(page.Element(HelpFile.Command + "examples")!.Elements());
            var described = page.Element(HelpFile.Command + "parameters")!.Elements().Where(static p => HelpFile.Text(p).Length > 0)
                .Select(static p => p.Element(HelpFile.Maml + "name")!.Value);
            var own = Commands.Imported[name].Parameters.Keys.Where(static p => p is "WhatIf" or "Confirm" || !Commands.Common.Contains(p));
            Assert.Equal(own.Order(StringComparer.Ordinal), described.Order(StringComparer.Ordinal));
        }
    }

    [Fact]
    public void Examples_name_only_commands_and_parameters_that_exist() => Assert.All(
        HelpFile.Code,
        AssertExists);

    [Theory]
    [MemberData(nameof(Topics))]
    public void Topics_name_only_commands_parameters_and_errors_that_exist(string topic)
    {
        var text = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "en-US", topic + ".help.txt"));
        Assert.StartsWith($"TOPIC\n    {topic}\n\nSHORT DESCRIPTION\n", text, StringComparison.Ordinal);
        var lines = text.Split('\n');
        Assert.All(lines, static line => Assert.True(line.Length <= 110, line));
        AssertExists(string.Join("\n", Code(text)));

        // The right columns of tables also contain commands.
        foreach (var line in lines.Where(static l => Regex.IsMatch(l, @"^    \S.*\s{2,}\S*-Kv")))
        {
            AssertExists(Regex.Split(line.Trim(), @"\s{2,}")[^1]);
        }

        Assert.All(
            Regex.Matches(text, @"\b[A-Z][a-z]+-Kv\w+").Select(static m => m.Value),
            static name => Assert.Contains(name, Commands.Types.Keys));
        Assert.All(
            Regex.Matches(text, @"^    (Kv\w+) {2,}|\berror (Kv\w+)", RegexOptions.Multiline).Select(static m => m.Groups[1].Value + m.Groups[2].Value),
            static id => Assert.Contains(id, Surface.ErrorIdTests.All));
        Assert.All(
            Regex.Matches(text, @"about_Kv\w*").Select(static m => m.Value),
            static other => Assert.Contains(other, Topics.Select(static topic => topic.Data)));
    }

    [Fact]
    public async Task Online_help_is_in_the_repository_if_the_manifest_says_where_that_is()
    {
        var (manifest, help) = (TestPaths.NewFolder() + ".psd1", TestPaths.NewFolder() + ".xml");
        File.WriteAllText(manifest, "@{ PrivateData = @{ PSData = @{ ProjectUri = 'https://example.org/kv' } } }");
        var configuration = Directory.GetParent(AppContext.BaseDirectory)!.Parent!.Name;
        await Harness.Command.RunAsync(
            "dotnet", Commands.Source("PSModule", "Help", "bin", configuration, "net11.0", "MakeHelp.dll"),
            Path.Combine(AppContext.BaseDirectory, "Kv.dll"), manifest, Commands.Source("PSModule", "Help"), help);
        Assert.Contains("<maml:uri>https://example.org/kv/blob/HEAD/PSModule/Help/Set-KvKey.md</maml:uri>", File.ReadAllText(help));
    }

    [Fact]
    public void The_walk_in_the_topic_is_the_one_of_the_script()
    {
        var script = File.ReadAllText(Commands.Source("scripts", "demo.ps1"));
        var topic = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "en-US", "about_Kv_Demo.help.txt"));
        var walk = topic[topic.IndexOf("  1. ", StringComparison.Ordinal)..topic.IndexOf("  10. ", StringComparison.Ordinal)];
        Assert.All(Code(walk), line => Assert.Contains("    " + line, script));
        Assert.All(
            Regex.Matches(walk, @"^  \d+\. (.*)$", RegexOptions.Multiline).Select(static m => m.Groups[1].Value),
            title => Assert.Contains($"Step '{title}'", script));
    }

    public static TheoryData<string> Topics =>
    [
        .. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "en-US"), "about_*")
            .Select(static f => Path.GetFileName(f).Replace(".help.txt", "", StringComparison.Ordinal)).Order(StringComparer.Ordinal),
    ];

    private static IEnumerable<string> Code(string text) =>
        text.Split('\n').Where(static l => l.StartsWith("        ", StringComparison.Ordinal)).Select(static l => l.Trim());

    /// <summary>Checks that the text is valid PowerShell, and that the module's commands have the used parameters.</summary>
    private static void AssertExists(string code)
    {
        var commands = Commands.Imported;
        var script = Parser.ParseInput(code, out _, out var errors);
        Assert.True(errors.Length == 0, code);
        foreach (var use in script.FindAll(static a => a is CommandAst, true).Cast<CommandAst>()
            .Where(static u => u.GetCommandName()?.Contains("-Kv", StringComparison.Ordinal) == true))
        {
            Assert.True(commands.ContainsKey(use.GetCommandName()), use.ToString());
            var command = commands[use.GetCommandName()];
            Assert.All(
                use.CommandElements.OfType<CommandParameterAst>(),
                parameter => Assert.True(command.Parameters.ContainsKey(parameter.ParameterName), use.ToString()));
        }
    }
}
