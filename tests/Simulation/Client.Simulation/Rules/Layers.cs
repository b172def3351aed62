namespace Kv.ClientSimulation;

/// <summary>A short notation for settings. Values are written as in <see cref="Plans"/>. Besides them, name!
/// is a null, name[] a list, name{} a map, and name? a key that was not read.</summary>
internal static class Layers
{
    public static SettingTree TreeOf(string text, string source) =>
        new(Plans.Words(text).Select(word => SettingOf(word) with { Source = source }));

    public static FileSettings FileOf(string text) => new(TreeOf(text, "file"), "f/");

    public static List<KeyValue> RowsOf(FileSettings files) =>
    [
        .. files.Tree.Settings.Select(one => one.Row).OfType<KeyValue>()
            .OrderBy(row => row.Key, KeyBytes.Order),
    ];

    /// <summary>Returns the values in the order of their keys, or the error.</summary>
    public static string Show(Func<IEnumerable<Setting>> combine)
    {
        try
        {
            var values = combine().Where(one => one.Row is not null);
            var words = values.Select(one => $"{one.Key}={one.Row!.Value.Text()}");
            return string.Join(' ', words.Order(StringComparer.Ordinal));
        }
        catch (InvalidDataException problem)
        {
            return problem.Message;
        }
    }

    private static Setting SettingOf(string word) => word switch
    {
        [.. var key, '!'] => new(key, SettingKind.Null),
        [.. var key, '?'] => new(key, SettingKind.Skipped),
        [.. var key, '[', ']'] => new(key, SettingKind.List),
        [.. var key, '{', '}'] => new(key, SettingKind.Map),
        _ => Setting.WholeKey(Plans.Row(word)) with { Kind = SettingKind.Value },
    };
}
