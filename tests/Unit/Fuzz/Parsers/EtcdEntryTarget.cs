using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;

namespace Fuzz.Parsers;

/// <summary>Log entries from etcd members, with requests and membership changes.</summary>
internal sealed class EtcdEntryTarget() : Target("etcd-entry")
{
    private const string Malformed = nameof(StoreError.Malformed);

    private static readonly StoreState Mixed = Samples.Apply(
        StoreState.CreateJoining(Samples.ClusterId, [.. Samples.Empty.Members], new EtcdRules("3.5.16", 2)),
        [.. SampleCommands.OfEveryKind(Samples.MemberId)]);

    public override int QuickInputs => 400;

    public override IEnumerable<string> Words =>
        ["PUT", "POST", "DELETE", "SYNC", "/1/", "/0/version", "/0/members/a1/attributes", "{\"name\":\"a\",\"clientURLs\":[\"b\"]}", "isPromote", "peerURLs", "root", "\0"];

    public override IEnumerable<byte[]> Corpus()
    {
        foreach (var command in SampleCommands.OfEveryKind(Samples.MemberId).Concat(Enumerable.Range(0, 10).Select(SampleCommands.Write)))
        {
            var change = new ConfigurationChange(ConfigurationOperation.Update, Samples.MemberId, CommandCodec.Encode(9, command));
            if (EtcdEntry.TryExportPayload(EntryKind.Normal, CommandCodec.Encode(9, command, Caller.Node), out var data)
                || EtcdEntry.TryExportPayload(EntryKind.Configuration, ConfigurationCodec.Encode(change), out data))
            {
                yield return data.ToArray();
            }
        }

        // Requests of the v2 API: method (2), path (3) and value (4).
        yield return [0x12, 3, .. "PUT"u8, 0x1A, 10, .. "/0/version"u8, 0x22, 5, .. "3.5.0"u8];
        yield return [0x12, 3, .. "PUT"u8, 0x1A, 6, .. "/1/a/b"u8, 0x22, 1, .. "v"u8];
    }

    public override Answer Run(byte[] input)
    {
        var (request, change) = (Apply(input, isChange: false), Apply(input, isChange: true));
        return request == Malformed && change == Malformed ? Answer.Refused("malformed") : Answer.Accepted($"{request} {change}");
    }

    /// <summary>Applies the input as an entry. A refused entry must change nothing, and encoding the entry for etcd must return
    /// the original bytes.</summary>
    private static string Apply(byte[] input, bool isChange)
    {
        var isRefused = isChange && EtcdEntry.IsRefused(Mixed, [], input, learnersMax: 1);
        var entry = EtcdEntry.Import(Mixed.AppliedIndex + 1, 1, isChange, input, isRefused);
        OracleException.Require(
            EtcdEntry.TryExport(entry, out var wasChange, out var data) && wasChange == isChange && data.Span.SequenceEqual(input),
            "encoding the entry again has a different result");
        var outcomes = new List<Outcome>();
        var after = StoreMachine.Apply(Mixed, [entry], outcomes);
        SnapshotTarget.RequireSound(after);
        if (outcomes is [{ Error: not StoreError.None }])
        {
            OracleException.Require(
                after.StateHash() == Mixed.StateHash(), $"the state changed although the entry was refused with {outcomes[0].Error}");
        }

        return outcomes.Count == 0 ? "none" : $"{outcomes[0].Error}";
    }
}
