using static Runner.Phase;

namespace Runner;

/// <summary>Phases run one after another, so that work that only computes does not delay live clusters.</summary>
internal enum Phase
{
    Building,
    Computing,
    Clusters,
    Alone,
}

/// <param name="Programs">What scripts/dev/install.sh installs first. Such a tier needs Linux.</param>
/// <param name="Filter">Selects the tier's tests by their traits. A trait of a method can raise the tier of its class.</param>
internal sealed record Tier(string Name, string Purpose, string Programs = "", string Filter = "");

/// <param name="Command">With <see cref="ReportFile"/> in an argument, the job is a suite of tests. Otherwise it is a step.</param>
internal sealed record Job(string Name, params string[] Command)
{
    /// <summary>Stands for the job's folder in TestResults.</summary>
    public const string Evidence = "{job}";

    public const string ReportFile = Evidence + ".xml";

    public bool IsRoot { get; init; }

    /// <summary>Whether nodes skip their warm-up and delay recompilation.</summary>
    public bool TunesNodes { get; init; } = true;

    public Dictionary<string, string> Variables { get; init; } = [];

    /// <summary>Jobs with the same queue run one after another, and end at the first failed step.</summary>
    public string Queue { get; init; } = Name;
}

/// <summary>The table of all tiers and suites.</summary>
internal sealed class Suites(IReadOnlyList<Tier> chosen)
{
    public static readonly Tier[] Tiers =
    [
        new("standard", "the default; needs only the .NET SDK", Filter: (string)AppContext.GetData("StandardTests")!),
        new("quick", "a part of it, for use during development"),
        new("faults", "tests that mostly wait for failures, restarts and expiries", Filter: "(Tier=faults|Runs=alone)&Tier!=interop&Tier!=system&Tier!=packages"),
        new("interop", "tests with etcd, other clients, Chromium and S3", "conda etcd compiler clients", "Tier=interop&Tier!=system"),
        new("system", "tests that need root: networks, disks and services", "etcd compiler system", "Tier=system&Tier!=chart"),
        new("remoting", "clusters that the module installs over SSH", "etcd compiler system machines"),
        new("chart", "the Helm chart, and logins of pods", "compiler system kubernetes", "Tier=chart"),
        new("packages", "the release for this machine", "etcd system release", "Tier=packages"),
        new("native", "tests of the native build", "conda etcd compiler clients system"),
        new("windows", "tests of the Windows build under Wine", "wine"),
        new("mutants", "planted bugs, which the simulators must find"),
    ];

    private const string Wine = "tests/EndToEnd/Windows/Wine";

    private static readonly string[] Pwsh = ["dotnet", "pwsh", "-NoProfile", "-File"];
    private static readonly string[] Pester = [.. Pwsh, "scripts/dev/test-module.ps1", "-ResultPath", Job.ReportFile];

    /// <summary>The native build can differ where code uses reflection or libraries.</summary>
    private static readonly string NativeTests = Named(
        ".AuthReferenceTests. .BackupTests. .BackupHistoryTests. .BackupStoreTests. .ClusterKeyTests. .ConfigFileTests. .DiscoveryTests. "
        + ".JsonReferenceTests. .MetricsTests. .ObservingTests. .ReplayTests. .SnapshotTests. .TlsTests. .WorkloadTests.");

    /// <summary>Long jobs come first in each phase.</summary>
    private (string Tiers, Phase Phase, Job Job)[] Table =>
    [
        ("any", Building, new("build", "dotnet", "build", Has("full") ? "Mixed.sln" : "tests/Quick.slnf", "-c", "Release", "-v", "quiet")),
        ("strict", Building, new("format-fsharp", "dotnet", "fantomas", "--check", "Core.FSharp", "tests")),
        ("strict", Building, new("format-csharp", "dotnet", "format", "whitespace", ".", "--folder", "--exclude", "artifacts", "**/obj/**", "--verify-no-changes")),

        // All builds of the programs share intermediate files.
        ("full", Computing, new("programs", [.. Pwsh, "scripts/build.ps1"])),
        ("packages", Computing, new("release", "tests/EndToEnd/Compat/Packaging/make-packages.sh") { Queue = "programs" }),
        ("native", Computing, new("native-programs", "scripts/build-native.sh") { Queue = "programs" }),
        ("windows", Computing, new("windows-programs", $"{Wine}/build.sh") { Queue = "programs" }),
        ("mutants", Computing, new("planted-bugs", "tests/Simulation/Mutants/build.sh")),
        ("mutants", Computing, Mutants("Node.Simulation")),
        ("mutants", Computing, Mutants("Core.Simulation")),
        ("mutants", Computing, Mutants("Core.Exhaustive")),
        ("standard", Computing, Xunit("tests/Simulation/Node.Simulation")),
        ("standard", Computing, Xunit("tests/Simulation/Core.Exhaustive")),
        ("standard quick", Computing, Xunit("tests/Unit/Core.FSharp.Tests")),
        ("standard", Computing, Xunit("tests/Unit/Fuzz")),
        ("standard", Computing, Xunit("tests/Simulation/Core.Simulation") with { Variables = new() { ["KV_SIM_SEEDS"] = "500" } }),
        ("standard", Computing, Xunit("tests/Unit/Damage")),
        ("standard", Computing, Xunit("tests/Unit/Checking.Tests")),
        ("quick", Computing, Xunit("tests/Simulation/Core.Simulation", "-quick", "DisplayName~seeds") with { Variables = new() { ["KV_SIM_SEEDS"] = "100" } }),
        ("quick", Computing, Xunit("tests/EndToEnd/PSModule.Tests", "-quick", Named(".Surface. .Values. .Help. DocsTests"))),
        ("interop", Computing, new("workflows", ["artifacts/conda/bin/actionlint", .. Directory.GetFiles(".github/workflows")])),

        Live("interop", "Compat", "-interop"),
        Live("system packages", "Compat", "-root", isRoot: true),
        Live("standard faults", "PSModule.Tests"),
        ("standard", Clusters, new("Pester", Pester)),
        ("on-windows", Clusters, new("Windows", [.. Pester, "tests/EndToEnd/Windows"]) { Queue = "Pester" }),
        ("standard quick", Clusters, Xunit("tests/Unit/Node.CSharp.Tests")),
        Live("standard faults", "Compat"),
        ("windows", Clusters, UnderWine("EndToEnd/Pester")),
        ("windows", Clusters, UnderWine("EndToEnd/Windows")),
        ("windows", Clusters, UnderWine("Unit/Node.CSharp.Tests")),
        ("windows", Clusters, UnderWine("Simulation/Node.Simulation", "-method", "*.A_seed_is_*", "-method", "*.Seeds_that_once_failed_pass")),
        ("native", Clusters, Xunit("tests/EndToEnd/Compat", "-native", NativeTests) with
        {
            IsRoot = true, Variables = new() { ["KVNODE"] = Path.GetFullPath("artifacts/kvnode-native/kvnode") },
        }),
        Live("standard interop", "Ctl.CSharp.Tests"),
        Live("interop", "Browser"),
        Live("interop", "Differential"),
        Live("standard interop", "Client.Tests"),

        ("system", Alone, Xunit("tests/EndToEnd/Torture", "", Of("system")) with { IsRoot = true, TunesNodes = false }),
        ("faults interop", Alone, Xunit("tests/EndToEnd/Compat", "-alone", $"{Of("faults interop")}&Runs=alone", "xUnit.ParallelizeTestCollections=false")),
        // These mostly wait for leases, so several classes run side by side.
        ("faults interop packages", Alone, Xunit("tests/EndToEnd/Client.Tests", "-alone", $"{Of("faults interop packages")}&Runs=alone", Threads(2))),
        ("interop", Alone, Xunit("tests/EndToEnd/PSModule.Tests", "-interop", Of("interop"))),
        ("chart", Alone, Xunit("tests/EndToEnd/Torture", "-chart", Of("chart")) with { IsRoot = true }),
        ("remoting", Alone, new("Remoting", ["tests/EndToEnd/Remoting/run.sh", .. Pester, "-NoCluster", "tests/EndToEnd/Remoting"]) { IsRoot = true }),
    ];

    public IEnumerable<Job> In(Phase phase) => from row in Table where row.Phase == phase && row.Tiers.Split(' ').Any(Has) select row.Job;

    /// <summary>Runs tests of a built project. A test that hangs is reported by name, and ends only its suite.</summary>
    private static Job Xunit(string project, string suffix = "", string? filter = null, params string[] settings) => new(Path.GetFileName(project) + suffix,
    [
        "dotnet", "test", $"{project}/bin/Release/net10.0/{Path.GetFileName(project)}.dll", "--nologo",
        "--filter", $"({filter ?? Tiers[0].Filter}){(OperatingSystem.IsLinux() ? "" : "&Needs!=linux")}",
        "--blame-hang", "--blame-hang-timeout", "15m", "--blame-hang-dump-type", "none", "--results-directory", Job.Evidence,
        "--logger", $"trx;LogFileName={Job.ReportFile}", "--logger", "console;verbosity=minimal", "--", .. settings,
    ]);

    private static Job Mutants(string project) => Xunit($"artifacts/mutants/tests/Simulation/{project}", "-mutants", "Tier=mutants") with { Queue = "planted-bugs" };

    private static Job UnderWine(string folder, params string[] more) =>
        new($"{Path.GetFileName(folder)}-wine", [$"{Wine}/run.sh", Job.ReportFile, $"tests/{folder}", .. more]) { IsRoot = true };

    private static string Named(string parts) => string.Join('|', parts.Split(' ').Select(part => $"FullyQualifiedName~{part}"));

    private static string Threads(int minimum) => $"xUnit.MaxParallelThreads={Math.Max(minimum, Environment.ProcessorCount)}";

    private (string, Phase, Job) Live(string tiers, string project, string suffix = "", bool isRoot = false) =>
        (tiers, Clusters, Xunit($"tests/EndToEnd/{project}", suffix, $"{Of(tiers)}&Runs!=alone", Threads(project == "Compat" ? 4 : 2)) with { IsRoot = isRoot });

    /// <summary>Returns the filter for those of the tiers that were chosen.</summary>
    private string Of(string tiers) => $"({string.Join('|', chosen.Where(tier => tiers.Split(' ').Contains(tier.Name)).Select(tier => $"({tier.Filter})"))})";

    private bool Has(string name) => name switch
    {
        "any" => true,
        "full" => chosen.Any(tier => tier.Name != "quick"),
        "strict" => Has("standard") && Environment.GetEnvironmentVariable("STRICT_BUILD") == "1",
        "on-windows" => Has("standard") && OperatingSystem.IsWindows(),
        _ => chosen.Any(tier => tier.Name == name),
    };
}
