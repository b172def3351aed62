using System.Globalization;
using Google.Protobuf;

namespace Kv.Ctl.Output;

/// <summary>The output of the flags of "lock" that etcdctl does not have.</summary>
internal static class LockReplies
{
    /// <summary>Lists all keys of a lock, oldest first.</summary>
    public static Reply Of(LockState state)
    {
        var table = new Table(
            ["STATE", "KEY", "SINCE", "CLIENT"],
            [.. state.Entries.Select(
                entry => new[] { StateOf(entry), KeyOf(entry), Since(entry) ?? "", ClientOf(entry) })]);
        return new()
        {
            Simple = table.WriteSimple,
            Table = table,
            Json = json => json.Object(() => json
                .Name("max_holders").Value(state.MaxHolders)
                .Name("keys").Array(state.Entries, entry => json.Object(() => WriteFields(json, entry)))),
        };

        // The holders are the oldest keys.
        string StateOf(LockEntry entry) => !state.IsClaim(entry) ? "blocker"
            : state.Holders is [.., var last] && entry.CreateRevision <= last.CreateRevision ? "holder"
            : "waiter";

        string ClientOf(LockEntry entry) => !state.IsClaim(entry) ? ""
            : entry.Use == LockUse.Election ? KeyText.Printable(entry.Value)
            : KeyText.Printable(entry.ToString());

        void WriteFields(GoJson json, LockEntry entry)
        {
            var note = entry.Note;
            json.Name("state").Value(StateOf(entry)).Name("key").Value(ByteString.CopyFrom(entry.Key))
                .Name("create_revision").Value(entry.CreateRevision).Name("lease").Value(entry.Lease)
                .Optional("client", state.IsClaim(entry) ? ClientOf(entry) : null)
                .Optional("owner", note?.Owner).Optional("user", note?.User)
                .Optional("machine", note?.Machine).Optional("process", note?.Process)
                .Optional("reason", note?.Reason).Optional("since", Since(entry));
        }
    }

    public static Reply Of(KvOwnedLock held)
    {
        var key = KvText.Encode(held.Key).ToWire();
        return new()
        {
            Simple = output =>
            {
                output.Key(key);
                output.Line();
            },
            Table = new(
                ["KEY", "CREATE REVISION", "LEASE"],
                [[KeyText.Printable(key.ToCore()), $"{held.FencingToken}", $"{held.LeaseId:x}"]]),
            Json = json => json.Object(() => json.Name("key").Value(key)
                .Name("create_revision").Value(held.FencingToken).Name("lease").Value(held.LeaseId)),
        };
    }

    private static string KeyOf(LockEntry entry) => KeyText.Printable(entry.Key);

    private static string? Since(LockEntry entry) =>
        entry.Note?.Since?.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
