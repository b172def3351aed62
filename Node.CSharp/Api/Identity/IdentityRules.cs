using Kv.Common.Yaml;
using Kv.Node.Options;

namespace Kv.Node.Api.Identity;

/// <summary>A claim, and the values of which it must have one.</summary>
internal sealed record ClaimRule(string Name, string[] Values);

/// <param name="Users">For each user, the rules of which one must match completely.</param>
internal sealed record IssuerRules(
    KeySource Source, string[] Audiences, Dictionary<string, ClaimRule[][]> Users);

/// <summary>Parses the file of --identity-file. Anything unknown, empty or repeated is an error, because
/// ignoring it could widen access.</summary>
internal sealed partial class IdentityRules(string path)
{
    /// <summary>The issuers that give a token to anyone, with the claims that no stranger can have. Names do
    /// not count there, because a stranger can register one that its owner has released.</summary>
    private static readonly Dictionary<string, string[]> PublicIssuers = new()
    {
        ["token.actions.githubusercontent.com"] = ["repository_id", "repository_owner_id"],
        ["gitlab.com"] = ["project_id", "namespace_id", "job_project_id", "job_namespace_id"],
    };

    /// <summary>The rules that are valid, but may admit more than intended.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Returns the entries. Several may have one URL, as self-managed Kubernetes clusters
    /// do.</summary>
    /// <exception cref="OptionsException">The file is invalid.</exception>
    public IssuerRules[] Parse(byte[] content)
    {
        var name = Path.GetFileName(path);
        var document = YamlText.Parse(TextFile.Decode(content, name), name)
            ?? new YamlMap(1, []);
        var map = Map(document, "the file", "issuers", "kerberos");
        Kerberos = map.Find("kerberos") is { } section ? ReadKerberos(section) : null;
        var issuers = map.Find("issuers");
        Require(issuers is not null || Kerberos is not null, map, "the file needs issuers or kerberos");
        return issuers is null ? [] : [.. Items(issuers).Select(ReadIssuer)];
    }

    private static IReadOnlyList<YamlValue> Items(YamlValue value) =>
        value is YamlList list ? list.Items : [value];

    private IssuerRules ReadIssuer(YamlValue entry)
    {
        var map = Map(
            entry, "an issuer", "url", "audience", "users", "ca-file", "bearer-token-file", "keys-file");
        var text = Text(Required(map, "url"), "url").TrimEnd('/');
        var isValid = Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url is { Scheme: "https", UserInfo: "", Query: "", Fragment: "" };
        Require(isValid, map, "url must be the issuer's https URL, as in the claim iss of its tokens");
        var source = new KeySource(text, FileOf("ca-file"), FileOf("bearer-token-file"), FileOf("keys-file"));
        var audiences = Values(Required(map, "audience"), "audience");
        var users = new Dictionary<string, ClaimRule[][]>(StringComparer.Ordinal);
        foreach (var (user, rules) in Map(Required(map, "users"), "users").Entries)
        {
            users[user.Text] = [.. Items(rules).Select(rule => ReadRule(user.Text, rule, url!.Host))];
        }

        return new IssuerRules(source, audiences, users);

        string FileOf(string key) =>
            map.Find(key) is { } value
                ? Path.Combine(Path.GetDirectoryName(path) ?? "", Text(value, key))
                : "";
    }

    private ClaimRule[] ReadRule(string user, YamlValue rule, string host)
    {
        const string NoRoot =
            "root cannot log in with an identity token: create a user with fewer permissions";
        Require(user != Core.Auth.Names.RootUser, rule, NoRoot);
        var what = $"the rule for {user}";
        var claims = Map(rule, what).Entries
            .Select(claim => new ClaimRule(claim.Key.Text, Values(claim.Value, claim.Key.Text))).ToArray();
        var isNarrow = claims.Any(claim => claim.Name is not ("iss" or "aud"));
        Require(
            isNarrow, rule, $"{what} would admit every token: add a claim that identifies the job or pod");
        if (PublicIssuers.TryGetValue(host, out var ids))
        {
            var identifying = Array.FindAll(claims, claim => ids.Contains(claim.Name));
            var advice = $"add one of the claims {string.Join(", ", ids)}";
            Require(identifying.Length > 0, rule, $"{what} could admit strangers: {advice}");
            foreach (var (name, values) in identifying)
            {
                Require(
                    string.Concat(values).All(char.IsAsciiDigit),
                    rule,
                    $"{name} must be a number, not a name");
            }
        }
        else if (FindWeakness(claims, host) is { } weakness)
        {
            Warnings.Add(At(rule, $"{what} {weakness}"));
        }

        return claims;
    }

    private static string? FindWeakness(ClaimRule[] claims, string host)
    {
        var names = Array.ConvertAll(claims, claim => claim.Name);
        // The tokens of Azure's service connections have no other claims than their name.
        var isConnection = claims.Any(claim => claim.Values[0].StartsWith("sc://", StringComparison.Ordinal));
        if (host == "vstoken.dev.azure.com" && !isConnection && !names.Intersect(["rpo_id", "rpo_uri"]).Any())
        {
            return "also admits the pipelines of other repositories: add prj_id, def_id and rpo_id";
        }

        // GitLab and GitHub on a company's own servers let others take a name that was given up.
        var values = claims.SelectMany(claim => claim.Values.Select(value => (claim.Name, Value: value)));
        if (values.Any(one => one is ("sub", var sub) && sub.Split(':')[0] is "repo" or "project_path"
                || one is ("project_id" or "repository_id", var id) && id.Contains('/'))
            && !values.Any(one => one.Value.All(char.IsAsciiDigit)))
        {
            return "identifies a repository only by its name: add its numeric id";
        }

        return names.Any(name => name == "sub" || name.EndsWith("id", StringComparison.OrdinalIgnoreCase))
            ? null
            : "has neither sub nor an id: make sure that no stranger can get a token with these claims";
    }

    private string[] Values(YamlValue value, string name)
    {
        string[] values = [.. Items(value).Select(item => Text(item, name))];
        Require(values.Length > 0, value, $"{name} needs a value");
        Require(
            !values.Any(text => text.Contains('*')), value, $"{name} cannot have wildcards: list its values");
        return values;
    }

    private string Text(YamlValue value, string name)
    {
        Require(
            value is YamlScalar { IsNull: false, Text.Length: > 0 },
            value,
            $"{name} must be text or a number");
        var text = ((YamlScalar)value).Text;
        // Word processors and chat programs add such characters, and nothing would match.
        Require(
            text.Trim().Trim('“', '”', '„', '‘', '’', '\u200b') == text,
            value,
            $"{name} begins or ends with a space or a typographic quote");
        return text;
    }

    /// <param name="keys">The allowed keys; empty for any.</param>
    private YamlMap Map(YamlValue value, string what, params string[] keys)
    {
        Require(value is YamlMap, value, $"{what} must contain keys and values");
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (key, _) in ((YamlMap)value).Entries)
        {
            Require(
                seen.Add(Text(key, $"the key \"{key.Text}\"")),
                key,
                $"{key.Text} is specified more than once");
            Require(
                keys.Length == 0 || keys.Contains(key.Text),
                key,
                $"unknown key \"{key.Text}\"; {what} can have {string.Join(", ", keys)}");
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
            throw new OptionsException(At(place, problem));
        }
    }

    private string At(YamlValue place, string text) => $"{Path.GetFileName(path)}({place.Line}): {text}";
}
