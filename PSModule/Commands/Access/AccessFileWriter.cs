using Kv.PowerShell.Access;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Writes the file that <see cref="AccessFileReader"/> reads.</summary>
internal static class AccessFileWriter
{
    private static readonly Rights[] Sections = [Rights.Read, Rights.Write, Rights.ReadWrite];

    public static void Write(TextWriter text, AccessPolicy policy)
    {
        var roles = policy.Roles.Select(static role => (role.Key, (object)Of(role.Value)));
        var users = policy.Users.Select(static user => (user.Key, (object)user.Value.ToArray()));
        FormatLibrary.WriteYaml(text, [("roles", roles.ToList()), ("users", users.ToList())]);
    }

    private static List<(string, object)> Of(RolePermissions permissions) =>
    [
        .. from rights in Sections
           let ranges =
               permissions.Where(one => one.Value == rights).Select(static one => Of(one.Key)).ToList()
           where ranges.Count > 0
           select (rights.ToString().ToLowerInvariant(), (object)ranges),
        .. OptionsOf(permissions),
    ];

    private static IEnumerable<(string, object)> OptionsOf(RolePermissions role)
    {
        if (role.ExcludesSecrets)
        {
            yield return ("secrets", false);
        }

        if (role.Audits)
        {
            yield return ("audit", true);
        }
    }

    private static object Of(AccessRange range)
    {
        if (KeyBytes.Spell(range.Key, range.End) is { } text)
        {
            return KvText.Encode(text);
        }

        var start = KeyBytes.PrefixStart(range.Key);
        List<(string, object)> fields = range.End switch
        {
            { Length: 0 } => [("key", start)],
            var end when KeyBytes.IsOpen(end) => [("from", start)],
            var end when KeyBytes.Compare(end, KeyBytes.PrefixEnd(start)) == 0 => [("prefix", start)],
            var end => [("from", start), ("to", end)],
        };
        return fields;
    }
}
