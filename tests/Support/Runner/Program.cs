// Builds and tests Kv for scripts/test.sh and test.ps1, from the root of the repository.
using System.Diagnostics;
using Runner;

string[] names = args.Length == 0 ? ["standard"] : [.. args.Select(argument => argument.TrimStart('-').ToLowerInvariant())];
if (names.Except([.. Suites.Tiers.Select(tier => tier.Name), "all"]).Any())
{
    Console.Error.WriteLine($"usage: test.sh [TIER...]\n{string.Concat(Suites.Tiers.Select(tier => $"  --{tier.Name,-10}{tier.Purpose}\n"))}  --all       all tiers");
    return 2;
}

var tiers = Array.FindAll(Suites.Tiers, tier => names.Contains("all") ? tier.Name != "quick" : names.Contains(tier.Name));
string[] programs = [.. tiers.SelectMany(tier => tier.Programs.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Distinct()];
if (!OperatingSystem.IsLinux() && (programs.Length > 0 || names.Contains("mutants")))
{
    Console.Error.WriteLine("Only --standard, --quick and --faults run on this system; the other tiers need Linux.");
    return 2;
}

var suites = new Suites(tiers);
var usesSudo = !Environment.IsPrivilegedProcess && Enum.GetValues<Phase>().SelectMany(suites.In).Any(job => job.IsRoot);
// Tests of a program that did not build would mislead.
string[] builds = ["build", .. suites.In(Phase.Computing).Where(job => job.Queue == "programs").Select(job => job.Name)];
var run = new TestRun(Path.GetFullPath($"TestResults/{string.Join('-', names)}"));
// sudo asks for the password only once.
using var sudo = usesSudo ? new Timer(_ => Process.Start("sudo", "-n -v").Dispose(), null, 60_000, 60_000) : null;
Console.WriteLine("The first build takes several minutes. Each step is printed when it ends.");
if ((!usesSudo || run.Prepare("sudo", "true"))
    && (programs.Length == 0 || run.Prepare(["scripts/dev/install.sh", .. programs]))
    && run.Prepare("dotnet", "tool", "restore", "--ignore-failed-sources"))
{
    foreach (var phase in Enum.GetValues<Phase>().Where(phase => suites.In(phase).Any()).TakeWhile(_ => !builds.Any(run.HasFailed)))
    {
        Console.WriteLine($"== {phase}");
        var clock = Stopwatch.StartNew();
        // Clusters often wait, which leaves room for one more suite.
        var lanes = phase == Phase.Alone ? 1 : Environment.ProcessorCount + (phase == Phase.Clusters ? 1 : 0);
        await Parallel.ForEachAsync(
            suites.In(phase).GroupBy(job => job.Queue), new ParallelOptions { MaxDegreeOfParallelism = lanes }, (queue, _) => run.RunAsync(queue, phase));
        Console.WriteLine($"   {clock.Elapsed.TotalSeconds:0} s in total");
    }
}

return run.Summarize();
