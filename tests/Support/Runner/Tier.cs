namespace Runner;

/// <summary>Groups the tests by what they need.</summary>
internal sealed record Tier(string Name, string Needs, params string[] PartNames)
{
    public static readonly Tier[] All =
    [
        new("standard", "the .NET SDK; the default, also --quick", "standard"),
        new("slow", "the .NET SDK", "extended", "faults", "long"),
        new("tools", "Linux and other programs", "interop", "shells", "releases", "mutants"),
        new("root", "Linux, other programs and root", "system", "domain", "remoting"),
        new("builds", "Linux, other programs, root and compilers", "native", "packages", "chart", "windows"),
    ];

    /// <summary>The list for --help.</summary>
    public static string Usage =>
        string.Concat(All.Select(tier => tier.Describe()))
        + "  --ci          extended, and the main cases of faults, interop, system, domain and shells,\n"
        + "                with the native build\n"
        + "  --all         all tiers";

    public Part[] Parts => Array.ConvertAll(PartNames, name => Part.All.Single(part => part.Name == name));

    private string Describe() => $"  --{Name,-12}needs {Needs}\n" + string.Concat(
        from part in Parts where part.Name != Name select $"    --{part.Name,-12}only {part.Purpose}\n");
}
