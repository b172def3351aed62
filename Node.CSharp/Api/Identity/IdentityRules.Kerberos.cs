// Parses the section kerberos of the identity file.
using Kv.Common.Yaml;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Options;

namespace Kv.Node.Api.Identity;

internal sealed partial class IdentityRules
{
    /// <summary>The section kerberos after <see cref="Parse"/>; null if the file has none.</summary>
    public KerberosRules? Kerberos { get; private set; }

    /// <summary>Other SIDs, such as that of Everyone, mean different accounts on each system.</summary>
    private static bool IsDomainSid(string text) =>
        text.Split('-') is ["S" or "s", "1", "5", "21", .. { Length: 4 } numbers]
        && numbers.All(number => uint.TryParse(number, out var value) && $"{value}" == number);

    private KerberosRules ReadKerberos(YamlValue section)
    {
        var map = Map(section, "kerberos", "keytab", "users");
        Require(
            OperatingSystem.IsLinux() || OperatingSystem.IsWindows(),
            map,
            "logins with a domain account need a member on Linux or Windows");
        // Windows ignores the keytab, so that one file suits the members on both systems.
        var keytab = OperatingSystem.IsWindows()
            ? ""
            : Path.Combine(Path.GetDirectoryName(path) ?? "", Text(Required(map, "keytab"), "keytab"));
        var rules = new List<DomainRule>();
        foreach (var (user, entries) in Map(Required(map, "users"), "users").Entries)
        {
            foreach (var entry in Items(entries))
            {
                var rule = ReadDomainRule(user.Text, entry);
                var isNew = !rules.Exists(other => other.User == rule.User && other.HasName(rule.Name));
                Require(isNew, entry, $"{user.Text} has more than one rule for {rule.Name}");
                rules.Add(rule);
            }
        }

        return new(keytab, [.. rules]);
    }

    private DomainRule ReadDomainRule(string user, YamlValue entry)
    {
        var what = $"the rule for {user}";
        var map = Map(entry, what, "principal", "group", "allow-root");
        var (principal, group) = (map.Find("principal"), map.Find("group"));
        Require(principal is null != group is null, map, $"{what} needs either principal or group");
        var name = Text(principal ?? group!, principal is null ? "group" : "principal");
        Require(!name.Contains('*'), map, $"{what} cannot have wildcards: use a group");
        Require(
            principal is null
                || (name.Split('@') is [{ Length: > 0 }, { Length: > 0 }] && !name.Contains('\\')),
            map,
            $"a principal must be written as NAME@REALM, such as anna@CORP.EXAMPLE, but it is {name}");
        Require(
            group is null || IsDomainSid(name) || name.Split('\\') is [{ Length: > 0 }, { Length: > 0 }],
            map,
            $@"a group must be written as DOMAIN\NAME or as the SID of a domain group, but it is {name}");

        var allowsRoot = false;
        Require(
            map.Find("allow-root") is not { } flag || bool.TryParse(Text(flag, "allow-root"), out allowsRoot),
            map,
            "allow-root must be true or false");
        Require(user != Core.Auth.Names.RootUser || allowsRoot, map, $"{what} needs allow-root: true");
        return new(user, name, IsGroup: group is not null, allowsRoot);
    }
}
