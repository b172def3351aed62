namespace Kv.Node.Options;

/// <summary>etcd's feature gates. Some of them have a fixed value in Kv.</summary>
internal static class FeatureGates
{
    private const string InitialCorruptCheck = "InitialCorruptCheck";

    private const string CompactHashCheck = "CompactHashCheck";

    private const string SetMemberLocalAddr = "SetMemberLocalAddr";

    /// <summary>Each gate with its stage in etcd, its default or fixed value, and the reason if it is fixed.</summary>
    private static readonly (string Name, string Stage, bool IsOn, string Reason)[] Gates =
    [
        ("StopGRPCServiceOnDefrag", "ALPHA", false, "defragmenting does not block the member, so the service need not stop"),
        (InitialCorruptCheck, "ALPHA", true, ""),
        (CompactHashCheck, "ALPHA", true, ""),
        ("TxnModeWriteWithSharedBuffer", "BETA", true, "reads never wait for writes"),
        ("LeaseCheckpoint", "ALPHA", true, "the remaining time of leases is always replicated"),
        ("LeaseCheckpointPersist", "ALPHA", true, "the remaining time of leases is always stored"),
        (SetMemberLocalAddr, "ALPHA", false, ""),
        ("FastLeaseKeepAlive", "BETA", true, "a renewal never waits for the log"),
        ("PriorityRequest", "ALPHA", false, "all requests have the same threshold"),
    ];

    /// <summary>Returns the value of every gate, for the metric.</summary>
    public static IEnumerable<(string Name, string Stage, bool IsOn)> Of(NodeOptions options) =>
        Gates.Select(gate => (gate.Name, gate.Stage, gate.Name switch
        {
            InitialCorruptCheck => options.InitialCorruptCheck ?? gate.IsOn,
            CompactHashCheck => options.CompactHashCheck,
            SetMemberLocalAddr => options.SetMemberLocalAddress,
            _ => gate.IsOn,
        }));

    /// <summary>Applies a text such as <c>NAME=true,NAME=false</c>.</summary>
    /// <exception cref="FormatException">The text has a different format.</exception>
    public static NodeOptions Apply(NodeOptions options, string text)
    {
        var pairs = FlagValue.List(text);
        options = options with { FeatureGates = pairs };
        foreach (var (gate, isWanted) in pairs.Select(Read))
        {
            options = gate.Name switch
            {
                InitialCorruptCheck => options with { InitialCorruptCheck = isWanted },
                CompactHashCheck => options with { CompactHashCheck = isWanted },
                SetMemberLocalAddr => options with { SetMemberLocalAddress = isWanted },
                _ => options,
            };
        }

        return options;
    }

    /// <summary>Returns a warning for each gate set to a value other than its fixed one.</summary>
    public static IEnumerable<string> Notices(IEnumerable<string> pairs) => pairs.Select(Read)
        .Where(asked => asked.Gate.IsOn != asked.IsWanted && asked.Gate.Reason.Length > 0)
        .Select(asked => $"--feature-gates {asked.Gate.Name}={(asked.IsWanted ? "true" : "false")} has no effect: {asked.Gate.Reason}");

    /// <summary>Parses one pair. Unknown gates, which may come from a newer etcd, are treated as fixed.</summary>
    private static ((string Name, string Stage, bool IsOn, string Reason) Gate, bool IsWanted) Read(string pair)
    {
        var parts = pair.Split('=', 2, StringSplitOptions.TrimEntries);
        if (parts.Length < 2 || parts[0].Length == 0 || !parts[0].All(char.IsAsciiLetterOrDigit))
        {
            throw new FormatException("expected NAME=true or NAME=false, separated by commas");
        }

        var isWanted = FlagValue.Boolean(parts[1]);
        var gate = Array.Find(Gates, gate => gate.Name == parts[0]);
        return (gate.Name is null ? (parts[0], "", !isWanted, "unknown feature") : gate, isWanted);
    }
}
