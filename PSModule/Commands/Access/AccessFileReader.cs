using Kv.PowerShell.Access;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Reads the roles and users of a YAML file, and collects all of its errors.</summary>
/// <param name="current">The cluster's roles and users, whose names are valid as they are.</param>
/// <param name="deletes">Whether the cluster's other roles will be removed.</param>
internal sealed class AccessFileReader(AccessPolicy current, bool deletes)
{
    private const int ErrorsShown = 50;

    private static readonly char[] TypographicQuotes =
        [.. "\u2018\u2019\u201A\u201C\u201D\u201E\u00AB\u00BB"];

    private readonly AccessPolicy _policy = new();
    private readonly List<(int Line, string Text)> _errors = [];
    private readonly Dictionary<string, string> _userSpellings = SpellingsOf(current.Users.Keys);
    private readonly Dictionary<string, string> _roleSpellings = SpellingsOf(current.Roles.Keys);

    /// <exception cref="KvValueException">The file is invalid. The message has the line of each
    /// error.</exception>
    public AccessPolicy Read(string path)
    {
        var root = Parse(path);
        var sections = Fields(root, "the file", "roles", "users");
        // The users refer to the roles, wherever those are in the file.
        foreach (var role in sections.Where(static one => one.Name == "roles").SelectMany(Named))
        {
            ReadRole(role);
        }

        foreach (var user in sections.Where(static one => one.Name == "users").SelectMany(Named))
        {
            ReadUser(user);
        }

        if (_errors.Count == 0)
        {
            return _policy;
        }

        var lines = _errors.OrderBy(static error => error.Line).Take(ErrorsShown)
            .Select(error => Printable.Line($"{path}, line {error.Line}: {error.Text}."));
        var rest = _errors.Count > ErrorsShown ? $" It has {_errors.Count - ErrorsShown} more errors." : "";
        throw KeyFile.Invalid($"{string.Join("\n", lines)}\nThe file was not applied.{rest}");
    }

    /// <summary>Returns one spelling of each name, by any of its spellings.</summary>
    private static Dictionary<string, string> SpellingsOf(IEnumerable<string> names)
    {
        Dictionary<string, string> spellings = new(StringComparer.OrdinalIgnoreCase);
        foreach (var name in names.Append(AccessPolicy.Root))
        {
            spellings[name] = name;
        }

        return spellings;
    }

    /// <summary>Returns the likely mistake in a key without quotes; null if there is none.</summary>
    private static string? FindMistake(string key) => key switch
    {
        _ when key.IndexOfAny(TypographicQuotes) >= 0 => "has typographic quotes: write straight ones",
        _ when key.Contains(",") => "has a comma: write a list in brackets, such as [shop/, billing/]",
        _ when key[0] == '-' || key.Any(char.IsWhiteSpace) =>
            "looks like a broken list: give each item a line that begins with a dash and a space",
        _ => null,
    };

    private static Entry Parse(string path)
    {
        var (open, limits) = (new List<Entry> { new("", EntryKind.Map, null, 1) }, new FileLimits("\0"));
        try
        {
            FormatLibrary.Read(
                KvFileFormat.Yaml, KeyFile.ReadText(path, KvFileFormat.Yaml), Add, static _ => { });
        }
        catch (InvalidDataException damage)
        {
            var hint = damage.Message.Contains("alias") ? " Put a * in quotes." : "";
            throw KeyFile.Invalid($"{path}, {damage.Message}.{hint}");
        }

        return open[0];

        void Add(string[] names, EntryKind kind, byte[]? value, int line)
        {
            var entry = new Entry(names[names.Length - 1], kind, value, line);
            if (limits.Count(entry.Name, value) is { } limit)
            {
                throw new InvalidDataException($"line {line}: {limit}");
            }

            open.RemoveRange(names.Length, open.Count - names.Length);
            open[names.Length - 1].Children.Add(entry);
            open.Add(entry);
        }
    }

    /// <summary>Returns the items of a list. A single item needs no brackets.</summary>
    private static List<Entry> Items(Entry entry)
    {
        if (entry.Kind == EntryKind.List)
        {
            return entry.Children;
        }

        return entry.IsEmpty ? [] : [entry];
    }

    private void ReadRole(Entry role)
    {
        var permissions = new RolePermissions();
        var owner = $"the role '{role.Name}'";
        var fields = Fields(role, owner, "read", "write", "readwrite", "secrets", "audit");
        permissions.ExcludesSecrets = ReadFlag(fields.Find(static one => one.Name == "secrets")) == false;
        permissions.Audits = ReadFlag(fields.Find(static one => one.Name == "audit")) == true;
        foreach (var section in fields.Where(static one => one.Name is not ("secrets" or "audit")))
        {
            var rights = (Rights)Enum.Parse(typeof(Rights), section.Name, ignoreCase: true);
            foreach (var range in Items(section).Select(ReadRange).OfType<AccessRange>())
            {
                permissions.Grant(range, rights);
            }
        }

        if (role.Name == AccessPolicy.Root)
        {
            Require(
                permissions is { Count: 0, ExcludesSecrets: false, Audits: false }, role,
                "the role root always has all permissions, so omit it here");
            return;
        }

        RequireName(role, current.Roles.ContainsKey(role.Name), _roleSpellings);
        _policy.Roles[role.Name] = permissions;
    }

    /// <summary>Returns null if the field is missing or invalid.</summary>
    private bool? ReadFlag(Entry? field)
    {
        if (field is null)
        {
            return null;
        }

        var isFlag = bool.TryParse(KvText.Decode(field.Value ?? []), out var value);
        return Require(isFlag, field, $"'{field.Name}' must be true or false") ? value : null;
    }

    private void ReadUser(Entry user)
    {
        RequireName(user, current.Users.ContainsKey(user.Name), _userSpellings);
        List<string> roles = [];
        foreach (var item in Items(user))
        {
            if (Require(item.Value is not null, item,
                $"the user '{user.Name}' needs a list of roles, such as [reader]"))
            {
                var role = KvText.Decode(item.Value!);
                var exists = role == AccessPolicy.Root
                    || _policy.Roles.ContainsKey(role)
                    || (!deletes && current.Roles.ContainsKey(role));
                Require(exists, item, $"the role '{role}' is not listed below 'roles:'");
                roles.Add(role);
            }
        }

        _policy.SetUser(user.Name, roles);
    }

    private AccessRange? ReadRange(Entry item)
    {
        if (item.Kind == EntryKind.Map)
        {
            return ReadLongRange(item);
        }

        if (!RequireKey(item, "expected a key, or a folder such as shop/"))
        {
            return null;
        }

        // The long forms take the place of backticks here.
        var text = KvText.Decode(item.Value!);
        var selection = Selection.Parse(text);
        var pattern = $"a permission cannot cover a pattern such as '{text}'. List each folder, or write "
            + "'key:' or 'prefix:' before a name that contains *, ? or a backtick";
        var isEscaped = selection.Name != (selection.HasStar ? text.Remove(text.Length - 1) : text);
        var isPattern = selection.Form == SelectionForm.Pattern || selection.HasQuestionMark;
        if (!Require(!isPattern && !isEscaped, item, pattern))
        {
            return null;
        }

        var key = KvText.Encode(selection.Name);
        return selection.Form == SelectionForm.Name
            ? new AccessRange(key, [])
            : new(KeyBytes.PrefixStart(key), KeyBytes.PrefixEnd(key));
    }

    private AccessRange? ReadLongRange(Entry item)
    {
        var errors = _errors.Count;
        var fields = Fields(item, "a permission", "key", "prefix", "from", "to");
        fields.ForEach(field => RequireKey(field, $"'{field.Name}' needs a key"));
        if (_errors.Count > errors)
        {
            return null;
        }

        var keys = fields.ToDictionary(static field => field.Name, static field => field.Value!);
        switch (string.Join(" ", keys.Keys.OrderBy(static name => name, StringComparer.Ordinal)))
        {
            case "key":
                return new(keys["key"], []);
            case "prefix":
                return new(keys["prefix"], KeyBytes.PrefixEnd(keys["prefix"]));
            case "from":
                return new(keys["from"], KeyBytes.Open);
            case "from to":
                Require(KeyBytes.Compare(keys["from"], keys["to"]) < 0, item, "'to' must come after 'from'");
                return new(keys["from"], keys["to"]);
            default:
                Require(false, item, "a permission has 'key', or 'prefix', or 'from' with an optional 'to'");
                return null;
        }
    }

    /// <summary>Returns the entries of a map that have one of these names.</summary>
    private List<Entry> Fields(Entry map, string owner, params string[] names)
    {
        var expected = string.Join(", ", names.Select(static name => $"'{name}:'"));
        if (!Require(map.Kind == EntryKind.Map || map.IsEmpty, map, $"{owner} can only have {expected}"))
        {
            return [];
        }

        return Named(map).FindAll(field =>
            Require(names.Contains(field.Name), field,
                $"{owner} has '{field.Name}:', but can only have {expected}"));
    }

    /// <summary>Returns the entries of a map, each name once.</summary>
    private List<Entry> Named(Entry map)
    {
        var problem = $"each entry of '{map.Name}' is a name with a colon, without a dash before it";
        if (!Require(map.Kind == EntryKind.Map || map.IsEmpty, map, problem))
        {
            return [];
        }

        HashSet<string> names = [];
        return map.Children.FindAll(
            entry => Require(names.Add(entry.Name), entry, $"'{entry.Name}' is listed twice"));
    }

    /// <summary>A mistyped key would be granted in place of the intended ones.</summary>
    private bool RequireKey(Entry entry, string whenMissing)
    {
        if (!Require(entry.Value?.Length > 0, entry, whenMissing))
        {
            return false;
        }

        var key = KvText.Decode(entry.Value!);
        var mistake = entry.Kind == EntryKind.QuotedValue ? null : FindMistake(key);
        return Require(mistake is null, entry, $"'{key}' {mistake}. If it is one key, put it in quotes");
    }

    /// <summary>A misspelled name would replace the user, who would lose the password.</summary>
    private void RequireName(Entry entry, bool exists, Dictionary<string, string> spellings)
    {
        var name = entry.Name;
        if (!Require(name.Length > 0, entry, "the name is empty") || exists)
        {
            return;
        }

        const string IfMeant = "If the name is meant, create it with New-KvUser or New-KvRole first";
        var problem = AccessPolicy.FindNameProblem(name);
        if (name.IndexOfAny(TypographicQuotes) == 0)
        {
            problem = $"'{name}' has typographic quotes: write straight ones. {IfMeant}";
        }
        else if (spellings.TryGetValue(name, out var other) && other != name)
        {
            problem = $"'{name}' and '{other}' differ only in case. {IfMeant}";
        }

        spellings[name] = name;
        Require(problem is null, entry, problem!);
    }

    private bool Require(bool condition, Entry entry, string problem)
    {
        if (!condition)
        {
            _errors.Add((entry.Line, problem));
        }

        return condition;
    }

    private sealed record Entry(string Name, EntryKind Kind, byte[]? Value, int Line)
    {
        public List<Entry> Children { get; } = [];

        public bool IsEmpty => Value is null && Children.Count == 0;
    }
}
