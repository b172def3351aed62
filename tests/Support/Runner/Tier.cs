namespace Runner;

/// <param name="Minutes">The approximate duration on two cores, without the first build.</param>
/// <param name="Programs">What scripts/dev/install.sh installs first. Such a tier needs Linux.</param>
/// <param name="Filter">Selects the tier's tests by their traits. A trait of a method can raise the tier of its
/// class.</param>
internal sealed record Tier(string Name, int Minutes, string Purpose, string Programs = "", string Filter = "")
{
    /// <summary>The filter of a plain dotnet test: the tiers standard and extended.</summary>
    public const string Plain = $"Runs!=alone&Tier!=faults&Tier!=long&{SdkOnly}";

    private const string SdkOnly = "Tier!=interop&Tier!=system&Tier!=packages&Tier!=releases&Tier!=domain";
    private const int BuildMinutes = 3;
    private const int CiMinutes = 23;

    public static readonly Tier[] All =
    [
        new("standard", 2, "the default, also --quick; needs only the .NET SDK", Filter: $"{Plain}&Tier!=extended"),
        new("extended", 12, "the checker, all simulators, and slower tests", Filter: $"{Plain}&Tier=extended"),
        new("faults", 10, "tests that mostly wait for failures, restarts and expiries",
            Filter: $"(Tier=faults|Runs=alone)&{SdkOnly}"),
        new("interop", 20, "tests with etcd, other clients, Chromium and S3",
            "conda etcd compiler clients", "Tier=interop&Tier!=system&Tier!=domain"),
        new("system", 15, "tests that need root: networks, disks and services",
            "etcd compiler system machines", "Tier=system&Tier!=chart"),
        new("domain", 8, "logins with domain accounts, against Samba's domain controller",
            "clients domain", "Tier=domain"),
        new("long", 10, "long variants, large scenarios of the checker, random seeds",
            Filter: "Tier=long"),
        new("shells", 15, "the module's specs in PowerShell 7.2 and 7.4", "pwsh72 pwsh74"),
        new("remoting", 45, "clusters that the module installs over SSH",
            "conda etcd compiler system machines previous"),
        new("releases", 12, "scripts and locks of 0.7.0, and a rolling upgrade", "previous", "Tier=releases"),
        new("chart", 20, "the image and the Helm chart in real pods, and logins of pods",
            "compiler image kubernetes old-chart", "Tier=chart"),
        new("packages", 15, "the release for this machine", "etcd system release signing", "Tier=packages"),
        new("native", 35, "all end-to-end suites with the native build",
            "conda etcd compiler clients system machines domain"),
        new("windows", 15, "tests of the Windows build under Wine", "wine"),
        new("mutants", 10, "planted bugs, which the tests must find"),
    ];

    /// <summary>The part of the tier shells that --ci runs.</summary>
    private static readonly Tier OldestShell =
        new("oldest-shell", 1, "the main specs in PowerShell 7.2", "pwsh72");

    /// <summary>The part of the tier native that --ci runs.</summary>
    private static readonly Tier ShortNative =
        new("short-native", 3, "one cluster of the native build", "compiler");

    /// <summary>The list for --help.</summary>
    public static string Usage =>
        string.Concat(All.Select(tier => $"  --{tier.Name,-10}{tier.Purpose}\n"))
        + "  --ci        extended, and the main cases of faults, interop, system, domain, shells and native\n"
        + "  --all       all tiers";

    /// <summary>Returns the tiers that an argument stands for; none if it is unknown.</summary>
    public static Tier[] Named(string name) => name switch
    {
        "all" => All,
        "quick" => Named("standard"),
        "ci" =>
        [
            .. Named("extended"), MainCasesOf("faults"), MainCasesOf("interop"), MainCasesOf("system"),
            MainCasesOf("domain"), OldestShell, ShortNative,
        ],
        _ => Array.FindAll(All, tier => tier.Name == name),
    };

    /// <summary>Returns the approximate duration of a run with these arguments in a new clone.</summary>
    public static int MinutesOf(IEnumerable<string> names) =>
        BuildMinutes + names.Sum(name => name == "ci" ? CiMinutes : Named(name).Sum(tier => tier.Minutes));

    private static Tier MainCasesOf(string name)
    {
        var tier = Named(name).Single();
        return tier with { Filter = $"{tier.Filter}&Tier=ci" };
    }
}
