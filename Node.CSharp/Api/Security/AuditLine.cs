using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Google.Protobuf;
using Kv.Client.Core.Members;
using Kv.Client.Core.Text;
using Kv.Common.Protos.Security;

namespace Kv.Node.Api.Security;

/// <summary>The values of the field "log".</summary>
internal static class AuditMarks
{
    public const string Started = "started";
    public const string Stopped = "stopped";
}

/// <summary>The keys of a call or of an operation in the audit log.</summary>
internal class AuditKeys
{
    public string? Operation { get; set; }

    public string? Key { get; set; }

    public byte[]? KeyBase64 { get; set; }

    [JsonPropertyName("key_bytes")]
    public int KeyLength { get; set; }

    public string? RangeEnd { get; set; }

    public byte[]? RangeEndBase64 { get; set; }

    [JsonPropertyName("range_end_bytes")]
    public int RangeEndLength { get; set; }

    public long ReadRevision { get; set; }

    public bool CountOnly { get; set; }

    public string? Secret { get; set; }

    /// <summary>A key that the log has cut stands for all keys with the same beginning.</summary>
    public AuditOperation As(string action)
    {
        var key = KeyBase64 ?? Encoding.UTF8.GetBytes(Key ?? "");
        var end = RangeEndBase64 ?? Encoding.UTF8.GetBytes(RangeEnd ?? "");
        if (RangeEndLength > 0)
        {
            end = KeyBytes.PrefixEnd(end);
        }
        else if (KeyLength > 0 && end.Length == 0)
        {
            end = KeyBytes.PrefixEnd(key);
        }

        return new()
        {
            Action = CountOnly ? "Count" : action,
            Key = UnsafeByteOperations.UnsafeWrap(key),
            RangeEnd = UnsafeByteOperations.UnsafeWrap(end),
            ReadRevision = ReadRevision,
            Secret = action == "ReadSecret" ? Secret ?? "" : "",
        };
    }
}

/// <summary>A line of the audit log, as a search reads it.</summary>
internal sealed partial class AuditLine : AuditKeys
{
    public const string WatchRpc = "etcdserverpb.Watch/Watch";

    private static readonly AuditKeys AllKeys = new() { Key = "\0", RangeEnd = "\0" };

    public DateTime Time { get; set; }

    public string? User { get; set; }

    public string? Principal { get; set; }

    public string? Subject { get; set; }

    public string? Client { get; set; }

    public string? Rpc { get; set; }

    public string? TargetUser { get; set; }

    public string? Role { get; set; }

    public string? Member { get; set; }

    public string? Lease { get; set; }

    public string? Name { get; set; }

    public bool CheckOnly { get; set; }

    public AuditKeys[]? Operations { get; set; }

    public int OperationsLeftOut { get; set; }

    public AuditKeys? LeftOut { get; set; }

    public AuditKeys[]? Secrets { get; set; }

    public AuditKeys[]? CopiedSecrets { get; set; }

    public string? Comment { get; set; }

    public long Revision { get; set; }

    public string? Result { get; set; }

    public long DroppedLines { get; set; }

    /// <summary>One of <see cref="AuditMarks"/>; null for a call.</summary>
    public string? Log { get; set; }

    public bool Reads { get; set; }

    public bool Empty { get; set; }

    public bool New { get; set; }

    /// <summary>A login has no user yet, but it belongs to the user whom it names.</summary>
    [JsonIgnore]
    public string? Author => Rpc == "etcdserverpb.Auth/Authenticate" ? TargetUser : User;

    /// <summary>Returns null if the line is damaged.</summary>
    public static AuditLine? Parse(ReadOnlySpan<byte> text)
    {
        try
        {
            var line = JsonSerializer.Deserialize(text, LineJson.Default.AuditLine);
            return line?.Time > DateTime.UnixEpoch ? line : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns what the call did, or tried to do. The result is never empty.</summary>
    public List<AuditOperation> ListOperations()
    {
        var action = ActionOfCall(Rpc ?? "");
        List<AuditOperation> all = [];
        foreach (var operation in Operations ?? [])
        {
            all.Add(operation.As(CheckOnly ? "Check" : ActionOf(operation.Operation)));
        }

        if (OperationsLeftOut > 0)
        {
            all.Add((LeftOut ?? AllKeys).As(CheckOnly ? "Check" : "Unlisted"));
        }

        foreach (var secret in Secrets ?? [])
        {
            all.Add(secret.As(action));
        }

        foreach (var secret in CopiedSecrets ?? [])
        {
            all.Add(secret.As("CopySecret"));
        }

        if (all.Count == 0)
        {
            all.Add((action == "Snapshot" ? AllKeys : this).As(action));
        }

        return all;
    }

    private static string ActionOf(string? operation) => operation switch
    {
        "put" => "Write",
        "delete" => "Delete",
        _ => "Read",
    };

    private static string ActionOfCall(string rpc) => rpc switch
    {
        "etcdserverpb.KV/Put" => "Write",
        "etcdserverpb.KV/DeleteRange" => "Delete",
        "etcdserverpb.KV/Range" or "etcdserverpb.KV/RangeStream" or "kvpb.Changes/List" => "Read",
        "kvpb.Secrets/Read" => "ReadSecret",
        "kvpb.Secrets/List" => "ListSecrets",
        "kvpb.Secrets/Store" => "StoreSecret",
        "kvpb.Secrets/Clear" => "ClearSecret",
        // The v2 API logs a method and a path.
        _ when rpc.Contains(' ', StringComparison.Ordinal) => rpc,
        _ => rpc[(rpc.IndexOf('/', StringComparison.Ordinal) + 1)..],
    };

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
    [JsonSerializable(typeof(AuditLine))]
    private sealed partial class LineJson : JsonSerializerContext;
}
