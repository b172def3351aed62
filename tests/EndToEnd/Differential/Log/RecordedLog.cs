using System.Globalization;
using System.Text.Json;
using Harness;
using Kv.Core.Apply;

namespace Differential.Log;

/// <summary>Reads the recorded logs of releases for which there is no package.</summary>
internal static class RecordedLog
{
    /// <summary>The recording omits leases up to this time to live.</summary>
    private const long BriefLease = 10;

    /// <param name="wasAsked">Whether to expect the state of a member that clients sent transactions to. Up to etcd 3.6, it differs
    /// from that of the other members if a transaction was refused because of a read.</param>
    public static EtcdLog Read(string release, string set, bool wasAsked)
    {
        var recorded = new RecordedEtcd(release, set);
        var expected = recorded.ReadExpected();
        var end = expected.GetProperty("end");
        var isOther = !wasAsked && expected.TryGetProperty("marksOfE3", out _);
        var marks = expected.GetProperty(isOther ? "marksOfE3" : "marks");
        var keys = isOther ? end.GetProperty("hashOfMembers").GetProperty("e3") : end;
        return new EtcdLog(
            Id(expected, "clusterId"),
            wasAsked ? new EtcdRules(release, EtcdLog.LeaseTtlMin) : EtcdRules.Of(release, EtcdLog.LeaseTtlMin),
            recorded.ReadLog(),
            [.. marks.EnumerateArray().Select(mark =>
                new Mark(mark[0].GetUInt64(), Picture.OfKeys(mark[1].GetInt64(), mark[2].GetInt64(), mark[3].GetUInt32())))],
            $"{Picture.OfKeys(Number(keys, "revision"), Number(keys, "compacted"), keys.GetProperty("hash").GetUInt32())}\n{EndOf(end)}")
        {
            LearnersMax = expected.GetProperty("maxLearners").GetInt32(),
            LeaseTtlCompared = BriefLease + 1,
            // If both revisions are equal, the hash was requested before etcd had stored it.
            Compactions = expected.GetProperty("compactions").EnumerateArray()
                .Where(one => Number(one, "revision") != Number(one, "compactRevision"))
                .ToDictionary(one => Number(one, "revision"), one => (one.GetProperty("hash").GetUInt32(), Number(one, "compactRevision"))),
        };
    }

    private static string EndOf(JsonElement end) => string.Join(
        '\n',
        string.Join('\n', All(end, "leases")
            .Select(lease => (Id: long.Parse(Text(lease, "id"), CultureInfo.InvariantCulture), Lease: lease))
            .OrderBy(one => one.Id)
            .Select(one => Picture.OfLease(
                one.Id, Number(one.Lease, "grantedTTL"),
                All(one.Lease, "keysBase64").Select(key => key.GetBytesFromBase64()).OrderBy(Convert.ToHexString, StringComparer.Ordinal)))),
        string.Join('\n', All(end, "members").OrderBy(member => Id(member, "id")).Select(member => Picture.OfMember(
            Id(member, "id"), Text(member, "name"), Texts(member, "peerURLs"), Texts(member, "clientURLs"), member.GetProperty("isLearner").GetBoolean()))),
        string.Join('\n', All(end, "alarms")
            .Select(alarm => (Member: Id(alarm, "member"), Kind: Text(alarm, "alarm") == "NOSPACE" ? 1 : 2))
            .Order().Select(alarm => Picture.OfAlarm(alarm.Member, alarm.Kind))),
        string.Join('\n', All(end, "users").Select(user => Picture.OfUser(Text(user, "name"), Texts(user, "roles")))),
        string.Join('\n', All(end, "roles").Select(role => Picture.OfRole(Text(role, "name"), All(role, "permissions").Select(one => (
            Text(one, "type") switch { "READ" => 0, "WRITE" => 1, _ => 2 },
            one.GetProperty("keyBase64").GetBytesFromBase64(), one.GetProperty("rangeEndBase64").GetBytesFromBase64()))))),
        $"users {(end.GetProperty("auth").GetProperty("enabled").GetBoolean() ? "on" : "off")}");

    private static JsonElement[] All(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var list) ? [.. list.EnumerateArray()] : [];

    private static IEnumerable<string> Texts(JsonElement parent, string name) => All(parent, name).Select(text => text.GetString()!);

    private static string Text(JsonElement parent, string name) => parent.GetProperty(name).GetString()!;

    private static long Number(JsonElement parent, string name) => parent.GetProperty(name).GetInt64();

    private static ulong Id(JsonElement parent, string name) => ulong.Parse(Text(parent, name), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
