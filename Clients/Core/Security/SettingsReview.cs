using Kv.Client.Core.Calls;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Security;

/// <summary>A value of a setting, and the members that have it.</summary>
/// <param name="IsInconsistent">Whether the members disagree on this setting.</param>
internal sealed record ClusterSetting(
    string Name, string Value, string Default, string[] Members, bool IsInconsistent);

/// <summary>Compares the settings of all members.</summary>
internal static class SettingsReview
{
    public static async Task<(List<ClusterSetting> Settings, List<MemberFailure> Failures)> ReadAsync(
        ClusterClient client, Call call)
    {
        var security = new SecurityClient(client, call);
        var (members, failures) = await security.AskAllAsync(async member =>
        {
            var response =
                await security.SendToAsync(member, new ListSettingsRequest()).ConfigureAwait(false);
            return (member.Name, response.Settings);
        }).ConfigureAwait(false);
        return (Compare(members), failures);
    }

    /// <summary>Returns the settings that any member has changed, by name.</summary>
    public static List<ClusterSetting> Compare(IEnumerable<(string Name, MemberSetting[] Settings)> members)
    {
        var byName = members
            .SelectMany(
                member => member.Settings, (member, setting) => (Member: member.Name, Setting: setting))
            .GroupBy(one => one.Setting.Name)
            .Where(all => all.Any(one => one.Setting.Value != one.Setting.Default))
            .OrderBy(all => all.Key, StringComparer.Ordinal);
        List<ClusterSetting> settings = [];
        foreach (var all in byName)
        {
            var isInconsistent = all.Select(one => Essence(one.Setting)).Distinct().Count() > 1;
            settings.AddRange(all.GroupBy(one => one.Setting.Value).Select(same => new ClusterSetting(
                all.Key, same.Key, same.First().Setting.Default, [.. same.Select(one => one.Member)],
                isInconsistent)));
        }

        return settings;
    }

    /// <summary>Returns the part of a value on which members should agree. Two members may have different
    /// certificate files or URLs, but both should have a file, and both should use the same scheme.</summary>
    private static string Essence(MemberSetting setting)
    {
        if (!setting.IsIndividual || setting.Value.Length == 0)
        {
            return setting.Value;
        }

        var isPlain =
            setting.Name.EndsWith("-urls", StringComparison.Ordinal) && setting.Value.Contains("http://");
        return isPlain ? "http" : "set";
    }
}
