using System.Globalization;
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Auth;

namespace Differential.Log;

/// <summary>Formats the state of a server at a log index as text for comparison: the hash of the keys, and at the end also
/// everything else.</summary>
internal static class Picture
{
    public static string OfKeys(long revision, long compacted, uint hash) =>
        string.Create(CultureInfo.InvariantCulture, $"revision {revision}, compacted {compacted}, hash {hash:x8}");

    public static string OfKeys(StoreState state)
    {
        var (_, hash, compacted, revision) = state.HashKv(0);
        return OfKeys(revision, compacted, hash);
    }

    public static string OfLease(long id, long ttl, IEnumerable<byte[]> keys) =>
        $"lease {id}: {ttl} s, {string.Join(' ', keys.Select(Convert.ToHexString))}";

    public static string OfMember(ulong id, string name, IEnumerable<string> peers, IEnumerable<string> clients, bool isLearner) =>
        $"member {id:x}: {name} {string.Join(',', peers)} {string.Join(',', clients)} {(isLearner ? "learner" : "voter")}";

    public static string OfAlarm(ulong member, int kind) => $"alarm {kind} of {member:x}";

    public static string OfUser(string name, IEnumerable<string> roles) => $"user {name}: {string.Join(' ', roles)}";

    public static string OfRole(string name, IEnumerable<(int Kind, byte[] Key, byte[] End)> permissions) =>
        $"role {name}: {string.Join(
            ", ", permissions.Select(one => $"{one.Kind} {Convert.ToHexString(one.Key)}-{Convert.ToHexString(one.End)}").Order(StringComparer.Ordinal))}";

    /// <summary>Formats all data that clients can see, except leases with a shorter time to live than given.</summary>
    public static string Of(StoreState state, long leaseTtlMin)
    {
        var text = new StringBuilder();
        text.AppendLine(OfKeys(state));
        text.AppendJoin('\n', state.Leases.Where(lease => lease.Ttl >= leaseTtlMin).Select(lease =>
            OfLease(lease.Id, lease.Ttl, state.LeaseKeys(lease.Id).Select(key => key.ToArray())))).AppendLine();
        text.AppendJoin('\n', state.Members.Select(one =>
            OfMember(one.Id, one.Name, one.PeerUrls, one.ClientUrls, one.IsLearner))).AppendLine();
        text.AppendJoin('\n', state.Alarms.Select(alarm => OfAlarm(alarm.Item1, (int)alarm.Item2))).AppendLine();
        text.AppendJoin('\n', state.Auth.Users.Select(user => OfUser(user.Name, user.Roles))).AppendLine();
        text.AppendJoin('\n', state.Auth.Roles.Select(OfRole)).AppendLine();
        return text.Append(CultureInfo.InvariantCulture, $"users {(state.Auth.IsEnabled ? "on" : "off")}").ToString();
    }

    private static string OfRole(Role role) =>
        OfRole(role.Name, role.Permissions.Select(one => ((int)one.Kind, one.Key, one.RangeEnd)));
}
