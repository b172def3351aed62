namespace Runner;

/// <summary>The tests of a <see cref="Tier"/> that one argument selects.</summary>
/// <param name="Minutes">The approximate duration on two cores, without the first build.</param>
/// <param name="Programs">What scripts/dev/install.sh installs first. Such a part needs Linux.</param>
/// <param name="Filter">Selects the part's tests by their traits. A trait of a method can override that
/// of its class.</param>
internal sealed record Part(
    string Name, int Minutes, string Purpose, string Programs = "", string Filter = "")
{
    /// <summary>The filter of a plain dotnet test: the parts standard and extended.</summary>
    public const string Plain = $"Runs!=alone&Tier!=faults&Tier!=long&{SdkOnly}";

    private const string SdkOnly = "Tier!=interop&Tier!=system&Tier!=packages&Tier!=releases&Tier!=domain";
    private const int BuildMinutes = 3;
    private const int CiMinutes = 21;

    public static readonly Part[] All =
    [
        new("standard", 2, "unit tests and quick tests of real clusters",
            Filter: $"{Plain}&Tier!=extended"),
        new("extended", 15, "the checker, all simulators, and slower tests",
            Filter: $"{Plain}&Tier=extended"),
        new("faults", 15, "tests of failures, restarts, restores and expiries",
            Filter: $"(Tier=faults|Runs=alone)&{SdkOnly}"),
        new("interop", 20, "tests with etcd, other clients, Chromium and S3",
            "conda etcd compiler clients", "Tier=interop&Tier!=system&Tier!=domain"),
        new("system", 15, "tests that need root: networks, disks and services",
            "etcd compiler system machines", "Tier=system&Tier!=chart"),
        new("domain", 8, "logins with domain accounts, against Samba's domain controller",
            "clients domain", "Tier=domain"),
        new("long", 15, "long variants, large scenarios of the checker, random seeds",
            Filter: "Tier=long"),
        new("shells", 10, "the module's specs in PowerShell 7.4", "pwsh74"),
        new("remoting", 45, "clusters that the module installs over SSH",
            "conda etcd compiler system machines previous"),
        new("releases", 12, "scripts and locks of 0.8.0, a rolling upgrade, and a move from Vault",
            "previous vault", "Tier=releases"),
        new("chart", 20, "the image and the Helm chart in real pods, and logins of pods",
            "compiler image kubernetes old-chart", "Tier=chart"),
        new("packages", 15, "the release for this machine", "etcd system release signing", "Tier=packages"),
        new("native", 35, "all end-to-end suites with the native build",
            "conda etcd compiler clients system machines domain"),
        new("windows", 15, "tests of the Windows build under Wine", "wine"),
        new("mutants", 10, "planted bugs, which the tests must find"),
    ];

    /// <summary>What --ci runs of shells.</summary>
    private static readonly Part OldestShell =
        new("oldest-shell", 1, "the main specs in PowerShell 7.4", "pwsh74");

    /// <summary>The clusters of --ci use the native build. Linux users get it, and its quick start saves
    /// more time than its compilation takes.</summary>
    private static readonly Part NativeNodes =
        new("native-nodes", 3, "the native build in all clusters", "compiler");

    /// <summary>Returns the parts that an argument stands for; none if it is unknown.</summary>
    public static Part[] Named(string name) => name switch
    {
        "all" => All,
        "quick" => Named("standard"),
        "ci" =>
        [
            .. Named("extended"), MainCasesOf("faults"), MainCasesOf("interop"), MainCasesOf("system"),
            MainCasesOf("domain"), OldestShell, NativeNodes,
        ],
        _ => Array.Find(Tier.All, tier => tier.Name == name)?.Parts
            ?? Array.FindAll(All, part => part.Name == name),
    };

    /// <summary>Returns the approximate duration of a run with these arguments in a new clone.</summary>
    public static int MinutesOf(IEnumerable<string> names) =>
        BuildMinutes + names.Sum(name => name == "ci" ? CiMinutes : Named(name).Sum(part => part.Minutes));

    private static Part MainCasesOf(string name)
    {
        var part = Named(name).Single();
        return part with { Filter = $"{part.Filter}&Tier=ci" };
    }
}
