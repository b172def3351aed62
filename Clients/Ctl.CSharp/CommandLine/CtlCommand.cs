using System.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.CommandLine;

/// <summary>A command that can be run, as opposed to a group.</summary>
internal abstract class LeafCommand : Command
{
    /// <param name="help">The summary in the list of commands.</param>
    /// <param name="usage">The arguments in the help text, each in angle or square brackets.</param>
    protected LeafCommand(string name, string help, string usage)
        : base(name, help)
    {
        Usage = usage;
        Arguments.Add(Words);
    }

    /// <summary>The arguments that are not flags.</summary>
    public Argument<string[]> Words { get; } = new("words") { Arity = ArgumentArity.ZeroOrMore, Hidden = true };

    public string Usage { get; }

    /// <summary>More lines for the help text; empty for none.</summary>
    public virtual string Details => "";

    /// <summary>Refuses the words after the first ones, such as those of a value without quotes. Under the
    /// name etcdctl, they are ignored as they are by etcdctl.</summary>
    /// <exception cref="CtlException">There are too many words.</exception>
    public static void RefuseExtra(string[] words, int countMax)
    {
        if (words.Length <= countMax)
        {
            return;
        }

        const string Advice = "put quotes around text with spaces";
        Invocation.Require(
            ProgramName.IsEtcdctl,
            $"too many arguments: expected at most {countMax}, but got {words.Length}; {Advice}");
        Console.Error.WriteLine($"Warning: ignoring {string.Join(' ', words.Skip(countMax))}; {Advice}");
    }

    /// <summary>Refuses words for which <see cref="Usage"/> has no placeholder.</summary>
    /// <exception cref="CtlException">There are too many words.</exception>
    public void RefuseExtra(string[] words)
    {
        if (!Usage.Contains("...", StringComparison.Ordinal))
        {
            var placeholders = Usage.Replace("[options]", "", StringComparison.Ordinal);
            RefuseExtra(words, placeholders.Count(c => c is '<' or '['));
        }
    }

    protected void Add(params Option[] flags)
    {
        foreach (var flag in flags)
        {
            Options.Add(flag);
        }
    }
}

/// <summary>A command of the v3 API.</summary>
internal abstract class CtlCommand(string name, string help, string usage = "") : LeafCommand(name, help, usage)
{
    /// <summary>The formats that the command does not have. <see cref="Invocation.ConnectAsync"/> refuses them.</summary>
    public virtual IReadOnlyList<OutputFormat> Missing => [OutputFormat.Table];

    /// <summary>True if --cacert does not apply to all of its connections.</summary>
    public virtual bool UsesSecondCluster => false;

    /// <summary>True if standard input has the command's data, so that it cannot have the password.</summary>
    public virtual bool ReadsInput(Invocation run) => false;

    /// <exception cref="CtlException">The command failed.</exception>
    public abstract Task RunAsync(Invocation run);
}

/// <summary>A command that only groups others.</summary>
internal sealed class CommandGroup : Command
{
    public CommandGroup(string name, string help, params IEnumerable<Command> commands)
        : base(name, help)
    {
        foreach (var command in commands)
        {
            Subcommands.Add(command);
        }
    }

    /// <summary>Adds flags that apply to all commands of the group.</summary>
    public CommandGroup With(params IEnumerable<Flag> flags)
    {
        foreach (var flag in flags)
        {
            flag.Recursive = true;
            Options.Add(flag);
        }

        return this;
    }
}
