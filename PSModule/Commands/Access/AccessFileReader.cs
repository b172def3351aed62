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

    private readonly AccessPolicy _policy = new();
    private readonly List<(int Line, string Text)> _errors = [];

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
        foreach (var section in Fields(role, $"the role '{role.Name}'", "read", "write", "readwrite"))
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
                permissions.Count == 0, role, "the role root always has all permissions, so omit it here");
            return;
        }

        RequireName(role, current.Roles.ContainsKey(role.Name));
        _policy.Roles[role.Name] = permissions;
    }

    private void ReadUser(Entry user)
    {
        RequireName(user, current.Users.ContainsKey(user.Name));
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

        if (!Require(item.Value?.Length > 0, item, "expected a key, or a folder such as shop/"))
        {
            return null;
        }

        var text = KvText.Decode(item.Value!);
        var isStarred = text.EndsWith("*", StringComparison.Ordinal);
        var name = isStarred ? text.Substring(0, text.Length - 1) : text;
        var pattern = $"a permission cannot cover a pattern such as '{text}'. List each folder, or write "
            + "'key:' or 'prefix:' before a name that contains * or ?";
        if (!Require(name.IndexOfAny(['*', '?']) < 0, item, pattern))
        {
            return null;
        }

        var key = KvText.Encode(name);
        var isPrefix = isStarred || name.EndsWith("/", StringComparison.Ordinal);
        return isPrefix ? new(KeyBytes.PrefixStart(key), KeyBytes.PrefixEnd(key)) : new AccessRange(key, []);
    }

    private AccessRange? ReadLongRange(Entry item)
    {
        var errors = _errors.Count;
        var fields = Fields(item, "a permission", "key", "prefix", "from", "to");
        fields.ForEach(field => Require(field.Value?.Length > 0, field, $"'{field.Name}' needs a key"));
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

    private void RequireName(Entry entry, bool exists)
    {
        Require(entry.Name.Length > 0, entry, "the name is empty");
        if (!exists && AccessPolicy.FindNameProblem(entry.Name) is { } problem)
        {
            _errors.Add((entry.Line, problem));
        }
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
