global using Keys = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Kv.Client.Tests.Rules;

/// <summary>What a command does to the keys of a <see cref="Scene"/>. The tests derive their expectations
/// from it.</summary>
/// <param name="Apply">Returns the user's keys after the command; null if the command must refuse.</param>
internal sealed record Effect(Func<Keys, Keys?> Apply)
{
    public static readonly Effect Put = new(keys => keys.SetItem("app/a", "new"));

    public static readonly Effect Clear = new(keys => keys.SetItem("app/a", ""));

    public static readonly Effect PutIfUnchanged =
        new(keys => keys.GetValueOrDefault("app/a") == "old" ? Put.Apply(keys) : null)
        {
            Compares = ["app/a"],
        };

    public static readonly Effect Create =
        new(keys => keys.ContainsKey("app/d") ? null : keys.Add("app/d", "new")) { Compares = ["app/d"] };

    public static readonly Effect PutSecret = new(keys => keys.SetItem("app/d", Scene.Secret));

    public static readonly Effect Remove = new(keys => keys.Remove("app/a")) { Removes = true };

    public static readonly Effect RemoveIfUnchanged =
        new(keys => PutIfUnchanged.Apply(keys)?.Remove("app/a")) { Removes = true, Compares = ["app/a"] };

    public static readonly Effect RemoveFolder =
        new(keys => keys.RemoveRange(InFolder(keys))) { Removes = true, IsForMany = true };

    public static readonly Effect RemoveReviewedFolder = RemoveFolder with { Compares = ["app/a", "app/e"] };

    public static readonly Effect RemoveExpiring =
        new(keys => keys.RemoveRange(["app/beat", "app/session"])) { Removes = true };

    public static readonly Effect Copy = Transfer(_ => ["app/a"], isMove: false);

    public static readonly Effect Move = Transfer(_ => ["app/a"], isMove: true);

    public static readonly Effect CopyEach = Transfer(InFolder, isMove: false) with { IsForMany = true };

    public static readonly Effect MoveEach = Transfer(InFolder, isMove: true) with { IsForMany = true };

    public static readonly Effect MoveFolder =
        MoveEach with { Compares = ["app/a", "app/beat", "app/e", "copy/a"] };

    /// <summary>Writes <see cref="Scene.Settings"/> without reading the stored keys.</summary>
    public static readonly Effect PutSettings = new(WithSettings) { IsForMany = true };

    public static readonly Effect Import = PutSettings with { Compares = ["app/a", "app/b"] };

    public static readonly Effect Sync = new(keys => WithSettings(keys.RemoveRange(Permanent(keys))))
    {
        Removes = true,
        IsForMany = true,
        Compares = ["app/a", "app/b", "app/e"],
    };

    public static readonly Effect SyncFromNeighbour =
        Sync with { Apply = keys => keys.RemoveRange(Permanent(keys)).Add("app/a", keys["app-old/a"]) };

    public static readonly Effect RestoreKey =
        new(keys => keys.SetItem("app/a", "past")) { Compares = ["app/a"] };

    public static readonly Effect Restore =
        Sync with { Apply = keys => keys.RemoveRange(Permanent(keys)).SetItems(Scene.PastKeys) };

    public static readonly Effect Undo = new(Revert)
    {
        Removes = true,
        IsForMany = true,
        Compares = ["app/a", "app/c", "app/gone"],
    };

    /// <summary>The command is about a lock, an election or a task, and changes no other key.</summary>
    public static readonly Effect OwnKeysOnly = new(keys => keys) { NamesOwnKeys = true };

    public bool Removes { get; init; }

    public bool IsForMany { get; init; }

    public bool NamesOwnKeys { get; init; }

    /// <summary>Examples of the keys that the command compares before it writes, stored or not.</summary>
    public string[] Compares { get; init; } = [];

    public static Effect Append(string text) =>
        new(keys => keys.SetItem("app/a", Appended(keys, text))) { Compares = ["app/a"] };

    /// <summary>Gives the keys of the folder a value, and keeps their leases.</summary>
    public static Effect Overwrite(string value, bool recurses)
    {
        return new(keys => keys.SetItems(InFolder(keys).Where(IsSelected).Select(name => Pair(keys, name))))
        {
            IsForMany = true,
        };

        bool IsSelected(string name) => recurses || name.Count(c => c == '/') == 1;

        KeyValuePair<string, string> Pair(Keys keys, string name) =>
            new(name, Scene.IsExpiring(keys[name]) ? value + Scene.Expiring : value);
    }

    private static string Appended(Keys keys, string separator) =>
        keys.TryGetValue("app/a", out var value) ? value + separator + "new" : "new";

    private static Keys WithSettings(Keys keys) =>
        keys.SetItems(Scene.Settings.Select(one => KeyValuePair.Create("app/" + one.Key, one.Value)));

    private static Keys? Revert(Keys keys)
    {
        var isUnchanged = keys.GetValueOrDefault("app/a") == "old" && keys.GetValueOrDefault("app/c") == "old"
            && !keys.ContainsKey("app/gone");
        return isUnchanged ? keys.Remove("app/c").SetItem("app/a", "past").Add("app/gone", "past") : null;
    }

    private static IEnumerable<string> InFolder(Keys keys) =>
        keys.Keys.Where(name => name.StartsWith("app/", StringComparison.Ordinal));

    private static IEnumerable<string> Permanent(Keys keys) =>
        InFolder(keys).Where(name => !Scene.IsExpiring(keys[name]));

    private static Effect Transfer(Func<Keys, IEnumerable<string>> select, bool isMove)
    {
        return new(Apply) { Removes = isMove, Compares = isMove ? ["app/a", "copy/a"] : ["copy/a"] };

        Keys? Apply(Keys keys)
        {
            var sources = select(keys).Where(keys.ContainsKey).ToList();
            var copies = sources.ToDictionary(name => "copy/" + name["app/".Length..], name => keys[name]);
            if (sources.Count == 0 || copies.Keys.Any(keys.ContainsKey))
            {
                return null;
            }

            return keys.RemoveRange(isMove ? sources : []).AddRange(copies);
        }
    }
}
