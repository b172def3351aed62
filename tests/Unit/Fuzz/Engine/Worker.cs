using System.Globalization;
using System.Text;

namespace Fuzz;

/// <summary>Fuzzes one target in its own process and reports line by line, so that a stack overflow or an endless loop in a
/// parser does not affect other targets.</summary>
internal static class Worker
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    /// <summary>Fuzzes a target for the given time.</summary>
    /// <param name="time">The CPU time, so that the number of inputs does not depend on the load of the machine.</param>
    public static void Run(Target target, int seed, TimeSpan time, string noteFile)
    {
        using var note = new InputNote(noteFile);
        var fuzzer = new Fuzzer(target, seed) { OnInput = note.Write, OnFinding = finding => Report(target, finding) };
        fuzzer.TryCorpus();
        var reported = TimeSpan.Zero;
        while (Environment.CpuUsage.TotalTime is var used && used < time)
        {
            fuzzer.Step();
            if (used - reported >= ReportInterval)
            {
                reported = used;
                Count(fuzzer);
            }
        }

        Count(fuzzer);
        Say("done");
    }

    private static void Count(Fuzzer fuzzer) => Say(string.Create(
        CultureInfo.InvariantCulture,
        $"count {fuzzer.Inputs} {fuzzer.AcceptedInputs} {Environment.CpuUsage.TotalTime.TotalSeconds}"));

    private static void Report(Target target, Finding finding)
    {
        var input = finding.Key is "slow" or "large" || finding.Key.StartsWith("corpus", StringComparison.Ordinal)
            ? finding.Input
            : Minimizer.Shrink(finding.Input, shorter => Fuzzer.Check(target, shorter, out _)?.Key == finding.Key);
        Say($"finding {Encode(Encoding.UTF8.GetBytes(finding.Key))} {Encode(input)} {Encode(Encoding.UTF8.GetBytes(finding.Text))}");
    }

    private static string Encode(byte[] bytes) => bytes.Length == 0 ? "=" : Convert.ToBase64String(bytes);

    private static void Say(string line)
    {
        Console.Out.WriteLine(line);
        Console.Out.Flush();
    }
}
