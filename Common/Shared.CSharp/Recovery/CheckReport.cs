// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
namespace Kv.Common.Recovery;

/// <summary>The output of <c>kvnode check -w json</c>, which docs/configuration.md describes. Null means that
/// the check cannot tell.</summary>
internal sealed class CheckReport
{
    public bool Passed => Checks.TrueForAll(check => check.Grade != CheckGrade.Failed);

    public string? Start { get; set; }

    public bool? HasData { get; set; }

    public string? ClusterId { get; set; }

    public string? MemberId { get; set; }

    public CheckedMember[]? Members { get; set; }

    public long? Revision { get; set; }

    public ulong? LastIndex { get; set; }

    public ulong? LastTerm { get; set; }

    public Inventory? Inventory { get; set; }

    public long? FreeBytes { get; set; }

    public string? Backup { get; set; }

    public string? BackupClusterId { get; set; }

    public bool? ClientPortUsesClusterKey { get; set; }

    public List<CheckResult> Checks { get; } = [];
}

internal sealed record CheckedMember(string Id, string Name, string[] PeerUrls, bool IsLearner);

internal enum CheckGrade
{
    Ok,

    /// <summary>The node would start, but there is a problem, or a check could not run.</summary>
    Warning,

    /// <summary>The node would not start, or its identity file is invalid.</summary>
    Failed,
}

/// <summary>One line of the output of <c>kvnode check</c>.</summary>
/// <param name="What">The subject of the check.</param>
internal sealed record CheckResult(CheckGrade Grade, string What, string Text)
{
    /// <summary>The subject without its path or address, for programs.</summary>
    public string Topic => What.Split(' ')[0];

    public static CheckResult NotChecked(string what, string reason) =>
        new(CheckGrade.Warning, what, $"not checked: {reason}");
}
