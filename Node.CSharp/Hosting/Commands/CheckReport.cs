using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Api.Inventories;
using Kv.Node.Peers;

namespace Kv.Node.Hosting.Commands;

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

internal sealed record CheckedMember(string Id, string Name, string[] PeerUrls, bool IsLearner)
{
    public static CheckedMember Of(Member member) =>
        new(PeerHeaders.Hex(member.Id), member.Name, member.PeerUrls, member.IsLearner);
}

internal enum CheckGrade
{
    [JsonStringEnumMemberName("ok")]
    Ok,

    /// <summary>The node would start, but there is a problem, or a check could not run.</summary>
    [JsonStringEnumMemberName("warning")]
    Warning,

    /// <summary>The node would not start, or its identity file is invalid.</summary>
    [JsonStringEnumMemberName("failed")]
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

/// <summary>The output of <c>kvnode backup status -w json</c>.</summary>
internal sealed record BackupReport(
    string ClusterId, long Revision, ulong LastIndex, ulong LastTerm, string Time, long SizeBytes)
{
    public Inventory? Inventory { get; init; }
}

/// <summary>The output of <c>kvnode init -w json</c>.</summary>
internal sealed record InitReport(string ClusterId, int Voters, string? Restored);

/// <summary>The output of <c>kvnode check-certificate -w json</c>.</summary>
/// <param name="Chain">The certificate and its issuers, in DER; empty if it cannot be read.</param>
/// <param name="Problems">The reasons why clients would reject the certificate.</param>
internal sealed record CertificateReport(byte[][] Chain, string[] Problems);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(CheckReport))]
[JsonSerializable(typeof(BackupReport))]
[JsonSerializable(typeof(InitReport))]
[JsonSerializable(typeof(CertificateReport))]
internal sealed partial class CheckJson : JsonSerializerContext;
