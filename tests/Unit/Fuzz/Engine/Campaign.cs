using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Fuzz;

/// <summary>The result for one target.</summary>
internal sealed class TargetReport(string name)
{
    public string Name { get; } = name;

    public long Inputs { get; set; }

    public long Accepted { get; set; }

    /// <summary>The CPU time used.</summary>
    public TimeSpan Used { get; set; }

    public List<Finding> Findings { get; } = [];
}

/// <summary>Fuzzes each target in its own process, and collects the reports.</summary>
/// <param name="time">The CPU time for each target.</param>
/// <param name="seed">The seed for the random numbers.</param>
/// <param name="casesDirectory">The directory for failing inputs; null to save none.</param>
internal sealed class Campaign(TimeSpan time, int seed, string? casesDirectory)
{
    private const int ShownBytesMax = 1_500;

    /// <summary>The maximum time without output from a process.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(60);

    /// <summary>Fuzzes a target. If its process dies, starts another one to continue.</summary>
    public async Task<TargetReport> RunAsync(Target target)
    {
        var report = new TargetReport(target.Name);
        for (var turn = 0; report.Used < time; turn++)
        {
            if (await RunOnceAsync(target, report, seed + turn, time - report.Used))
            {
                break;
            }

            // Prevents endless restarts of a process that dies immediately.
            report.Used += TimeSpan.FromSeconds(1);
        }

        return report;
    }

    /// <returns>False if the process died.</returns>
    private async Task<bool> RunOnceAsync(Target target, TargetReport report, int turnSeed, TimeSpan left)
    {
        var note = Path.GetTempFileName();
        var (inputs, accepted, used) = (report.Inputs, report.Accepted, report.Used);
        using var process = Start(
            "--worker", target.Name, turnSeed.ToString(CultureInfo.InvariantCulture),
            left.TotalSeconds.ToString(CultureInfo.InvariantCulture), note);
        var errors = process.StandardError.ReadToEndAsync();
        var isDone = false;
        var death = "";
        try
        {
            while (await process.StandardOutput.ReadLineAsync().WaitAsync(SilenceMax) is { } line)
            {
                var parts = line.Split(' ');
                switch (parts[0])
                {
                    case "count":
                        report.Inputs = inputs + long.Parse(parts[1], CultureInfo.InvariantCulture);
                        report.Accepted = accepted + long.Parse(parts[2], CultureInfo.InvariantCulture);
                        report.Used = used + TimeSpan.FromSeconds(double.Parse(parts[3], CultureInfo.InvariantCulture));
                        break;
                    case "finding":
                        Add(report, new Finding(Text(parts[1]), Decode(parts[2]), Text(parts[3])), turnSeed);
                        break;
                    default:
                        isDone = line == "done";
                        break;
                }
            }
        }
        catch (TimeoutException)
        {
            process.Kill();
            death = $"no result within {SilenceMax.TotalSeconds} s";
        }

        await process.WaitForExitAsync();
        // The process may only have been suspended with the machine. Then its input succeeds now.
        if (!isDone && !(death.Length > 0 && await EndsAsync(target, InputNote.Read(note))))
        {
            var text = death.Length > 0 ? death : $"the process died: {string.Join('\n', (await errors).Split('\n').Take(40))}";
            Add(report, new Finding("death " + text.Split('\n')[0], InputNote.Read(note), text), turnSeed);
        }

        File.Delete(note);
        return isDone;
    }

    /// <summary>Runs a single input in its own process.</summary>
    /// <returns>False if the input fails.</returns>
    private static async Task<bool> EndsAsync(Target target, byte[] input)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllBytesAsync(file, input);
        using var process = Start("--try", target.Name, file);
        try
        {
            await process.WaitForExitAsync().WaitAsync(SilenceMax);
            return true;
        }
        catch (TimeoutException)
        {
            process.Kill();
            return false;
        }
        finally
        {
            File.Delete(file);
        }
    }

    private void Add(TargetReport report, Finding finding, int turnSeed)
    {
        if (report.Findings.Any(known => known.Key == finding.Key))
        {
            return;
        }

        report.Findings.Add(finding);
        Console.WriteLine($"FINDING in {report.Name} (seed {turnSeed}): {finding.Key}");
        var shown = finding.Input.AsSpan(0, Math.Min(finding.Input.Length, ShownBytesMax));
        Console.WriteLine($"  input ({finding.Input.Length} bytes): {Convert.ToBase64String(shown)}{(shown.Length < finding.Input.Length ? "…" : "")}");
        Console.WriteLine("  " + finding.Text.Replace("\n", "\n  ", StringComparison.Ordinal));
        if (casesDirectory is not null)
        {
            var directory = Directory.CreateDirectory(Path.Combine(casesDirectory, report.Name)).FullName;
            var name = Convert.ToHexStringLower(SHA256.HashData(finding.Input))[..12];
            File.WriteAllBytes(Path.Combine(directory, name), finding.Input);
            Console.WriteLine($"  saved as {report.Name}/{name}");
        }
    }

    private static Process Start(params string[] arguments)
    {
        var info = new ProcessStartInfo(Environment.ProcessPath!)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in arguments)
        {
            info.ArgumentList.Add(argument);
        }

        return Process.Start(info)!;
    }

    private static byte[] Decode(string text) => text == "=" ? [] : Convert.FromBase64String(text);

    private static string Text(string encoded) => Encoding.UTF8.GetString(Decode(encoded));
}
