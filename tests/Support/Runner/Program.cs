// Builds and tests Kv for scripts/test.sh and test.ps1, from the root of the repository.
using System.Diagnostics;
using Runner;

string[] names = args.Length == 0
    ? ["standard"]
    : [.. args.Select(argument => argument.TrimStart('-').ToLowerInvariant()).Distinct()];
if (names.Any(name => Part.Named(name).Length == 0))
{
    Console.Error.WriteLine($"usage: test.sh [TIER...]\n{Tier.Usage}");
    return 2;
}

Part[] parts = [.. names.SelectMany(Part.Named).Distinct()];
string[] programs = [.. parts.SelectMany(part => part.Programs.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Distinct()];
if (!OperatingSystem.IsLinux() && (programs.Length > 0 || parts.Any(part => part.Name == "mutants")))
{
    Console.Error.WriteLine("Only --standard and --slow run on this system; the other tiers need Linux.");
    return 2;
}

Console.WriteLine(
    $"This takes about {Part.MinutesOf(names)} minutes on two cores, including the first build.");
if (parts.Any(part => part.Name == "long")
    && Environment.GetEnvironmentVariable("TEST_SEED") is null or "")
{
    var seed = $"{Random.Shared.Next()}";
    Environment.SetEnvironmentVariable("TEST_SEED", seed);
    Console.WriteLine($"To repeat this run, set TEST_SEED={seed}");
}

// The PowerShell of .config/dotnet-tools.json is built for .NET 10, which the SDK does not include.
Environment.SetEnvironmentVariable("DOTNET_ROLL_FORWARD", "Major");

var suites = new Suites(parts);
Job[] jobs = [.. Enum.GetValues<Phase>().SelectMany(suites.In)];
var usesSudo = !Environment.IsPrivilegedProcess && jobs.Any(job => job.IsRoot);
// Tests of a program that did not build would mislead.
string[] builds = ["build", .. jobs.Where(job => job.Queue == "programs").Select(job => job.Name)];
var run = new TestRun(Path.GetFullPath($"TestResults/{string.Join('-', names)}"));
if (usesSudo && !run.Prepare("sudo", "true"))
{
    return run.Summarize();
}

// sudo asks for the password only once.
using var sudo = usesSudo ? new Timer(_ => Process.Start("sudo", "-n -v").Dispose(), null, 60_000, 60_000) : null;
using (new Timer(_ => run.PrintRunningJobs(), null, 20_000, 20_000))
{
    if ((programs.Length == 0 || run.Prepare(["scripts/dev/install.sh", .. programs]))
        && run.Prepare("dotnet", "tool", "restore", "--ignore-failed-sources"))
    {
        await RunAsync(Phase.Building);
        await RunAsync(Phase.Computing);
        var background = RunAsync(Phase.Background);
        // Jobs on Windows keep the normal priority, and would delay the clusters.
        if (OperatingSystem.IsWindows())
        {
            await background;
        }

        await RunAsync(Phase.Clusters);
        await RunAsync(Phase.Alone);
        await background;
    }
}

return run.Summarize();

Task RunAsync(Phase phase) =>
    builds.Any(run.HasFailed) ? Task.CompletedTask : run.RunAsync(phase, [.. suites.In(phase)]);
