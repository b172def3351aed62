using System.Text.Json;
using System.Text.Json.Serialization;
using Kv.Common.Recovery;

namespace Kv.Node.Hosting.Commands;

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

internal sealed class GradeConverter() : JsonStringEnumConverter<CheckGrade>(JsonNamingPolicy.CamelCase);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(GradeConverter)])]
[JsonSerializable(typeof(CheckReport))]
[JsonSerializable(typeof(BackupReport))]
[JsonSerializable(typeof(InitReport))]
[JsonSerializable(typeof(CertificateReport))]
internal sealed partial class CheckJson : JsonSerializerContext;
