using System.Text;
using Differential.Model;
using Differential.Play;
using Etcdserverpb;
using Google.Protobuf;

namespace Differential.Log;

/// <summary>Formats all data except keys that clients can see on a server, in the format of <see cref="Picture"/>.</summary>
internal static class ServerPicture
{
    public static async Task<string> OfAsync(Side side)
    {
        var text = new StringBuilder();
        var leases = new List<string>();
        foreach (var lease in (await LeasesAsync(side)).OrderBy(lease => lease.ID))
        {
            var found = await CallAsync<LeaseTimeToLiveResponse>(side, Rpc.LeaseTimeToLive, new LeaseTimeToLiveRequest { ID = lease.ID, Keys = true });
            leases.Add(Picture.OfLease(lease.ID, found.GrantedTTL, found.Keys.Select(key => key.ToByteArray()).OrderBy(Convert.ToHexString, StringComparer.Ordinal)));
        }

        text.AppendJoin('\n', leases).AppendLine();
        var members = await CallAsync<MemberListResponse>(side, Rpc.MemberList, new MemberListRequest());
        text.AppendJoin('\n', members.Members.OrderBy(one => one.ID).Select(one =>
            Picture.OfMember(one.ID, one.Name, one.PeerURLs, one.ClientURLs, one.IsLearner))).AppendLine();
        var alarms = await CallAsync<AlarmResponse>(side, Rpc.Alarm, new AlarmRequest());
        text.AppendJoin('\n', alarms.Alarms.Select(alarm => Picture.OfAlarm(alarm.MemberID, (int)alarm.Alarm))).AppendLine();
        text.AppendJoin('\n', await UsersAsync(side)).AppendLine();
        text.AppendJoin('\n', await RolesAsync(side)).AppendLine();
        return text.ToString();
    }

    public static async Task<IReadOnlyList<LeaseStatus>> LeasesAsync(Side side) =>
        (await CallAsync<LeaseLeasesResponse>(side, Rpc.LeaseLeases, new LeaseLeasesRequest())).Leases;

    /// <summary>Makes a call as root.</summary>
    /// <exception cref="DifferenceException">The server returned an error.</exception>
    public static async Task<T> CallAsync<T>(Side side, Rpc rpc, IMessage request)
        where T : IMessage
    {
        var answer = await side.CallAsync(rpc, request, Users.Root);
        return answer.Message is T message ? message : throw new DifferenceException($"{side.Name}, {rpc}: {answer}");
    }

    private static async Task<List<string>> UsersAsync(Side side)
    {
        var rpc = new Rpc("Auth", "UserGet", "", AuthUserGetResponse.Parser);
        var all = await CallAsync<AuthUserListResponse>(side, new Rpc("Auth", "UserList", "", AuthUserListResponse.Parser), new AuthUserListRequest());
        var users = new List<string>();
        foreach (var name in all.Users.Order(StringComparer.Ordinal))
        {
            users.Add(Picture.OfUser(name, (await CallAsync<AuthUserGetResponse>(side, rpc, new AuthUserGetRequest { Name = name })).Roles));
        }

        return users;
    }

    private static async Task<List<string>> RolesAsync(Side side)
    {
        var rpc = new Rpc("Auth", "RoleGet", "", AuthRoleGetResponse.Parser);
        var all = await CallAsync<AuthRoleListResponse>(side, new Rpc("Auth", "RoleList", "", AuthRoleListResponse.Parser), new AuthRoleListRequest());
        var roles = new List<string>();
        foreach (var name in all.Roles.Order(StringComparer.Ordinal))
        {
            var found = await CallAsync<AuthRoleGetResponse>(side, rpc, new AuthRoleGetRequest { Role = name });
            roles.Add(Picture.OfRole(name, found.Perm.Select(one => ((int)one.PermType, one.Key.ToByteArray(), one.RangeEnd.ToByteArray()))));
        }

        return roles;
    }
}
