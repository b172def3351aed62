using System.Text.RegularExpressions;
using Kv.Node.Options;

namespace Kv.Node.Api.Identity;

/// <summary>A claim, and the values of which it must have one.</summary>
internal sealed record ClaimRule(string Name, string[] Values);

/// <param name="Users">For each user, the rules of which one must match completely.</param>
internal sealed record IssuerRules(KeySource Source, string[] Audiences, Dictionary<string, ClaimRule[][]> Users);

/// <summary>Parses the file of --identity-file. Anything unknown, empty or repeated is an error, because ignoring it could widen
/// access.</summary>
internal sealed partial class IdentityRules(string path)
{
    private static readonly string[] GitHubIds = ["repository_id", "repository_owner_id"];
    private static readonly string[] GitLabIds = ["project_id", "namespace_id"];

    /// <summary>Returns the issuers by their URL, without a final slash.</summary>
    /// <exception cref="OptionsException">The file is invalid.</exception>
    public Dictionary<string, IssuerRules> Parse(byte[] content)
    {
        var name = Path.GetFileName(path);
        var root = Map(YamlText.Parse(TextFile.Decode(content, name), name, isWhole: true) ?? new YamlMap(1, []), "the file", "issuers");
        var issuers = new Dictionary<string, IssuerRules>(StringComparer.Ordinal);
        foreach (var item in Items(Required(root, "issuers")))
        {
            var issuer = ReadIssuer(Map(item, "an issuer", "url", "audience", "users", "ca-file", "bearer-token-file", "keys-file"));
            Require(issuers.TryAdd(issuer.Source.Url, issuer), item, $"{issuer.Source.Url} is listed twice: merge its users");
        }

        return issuers;
    }

    private static IReadOnlyList<YamlValue> Items(YamlValue value) => value is YamlList list ? list.Items : [value];

    [GeneratedRegex(@"^https://token\.actions\.|/_services/token$", RegexOptions.IgnoreCase)]
    private static partial Regex GitHub();

    private IssuerRules ReadIssuer(YamlMap map)
    {
        var text = Text(Required(map, "url"), "url").TrimEnd('/');
        Require(
            Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "https", UserInfo: "", Query: "", Fragment: "" },
            map, "url must be the issuer's https URL, as in the claim iss of its tokens");
        // On these platforms, sub consists of names that a stranger can register after their owner has released them.
        string[] ids = GitHub().IsMatch(text) ? GitHubIds : url!.Host.Split('.')[0] == "gitlab" ? GitLabIds : ["sub", .. GitHubIds, .. GitLabIds];
        return new IssuerRules(
            new KeySource(text, FileOf("ca-file"), FileOf("bearer-token-file"), FileOf("keys-file")),
            Values(Required(map, "audience"), "audience"),
            Map(Required(map, "users"), "users").Entries.ToDictionary(
                user => user.Key.Text, user => Items(user.Value).Select(rule => ReadRule(user.Key.Text, rule, ids)).ToArray(), StringComparer.Ordinal));

        string FileOf(string key) => map.Find(key) is { } value ? Path.Combine(Path.GetDirectoryName(path) ?? "", Text(value, key)) : "";
    }

    private ClaimRule[] ReadRule(string user, YamlValue rule, string[] ids)
    {
        Require(user != Core.Auth.Names.RootUser, rule, "root cannot log in with an identity token: create a user with fewer permissions");
        ClaimRule[] claims = [.. Map(rule, $"the rule for {user}").Entries.Select(claim => new ClaimRule(claim.Key.Text, Values(claim.Value, claim.Key.Text)))];
        // The URL of a company's GitLab may not reveal it.
        ids = claims.Any(claim => claim.Values.Any(value => value.StartsWith("project_path:", StringComparison.Ordinal))) ? GitLabIds : ids;
        var identifying = Array.FindAll(claims, claim => ids.Contains(claim.Name));
        Require(identifying.Length > 0, rule, $"the rule for {user} could admit strangers: add one of the claims {string.Join(", ", ids)}");
        foreach (var id in identifying.Where(claim => claim.Name != "sub"))
        {
            Require(id.Values.All(value => ids.Contains("sub") ? !value.Contains('/') : value.All(char.IsAsciiDigit)), rule, $"{id.Name} must be a number, not a name");
        }

        return claims;
    }

    private string[] Values(YamlValue value, string name)
    {
        string[] values = [.. Items(value).Select(item => Text(item, name))];
        Require(values.Length > 0, value, $"{name} needs a value");
        Require(!values.Any(text => text.Contains('*')), value, $"{name} cannot have wildcards: list its values");
        return values;
    }

    private string Text(YamlValue value, string name)
    {
        Require(value is YamlScalar { IsNull: false, Text.Length: > 0 }, value, $"{name} must be text or a number");
        var text = ((YamlScalar)value).Text;
        // Word processors and chat programs add such characters, and nothing would match.
        Require(text.Trim().Trim('“', '”', '„', '‘', '’', '\u200b') == text, value, $"{name} begins or ends with a space or a typographic quote");
        return text;
    }

    /// <param name="keys">The allowed keys; empty for any.</param>
    private YamlMap Map(YamlValue value, string what, params string[] keys)
    {
        Require(value is YamlMap, value, $"{what} must contain keys and values");
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (key, _) in ((YamlMap)value).Entries)
        {
            Require(seen.Add(Text(key, $"the key \"{key.Text}\"")), key, $"{key.Text} is specified more than once");
            Require(keys.Length == 0 || keys.Contains(key.Text), key, $"unknown key \"{key.Text}\"; {what} can have {string.Join(", ", keys)}");
        }

        return (YamlMap)value;
    }

    private YamlValue Required(YamlMap map, string key)
    {
        Require(map.Find(key) is not null, map, $"{key} is missing");
        return map.Find(key)!;
    }

    private void Require(bool condition, YamlValue place, string problem)
    {
        if (!condition)
        {
            throw new OptionsException($"{Path.GetFileName(path)}({place.Line}): {problem}");
        }
    }
}
