using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Runner;

/// <summary>Runs jobs, and keeps their logs and reports in a folder.</summary>
internal sealed class TestRun
{
    /// <summary>Tunes .NET for short runs of many processes. DefaultsTests runs a cluster without any of this.</summary>
    private static readonly Dictionary<string, string> Tuning = new()
    {
        // Profile-guided optimization takes a quarter of the compilers' time.
        ["DOTNET_TieredPGO"] = "0",
        // Recompile methods after 1,000 calls instead of 30, or 200 in kvnode.
        ["DOTNET_TC_CallCountThreshold"] = "3E8",
        // Protecting compiled code takes 5% of the startup time, and spinning a third of an idle process's CPU time.
        ["DOTNET_EnableWriteXorExecute"] = "0",
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
        // Reusing the build processes of an earlier run fails if they end together with their terminal.
        ["MSBUILDDISABLENODEREUSE"] = "1",
        // In the background, a suite can need more than the default of 90 seconds to start.
        ["VSTEST_CONNECTION_TIMEOUT"] = "900",
        ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
        ["POWERSHELL_TELEMETRY_OPTOUT"] = "1",
        ["POWERSHELL_UPDATECHECK"] = "Off",
    };

    /// <summary>Most nodes run for only a few seconds, so they start counting calls after two
    /// seconds.</summary>
    private static readonly Dictionary<string, string> NodeTuning =
        new() { ["DOTNET_TC_CallCountingDelayMs"] = "7D0" };

    private readonly ConcurrentDictionary<string, Report> _reports = new();
    private readonly ConcurrentDictionary<string, Stopwatch> _running = new();
    private readonly string _logs;

    public TestRun(string logs)
    {
        Directory.CreateDirectory(logs).Delete(recursive: true);
        _logs = Directory.CreateDirectory(logs).FullName;
    }

    public bool HasFailed(string job) => _reports.TryGetValue(job, out var report) && report.Failures.Count > 0;

    /// <summary>Runs a command in the foreground, where sudo can ask for a password.</summary>
    public bool Prepare(params string[] command)
    {
        using var process = Process.Start(OperatingSystem.IsWindows() ? new ProcessStartInfo(command[0], command[1..]) : new("env", command))!;
        var title = string.Join(' ', command);
        _running[title] = Stopwatch.StartNew();
        process.WaitForExit();
        _running.TryRemove(title, out _);
        _reports[command[0]] = Report.OfStep(title, process.ExitCode, []);
        return process.ExitCode == 0;
    }

    public void PrintRunningJobs()
    {
        var jobs = _running.Select(job => $"{job.Key} ({job.Value.Elapsed.TotalSeconds:0} s)")
            .Order()
            .ToList();
        if (jobs.Count > 0)
        {
            Console.WriteLine($"   ... running: {string.Join(", ", jobs)}");
        }
    }

    /// <summary>Runs the jobs of a phase side by side, and prints what the phase has cost.</summary>
    public async Task RunAsync(Phase phase, Job[] jobs)
    {
        if (jobs.Length == 0)
        {
            return;
        }

        Console.WriteLine($"== {phase}: {string.Join(", ", jobs.Select(job => job.Name))}");
        var (clock, before) = (Stopwatch.StartNew(), MachineTime.BusySeconds());
        var lanes = phase switch
        {
            Phase.Alone => 1,
            // These tests spend much of their time waiting.
            Phase.Clusters => Environment.ProcessorCount + 1,
            _ => Environment.ProcessorCount,
        };
        await Parallel.ForEachAsync(
            jobs.GroupBy(job => job.Queue),
            new ParallelOptions { MaxDegreeOfParallelism = lanes },
            (queue, _) => RunQueueAsync(queue, phase));
        var busy = MachineTime.BusySeconds() - before;
        Console.WriteLine(
            $"   {phase} took {clock.Elapsed.TotalSeconds:0} s, and {busy:0} s of the machine's CPU time");
    }

    private async ValueTask RunQueueAsync(IEnumerable<Job> queue, Phase phase)
    {
        foreach (var job in queue)
        {
            var (path, clock) = (Path.Combine(_logs, job.Name), Stopwatch.StartNew());
            _running[job.Name] = clock;
            var evidence = Directory.CreateDirectory(path);
            var (exitCode, log) = await ExecuteAsync(job, path, phase);
            _running.TryRemove(job.Name, out _);
            var isSuite = job.Command.Any(argument => argument.Contains(Job.ReportFile, StringComparison.Ordinal));
            var report = _reports[job.Name] = isSuite
                ? Report.OfSuite(job.Name, exitCode, log, File.Exists($"{path}.xml") ? await File.ReadAllTextAsync($"{path}.xml") : "")
                : Report.OfStep(job.Name, exitCode, log);
            var result = isSuite ? $"{report.Passed} of {report.Passed + report.Failures.Count} tests passed" : exitCode == 0 ? "done" : "FAILED";
            Console.WriteLine(string.Join('\n', [
                .. HasFailed(job.Name) ? log : [],
                $"   {job.Name}: {result} ({clock.Elapsed.TotalSeconds:0} s)",
                .. report.Slowest]));
            Tidy(evidence, keepsLogs: isSuite && HasFailed(job.Name));
            if (!isSuite && exitCode != 0)
            {
                return;
            }
        }
    }

    /// <summary>Prints the failures and the sum of the results, and returns the exit code.</summary>
    public int Summarize()
    {
        var (passed, failures) = (_reports.Values.Sum(report => report.Passed), _reports.Values.SelectMany(report => report.Failures).ToList());
        string[] hint = failures.Count > 0 ? [$"Logs, reports and the recordings of the nodes are in {Path.GetRelativePath(".", _logs)}"] : [];
        var summary = string.Join('\n', [.. failures, .. hint, $"{passed} passed, {failures.Count} failed\n"]);
        File.WriteAllText(Path.Combine(_logs, "summary.txt"), summary);
        Console.Write(summary);
        return failures.Count > 0 || passed == 0 ? 1 : 0;
    }

    private static void Tidy(DirectoryInfo evidence, bool keepsLogs)
    {
        try
        {
            if (!keepsLogs)
            {
                evidence.Delete(recursive: true);
                return;
            }

            var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
            evidence.GetFiles("*", options).Where(file => file.Extension is not (".log" or ".rec")).ToList().ForEach(file => file.Delete());
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            Console.WriteLine($"   cannot clean up {evidence.Name}: {problem.Message}");
        }
    }

    private static async Task<(int ExitCode, string[] Log)> ExecuteAsync(Job job, string path, Phase phase)
    {
        var more = phase >= Phase.Clusters && job.TunesNodes ? NodeTuning : [];
        string[] priority = phase == Phase.Background ? ["nice", "-n", "10"] : [];
        var command = Array.ConvertAll(job.Command, argument => argument.Replace(Job.Evidence, path, StringComparison.Ordinal));
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"{string.Join(' ', command.Select(argument => $"\"{argument}\""))} <nul >\"{path}.log\" 2>&1\"")
            : new ProcessStartInfo("bash", [
                "tests/Support/Runner/isolate.sh", $"{path}.log", job.IsRoot ? "root" : "user",
                .. priority, .. command]);
        foreach (var (name, value) in Tuning.Concat(more).Concat(job.Variables).Append(new("TEST_NODE_LOGS", path)))
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        // Ctrl+C reaches the job by itself, but SIGTERM only this process. The delay keeps the next job from starting.
        using var termination = OperatingSystem.IsWindows() ? null
            : PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Process.Start("sh", ["-c", $"(sleep 1; kill {process.Id}) &"]).Dispose());
        await process.WaitForExitAsync();
        // On Windows, a compiler server may still have the file open.
        using var log = new StreamReader(File.Open($"{path}.log", FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return (process.ExitCode, (await log.ReadToEndAsync()).TrimEnd().Split('\n'));
    }
}
