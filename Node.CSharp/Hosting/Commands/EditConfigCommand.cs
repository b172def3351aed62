using Kv.Common.Yaml;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode edit-config</c>: changes settings in a configuration file. The installers use
/// it.</summary>
internal static class EditConfigCommand
{
    public const string Name = "edit-config";

    private const string Summary = """
        Changes settings in a configuration file, and keeps its other lines and comments. The node reads
        the file at its next start.
        """;

    /// <exception cref="OptionsException">The arguments or the file are invalid.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        List<(string Key, string Value)> changes = [];
        var flag = new CommandFlag(
            "set", "NAME=VALUE", "A setting to add or replace. Repeat the flag for more settings.",
            text => changes.Add(Parse(text)));
        var syntax = new CommandSyntax(Name, Summary, [flag]);
        if (syntax.Parse(arguments) is not { } path)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        try
        {
            var lines = TextFile.Read(path, "configuration file").ReplaceLineEndings("\n").TrimEnd('\n');
            var text = lines.Length > 0 ? lines + "\n" : "";
            File.WriteAllText(
                path, changes.Aggregate(text, (all, one) => YamlEdit.Set(all, one.Key, one.Value)));
            return 0;
        }
        catch (InvalidYamlException problem)
        {
            throw new OptionsException($"{path}, line {problem.Line}: {problem.Message}");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new OptionsException($"cannot write the configuration file: {problem.Message}");
        }
    }

    private static (string Key, string Value) Parse(string text) =>
        text.Split('=', 2) is [var key, var value] && FlagTable.Find(key) is not null
            ? (key, value)
            : throw new FormatException("expected the name of a flag and a value, such as join=a,b");
}
