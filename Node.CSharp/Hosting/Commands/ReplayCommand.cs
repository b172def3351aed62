using System.Globalization;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Recording;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode replay</c>: explains what happened on a node, using the recording in its data directory. It only reads, so
/// the node may be running.</summary>
internal static class ReplayCommand
{
    public const string Name = "replay";

    /// <inheritdoc cref="Stepper.Diverged"/>
    public const int Diverged = Stepper.Diverged;

    private const string Summary = """
        Replays the recording of a node and explains what happened: elections, votes and changes of the
        leader with their reasons, commits, and what delayed them. DIR is a data directory, or a directory
        that contains the data directories of several members, whose events are then combined. Nothing is
        changed, and the node may be running. The exit code is 2 if a replayed step had a different result
        than on the node, and 1 if part of the recording cannot be read.
        """;

    /// <exception cref="OptionsException">The arguments are invalid, or there is no recording.</exception>
    /// <exception cref="StorageException">The recording cannot be read.</exception>
    public static int Run(IReadOnlyList<string> arguments) => Run(arguments, System.Console.In, System.Console.Out);

    public static int Run(IReadOnlyList<string> arguments, TextReader input, TextWriter output)
    {
        var filter = new ReplayFilter();
        var (steps, isVerbose, isJson) = (false, false, false);
        var syntax = new CommandSyntax(Name, Summary,
        [
            new CommandFlag("from", "TIME", "Start at this time: 2026-01-31T23:59:59.5Z as in the log, or a part of it.",
                text => filter.From = Time(text)),
            new CommandFlag("to", "TIME", "End at this time.", text => filter.To = Time(text)),
            new CommandFlag("term", "N", "Show only this term.",
                text => filter.Term = (ulong)FlagValue.Integer(text, 0, long.MaxValue)),
            new CommandFlag("step", "", "Show every input with the states before and after it, and wait for Enter.",
                text => steps = FlagValue.Boolean(text)),
            new CommandFlag("verbose", "", "Show every input with its result and its position in the recording.",
                text => isVerbose = FlagValue.Boolean(text)),
            new CommandFlag("json", "", "Print one JSON object per line.", text => isJson = FlagValue.Boolean(text)),
        ])
        {
            Operand = "dir",
        };
        if (syntax.Parse(arguments) is not { } directory)
        {
            output.Write(syntax.Render());
            return 0;
        }

        var directories = RecordingDirectories.Find(directory);
        if (directories.Count == 0)
        {
            throw new OptionsException(
                $"no recording found in {directory}: it is in member/recorder of a data directory, unless the node "
                + "runs with --recorder-bytes=0");
        }

        if ((steps || isVerbose) && (isJson || directories.Count > 1))
        {
            throw new OptionsException("--step and --verbose require the recording of a single member, and cannot be used with --json");
        }

        ReplayWriter writer = isJson ? new JsonReplayWriter(output) : new TextReplayWriter(output, directories.Count > 1);
        var members = directories.Select(path => new MemberReplay(new RecordingReader(new PhysicalDisk(), path))).ToList();
        return steps || isVerbose
            ? new Stepper(members[0], filter, writer, output, steps ? input : null).Run()
            : Print(members, filter, writer);
    }

    private static int Print(List<MemberReplay> members, ReplayFilter filter, ReplayWriter writer)
    {
        var isDamaged = false;
        foreach (var (member, line) in MemberReplay.Together(members))
        {
            var isDivergence = line.Kind == "divergence";
            isDamaged |= line.Kind == "damage";
            if (isDivergence || filter.Takes(line))
            {
                writer.Write(member.Name, line);
            }

            if (isDivergence)
            {
                return Diverged;
            }
        }

        writer.End(members.Sum(member => (long)member.Steps), isDamaged);
        return isDamaged ? 1 : 0;
    }

    private static DateTimeOffset Time(string text) =>
        DateTimeOffset.TryParse(
            text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var time)
            ? time
            : throw new FormatException("expected a time as in the log, 2026-01-31T23:59:59.5Z");
}
