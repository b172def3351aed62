using static Runner.Phase;

namespace Runner;

/// <summary>All phases except <see cref="Background"/> run one after another, so that work that only
/// computes does not delay live clusters.</summary>
internal enum Phase
{
    Building,
    Computing,

    /// <summary>Short tests without timers. They have a low priority, and continue during the next two
    /// phases, whose tests often leave the processors idle. A long test would count as hung here.</summary>
    Background,
    Clusters,
    Alone,
}

/// <param name="Command">With <see cref="ReportFile"/> in an argument, the job is a suite of tests. Otherwise it is a step.</param>
internal sealed record Job(string Name, params string[] Command)
{
    /// <summary>Stands for the job's folder in TestResults.</summary>
    public const string Evidence = "{job}";

    public const string ReportFile = Evidence + ".xml";

    public bool IsRoot { get; init; }

    /// <summary>Whether nodes delay recompilation.</summary>
    public bool TunesNodes { get; init; } = true;

    public Dictionary<string, string> Variables { get; init; } = [];

    /// <summary>Jobs with the same queue run one after another, and end at the first failed step.</summary>
    public string Queue { get; init; } = Name;
}

/// <summary>The table of all suites.</summary>
internal sealed class Suites(IReadOnlyList<Part> chosen)
{
    private const string Chart = "tests/EndToEnd/Torture/Chart";
    private const string Remoting = "tests/EndToEnd/Remoting";
    private const string Specs = "tests/EndToEnd/Pester";
    private const string Wine = "tests/EndToEnd/Windows/Wine";

    private static readonly string[] Pwsh = ["dotnet", "pwsh", "-NoProfile", "-File"];
    private static readonly string[] TestModule =
        ["scripts/dev/test-module.ps1", "-NoBuild", "-ResultPath", Job.ReportFile];

    private static readonly string[] Pester = [.. Pwsh, .. TestModule];

    /// <summary>The specs that depend most on the version of PowerShell or of its libraries.</summary>
    private static readonly string[] MainSpecs =
        ["Engine", "Values", "DriveSafety", "LockSafety", "Libraries"];

    /// <summary>The parts whose end-to-end suites run again with the native build.</summary>
    private static readonly string[] NativeParts =
        ["standard", "extended", "faults", "interop", "system", "domain"];

    private static Dictionary<string, string> NativeNode =>
        new() { ["KVNODE"] = Path.GetFullPath("artifacts/kvnode-native/kvnode") };

    /// <summary>Debug symbols take a quarter of the time, and only crash dumps need them.</summary>
    private static Job NativeBuildWithoutSymbols => new(
        "native-programs",
        "scripts/build-native.sh", "artifacts/kvnode-native", "", "-p:NativeDebugSymbols=false")
    {
        Queue = "programs",
    };

    /// <summary>Whether KVNODE names a build, which the part chart then uses.</summary>
    private static bool HasGivenNode => Environment.GetEnvironmentVariable("KVNODE") is { Length: > 0 };

    /// <summary>Parts that need only the SDK compile nothing to native code.</summary>
    private string[] BuildPrograms =>
        OperatingSystem.IsWindows() ? [.. Pwsh, "scripts/build.ps1"]
        : chosen.Any(part => part.Programs.Length > 0) ? ["scripts/build.sh"]
        : ["scripts/build.sh", "--quick"];

    /// <summary>Long jobs come first in each phase.</summary>
    private (string Parts, Phase Phase, Job Job)[] Table =>
    [
        ("product", Building, new("build", "dotnet", "build", Has("solution") ? "Mixed.sln" : "tests/Standard.slnf", "-c", "Release", "-v", "quiet")),
        ("strict", Building, new("format-fsharp", "dotnet", "fantomas", "--check", "Core.FSharp", "tests")),
        ("strict", Building, new("format-csharp", "dotnet", "format", "whitespace", ".", "--folder", "--exclude", "artifacts", "**/obj/**", "--verify-no-changes")),

        // All builds of the programs share intermediate files.
        ("product", Computing, new("programs", BuildPrograms)),
        ("packages", Computing, new("release", "tests/EndToEnd/Server.Tests/Packaging/make-packages.sh") { Queue = "programs" }),
        ("native-build", Computing, new("native-programs", "scripts/build-native.sh") { Queue = "programs" }),
        ("native-build-for-ci", Computing, NativeBuildWithoutSymbols),
        ("chart", Computing, new("images", $"{Chart}/make-images.sh") { Queue = "programs" }),
        ("windows", Computing, new("windows-programs", $"{Wine}/build.sh") { Queue = "programs" }),
        ("mutants", Computing, new("planted-bugs", "tests/Simulation/Mutants/build.sh")),
        ("mutants", Computing, Mutants("Simulation/Node.Simulation")),
        ("mutants", Computing, Mutants("Simulation/Core.Simulation")),
        ("mutants", Computing, Mutants("Simulation/Core.Exhaustive")),
        ("mutants", Computing, Mutants("Simulation/Client.Simulation")),
        ("mutants", Computing, Mutants("Unit/Core.FSharp.Tests")),
        InProcess("standard extended long", Computing, "Unit/Node.CSharp.Tests"),
        ("long", Computing, Xunit("tests/Simulation/Core.Exhaustive", "-long", Of("long"))),
        ("long", Computing, Xunit("tests/Simulation/Client.Simulation", "-long", Of("long"))),
        ("long", Computing, Xunit("tests/Simulation/Node.Simulation", "-long", Of("long"))),
        ("long", Computing, Xunit("tests/Unit/Core.FSharp.Tests", "-long")),
        ("extended", Computing, Xunit("tests/Unit/Access.Tests")),
        ("extended", Computing, Xunit("tests/Unit/Deployment.Tests")),
        ("extended", Computing, Xunit("tests/Unit/Fuzz")),
        ("extended", Computing, Xunit("tests/Unit/Damage")),
        ("interop", Computing, new("workflows", ["artifacts/conda/bin/actionlint", .. Directory.GetFiles(".github/workflows")])),
        ("interop", Computing, new("shell-scripts", "scripts/dev/check-scripts.sh")),
        ("interop", Computing, new("console-source", "scripts/dev/check-console.sh")),

        InProcess("standard extended", Background, "Unit/Core.FSharp.Tests"),
        ("extended", Background, Xunit("tests/Simulation/Node.Simulation")),
        ("extended", Background, Xunit("tests/Simulation/Core.Exhaustive")),
        InProcess("standard extended", Background, "Simulation/Client.Simulation"),
        ("extended", Background, Xunit("tests/Simulation/Core.Simulation") with
        {
            Variables = new() { ["KV_SIM_SEEDS"] = "500" },
        }),
        ("extended", Background, Xunit("tests/Unit/Checking.Tests")),

        ("remoting", Clusters, OnMachines(
            "Remoting", "Certificates", "Cluster", "Disasters", "Drill", "Replacement", "Theft", "Years")),
        ("shells", Clusters, InShell("Pester-7.4", "pwsh74")),
        Live("interop", "Server.Tests", "-interop"),
        Live("system packages", "Server.Tests", "-root", isRoot: true),
        Live("system", "PSModule.Tests", "-root", isRoot: true),
        Live("system", "Client.Tests", "-root", isRoot: true),
        ("extended", Clusters, new("Pester-extended", [.. Pester, "-Tier", "extended"])),
        ("all-faults", Clusters, new("Pester-faults", [.. Pester, "-Tier", "faults"])),
        ("on-windows", Clusters, new("Windows", [.. Pester, "tests/EndToEnd/Windows"]) { Queue = "Pester-extended" }),
        ("long", Clusters, new("Pester-long", [.. Pester, $"{Specs}/DriveDifferential.Tests.ps1"])
        {
            Variables = new() { ["KV_DRIVE_COMMANDS"] = "2500" },
        }),
        ("standard", Clusters, new("Pester", [.. Pester, "-Tier", "standard"])),
        Live("long", "Server.Tests", "-long"),
        Live("extended faults", "Server.Tests"),
        Live("extended faults", "PSModule.Tests"),
        ("windows", Clusters, UnderWine("EndToEnd/Pester")),
        ("windows", Clusters, UnderWine("EndToEnd/Windows")),
        ("windows", Clusters, UnderWine("EndToEnd/Server.Tests")),
        ("windows", Clusters, UnderWine("EndToEnd/Ctl.CSharp.Tests")),
        ("windows", Clusters, UnderWine("Unit/Node.CSharp.Tests")),
        ("windows", Clusters, UnderWine("Simulation/Node.Simulation", "-method", "*.A_seed_is_*", "-method", "*.Seeds_that_once_failed_pass")),
        Live("standard extended interop", "Ctl.CSharp.Tests"),
        Live("interop", "Browser"),
        Live("interop", "Differential"),
        Live("standard extended interop", "Client.Tests"),
        ("oldest-shell", Clusters, InShell("Pester-7.4-short", "pwsh74", MainSpecs)),
        ("system remoting", Clusters, OnMachines("Remoting-short", "Install")),
        ("native", Clusters, OnMachines("Remoting-builds", "Builds")),

        ("system", Alone, Xunit("tests/EndToEnd/Torture", "", Of("system")) with { IsRoot = true, TunesNodes = false }),
        ("faults interop", Alone, Xunit("tests/EndToEnd/Server.Tests", "-alone", $"{Of("faults interop")}&Runs=alone", "xUnit.ParallelizeTestCollections=false")),
        // These mostly wait for leases, so several classes run side by side.
        ("faults interop packages", Alone, Xunit(
            "tests/EndToEnd/Client.Tests", "-alone",
            $"{Of("faults interop packages")}&Runs=alone", Threads(3))),
        ("interop", Alone, Xunit("tests/EndToEnd/PSModule.Tests", "-interop", Of("interop"))),
        ("releases", Alone, Xunit("tests/EndToEnd/Client.Tests", "-releases", Of("releases"))),
        ("domain", Alone, InDomain("Client.Tests")),
        ("browser-domain", Alone, InDomain("Browser")),
        ("chart", Alone, InPods(Xunit("tests/EndToEnd/Torture", "-chart", Of("chart")))),
    ];

    public IEnumerable<Job> In(Phase phase)
    {
        var jobs = from row in Table where row.Phase == phase && row.Parts.Split(' ').Any(Has) select row.Job;
        if (phase < Clusters)
        {
            return jobs;
        }

        if (Has("native-nodes"))
        {
            jobs = jobs.Select(job => job with { Variables = new([.. job.Variables, .. NativeNode]) });
        }

        return Has("native") ? OnNativeBuild(phase).Concat(jobs) : jobs;
    }

    private static IEnumerable<Job> OnNativeBuild(Phase phase) =>
        from job in new Suites([.. NativeParts.SelectMany(Part.Named)]).In(phase)
        select job with
        {
            Name = $"{job.Name}-native",
            Queue = $"{job.Queue}-native",
            Variables = NativeNode,
        };

    /// <summary>Runs tests of a built project. A test that hangs is reported by name, and ends only its suite.</summary>
    private static Job Xunit(string project, string suffix = "", string? filter = null, params string[] settings) => new(Path.GetFileName(project) + suffix,
    [
        "dotnet", "test", $"{project}/bin/Release/net11.0/{Path.GetFileName(project)}.dll", "--nologo",
        "--filter", $"({filter ?? Part.Plain}){(OperatingSystem.IsLinux() ? "" : "&Needs!=linux")}",
        "--blame-hang", "--blame-hang-timeout", "15m", "--blame-hang-dump-type", "none", "--results-directory", Job.Evidence,
        "--logger", $"trx;LogFileName={Job.ReportFile}", "--logger", "console;verbosity=minimal", "--", .. settings,
    ]);

    private static Job Mutants(string path) =>
        Xunit($"artifacts/mutants/tests/{path}", "-mutants", "Tier=mutants") with { Queue = "planted-bugs" };

    private static Job UnderWine(string folder, params string[] more) =>
        new($"{Path.GetFileName(folder)}-wine", [$"{Wine}/run.sh", Job.ReportFile, $"tests/{folder}", .. more]) { IsRoot = true };

    private static Job InPods(Job job) => job with
    {
        Command = [$"{Chart}/run.sh", .. job.Command],
        IsRoot = true,
        Variables = HasGivenNode ? [] : NativeNode,
    };

    private static Job OnMachines(string name, params string[] specs)
    {
        var files = specs.Select(spec => $"{Remoting}/{spec}.Tests.ps1");
        return new(name, [$"{Remoting}/run.sh", .. Pester, "-NoCluster", .. files]) { IsRoot = true };
    }

    /// <summary>Runs these specs, or all, in a PowerShell from scripts/dev/install.sh.</summary>
    private static Job InShell(string name, string shell, params string[] specs)
    {
        var files = specs.Select(spec => $"{Specs}/{spec}.Tests.ps1");
        return new(name, [$"artifacts/{shell}/pwsh", "-NoProfile", "-File", .. TestModule, .. files]);
    }

    private static string Threads(int minimum) => $"xUnit.MaxParallelThreads={Math.Max(minimum, Environment.ProcessorCount)}";

    /// <summary>The tests run one after another, because they share the file with the tickets.</summary>
    private Job InDomain(string project)
    {
        var job = Xunit(
            $"tests/EndToEnd/{project}", "-domain", Of("domain"), "xUnit.ParallelizeTestCollections=false");
        return job with { Command = ["tests/EndToEnd/Domain/run.sh", .. job.Command], IsRoot = true };
    }

    private (string, Phase, Job) InProcess(string parts, Phase phase, string project) =>
        (parts, phase, Xunit($"tests/{project}", "", Of(parts)));

    private (string, Phase, Job) Live(string parts, string project, string suffix = "", bool isRoot = false) =>
        (parts, Clusters, Xunit($"tests/EndToEnd/{project}", suffix, $"{Of(parts)}&Runs!=alone", Threads(project == "Server.Tests" ? 4 : 2)) with { IsRoot = isRoot });

    /// <summary>Returns the filter for those of the parts that were chosen.</summary>
    private string Of(string parts) => $"({string.Join('|', chosen.Where(part => parts.Split(' ').Contains(part.Name)).Select(part => $"({part.Filter})"))})";

    private bool Has(string name) => name switch
    {
        // The planted bugs have their own build.
        "product" => chosen.Any(part => part.Name != "mutants"),
        "solution" => chosen.Any(part => part.Name is not ("standard" or "shells" or "mutants")),
        "strict" => Has("standard") && Environment.GetEnvironmentVariable("STRICT_BUILD") == "1",
        "native-build" => Has("native") || (Has("chart") && !HasGivenNode),
        "native-build-for-ci" => Has("native-nodes") && !Has("native-build"),
        "browser-domain" => HasAllCasesOf("domain"),
        "all-faults" => HasAllCasesOf("faults"),
        "on-windows" => Has("extended") && OperatingSystem.IsWindows(),
        _ => chosen.Any(part => part.Name == name),
    };

    /// <summary>Whether the whole part was chosen. --ci chooses only its main cases.</summary>
    private bool HasAllCasesOf(string name) => chosen.Contains(Part.Named(name).Single());
}
