using System.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.CommandLine;

/// <summary>A command with its arguments, settings and output.</summary>
/// <param name="Words">The arguments that are not flags.</param>
/// <param name="Dash">The number of words before --; null without it.</param>
internal sealed record Invocation(
    ParseResult Parsed, string[] Words, int? Dash, GlobalFlags Global, OutputFormat Format, Out Output)
{
    public T Get<T>(Flag<T> flag) => flag.Get(Parsed);

    /// <summary>The time limit of a command that may take long: none, unless the user gives one.</summary>
    public TimeSpan? Unlimited => Global.HasCommandTimeout(Parsed) ? null : Timeout.InfiniteTimeSpan;

    /// <exception cref="CtlException">A setting is invalid, or the login failed.</exception>
    public async Task<Connection> ConnectAsync() => await Connector.OpenAsync(await SettingsAsync());

    /// <summary>Reads the settings for connections. Refuses extra arguments, and an output format that the
    /// command does not have, before the command changes anything.</summary>
    /// <exception cref="CtlException">A setting is invalid.</exception>
    public async Task<ClientSettings> SettingsAsync()
    {
        var command = (CtlCommand)Parsed.CommandResult.Command;
        RefuseExtra();
        var settings = command.Missing.Contains(Format)
            ? throw new CtlException(ExitCode.BadFeature, $"{Format.ToString().ToLowerInvariant()} not supported as output format")
            : await Global.ReadAsync(Parsed, command.ReadsInput(this));
        return command.UsesSecondCluster ? settings : SystemRoots.HideFor(settings);
    }

    /// <summary>Writes a response in the chosen format.</summary>
    public void Print(Reply reply)
    {
        reply.Write(Output, Format);
        Output.Flush();
    }

    /// <inheritdoc cref="LeafCommand.RefuseExtra(string[])"/>
    public void RefuseExtra() => ((LeafCommand)Parsed.CommandResult.Command).RefuseExtra(Words);

    /// <summary>Fails with the given message unless the condition holds.</summary>
    /// <exception cref="CtlException">The condition does not hold.</exception>
    public static void Require(bool condition, string message, ExitCode code = ExitCode.BadArguments)
    {
        if (!condition)
        {
            throw new CtlException(code, message);
        }
    }
}
