namespace Kv.Node.Options;

/// <summary>A setting in the flag table, regardless of whether its value comes from the command line, the environment
/// or the configuration file.</summary>
/// <param name="Name">Name on the command line without dashes, and key in the configuration file.</param>
/// <param name="Placeholder">Placeholder for the value in the help text; empty for booleans.</param>
/// <param name="Help">One sentence for the help text.</param>
/// <param name="Apply">Parses a value into the options. Throws a <see cref="FormatException"/> with the expected format.</param>
/// <param name="Read">Returns the effective value: string, bool, int, long or ulong.</param>
internal sealed record OptionFlag(
    string Name,
    FlagGroup Group,
    FlagKind Kind,
    string Placeholder,
    string Help,
    Func<NodeOptions, string, NodeOptions> Apply,
    Func<NodeOptions, object> Read)
{
    private static readonly NodeOptions Defaults = new();

    /// <summary>The default in the help text if it depends on another setting.</summary>
    public string? DependentDefault { get; init; }

    /// <summary>Why the setting has no effect; null if it has one. The values of such settings are not checked, and
    /// they appear neither in the help text nor in the startup log.</summary>
    public string? NoEffect { get; init; }

    public bool HasEffect => NoEffect is null && Kind != FlagKind.Legacy;

    /// <summary>Whether the value must be masked in logs.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Whether an empty value is an error. For other settings, it means the default.</summary>
    public bool NeedsValue { get; init; }

    /// <summary>Whether the value is a comma-separated list.</summary>
    public bool IsList => Placeholder.EndsWith(",...", StringComparison.Ordinal);

    /// <summary>Whether the members of a healthy cluster may have different values, because the setting
    /// describes one machine, or how that member first joined.</summary>
    public bool IsIndividual =>
        Placeholder is "PATH" or "URL,..." or "OUTPUT,..."
        || Name.StartsWith("initial-cluster", StringComparison.Ordinal)
        || Name is "name" or "host" or "join" or "cluster-key-hosts" or "distributed-tracing-instance-id";

    /// <summary>Whether the flag may be given without a value.</summary>
    public bool IsBoolean => Kind is FlagKind.Boolean or FlagKind.Legacy;

    /// <summary>The default in the help text; empty if there is none.</summary>
    public string DefaultText => DependentDefault ?? FlagValue.Show(Read(Defaults));

    /// <summary>Returns the environment variable for a prefix such as <c>ETCD_</c>.</summary>
    public string EnvironmentName(string prefix) => prefix + Name.ToUpperInvariant().Replace('-', '_');
}

/// <summary>Headings of the help text, in order.</summary>
internal enum FlagGroup
{
    Member,
    Clustering,
    Storage,
    Security,
    Logging,
    Advanced,
    Other,
}

/// <summary>The syntax of a flag's value.</summary>
internal enum FlagKind
{
    /// <summary>Any text; a value is required.</summary>
    Value,

    /// <summary><c>--flag</c> alone means true; a value requires <c>--flag=value</c>.</summary>
    Boolean,

    /// <summary>A duration such as <c>5s</c>. In a file, a bare integer means nanoseconds.</summary>
    Duration,

    /// <summary>Controls the program instead of the node, such as <c>--help</c>.</summary>
    Control,

    /// <summary>A flag of old releases that is accepted and ignored. Its syntax is that of <see cref="Boolean"/>.</summary>
    Legacy,
}
