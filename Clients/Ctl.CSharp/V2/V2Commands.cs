using System.CommandLine;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.V2;

/// <summary>A command of the v2 API with its arguments.</summary>
internal sealed record V2Run(ParseResult Parsed, string[] Words, V2Client Client, string Format, Out Output)
{
    /// <summary>Returns the value of a flag of this command.</summary>
    public T Get<T>(string name) => ((Flag<T>)Parsed.CommandResult.Command.Options.First(flag => flag.Name == name)).Get(Parsed);

    /// <exception cref="CtlException">It is missing.</exception>
    public string Word(int index, string missing) => index < Words.Length ? Words[index] : throw Fail(missing);

    public static CtlException Fail(string message) => new(ExitCode.Error, message);

    public static void Require(bool condition, string message) =>
        Invocation.Require(condition, message, ExitCode.Error);
}

internal sealed class V2Command : LeafCommand
{
    public V2Command(string name, string help, string usage, Func<V2Run, Task> run, params Option[] flags)
        : base(name, help, usage)
    {
        Run = run;
        Add(flags);
    }

    public Func<V2Run, Task> Run { get; }
}

internal static class V2Commands
{
    public static Command Create(V2Flags flags) => new CommandGroup(
        Application.Name,
        "The commands of the v2 API.",
        [
            .. V2Keys.Commands, V2Members.Health, V2Members.Group, V2Users.Users, V2Users.RoleGroup, V2Users.Auth,
            new V2Command("backup", "Not supported: use snapshot save.", "", _ => throw V2Run.Fail(
                $"backup is not supported: '{Application.Name} snapshot save FILE' saves the keys of the "
                + "v3 API, but not those of the v2 API")),
        ]).With(flags.All);
}
