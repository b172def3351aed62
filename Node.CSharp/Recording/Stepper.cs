using System.Globalization;
using Kv.Core.Raft;

namespace Kv.Node.Recording;

/// <summary>Shows the replay of one member's recording input by input.</summary>
/// <param name="writer">Writes the descriptions between the inputs.</param>
/// <param name="output">Receives the inputs.</param>
/// <param name="input">If not null, the stepper also shows states, and reads a command after each input.</param>
internal sealed class Stepper(MemberReplay member, ReplayFilter filter, ReplayWriter writer, TextWriter output, TextReader? input)
{
    /// <summary>The exit code if the replay differs from the recording.</summary>
    public const int Diverged = 2;

    private const string Prompt = "Enter: next input; s: next event; e: continue to the end; q: quit";

    private enum Pace
    {
        Input,
        NextEvent,
        End,
    }

    private Pace _pace = Pace.Input;
    private bool _isDamaged;

    /// <summary>Shows the selected part until the user quits.</summary>
    /// <returns>The exit code.</returns>
    public int Run()
    {
        foreach (var item in member.Replay())
        {
            var replayed = member.Describer.LinesOf(item);
            if (item is ReplayedStep step && filter.Takes(step.Time, step.After.Status.Term) && !Show(step, replayed))
            {
                return 0;
            }

            Write(replayed);
            if (item is ReplayedDivergence)
            {
                return Diverged;
            }
        }

        Write(member.Describer.LastLines());
        writer.End((long)member.Steps, _isDamaged);
        return _isDamaged ? 1 : 0;
    }

    private void Write(IReadOnlyList<ReplayLine> replayed)
    {
        foreach (var line in replayed)
        {
            _isDamaged |= line.Kind == "damage";
            if (line.Kind == "divergence" || filter.Takes(line))
            {
                writer.Write(member.Name, line);
            }
        }
    }

    /// <summary>Shows a step. Returns false if the user quits.</summary>
    private bool Show(ReplayedStep step, IReadOnlyList<ReplayLine> replayed)
    {
        if (_pace == Pace.NextEvent && replayed.Count > 0)
        {
            _pace = Pace.Input;
        }

        if (_pace != Pace.Input)
        {
            return true;
        }

        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{ReplayWriter.Show(step.Time)} step {step.Number} ({step.Place}): {member.Describer.Rename(Describe.Input(step.Input))}"));
        if (input is not null)
        {
            Indent("before", Describe.Brief(step.Before).Split('\n'));
        }

        Indent("event", step.Output.Events.Select(Describe.Event));
        Indent("effect", Describe.Effects(step.Output));
        if (input is null)
        {
            return true;
        }

        Indent("after", Describe.Brief(step.After).Split('\n'));
        output.WriteLine(Prompt);
        switch (input.ReadLine()?.Trim())
        {
            case "q":
                return false;
            case "s":
                _pace = Pace.NextEvent;
                return true;
            case "e" or null:
                _pace = Pace.End;
                return true;
            default:
                return true;
        }
    }

    private void Indent(string word, IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            output.WriteLine($"    {word,-6} {member.Describer.Rename(line)}");
        }
    }
}
