namespace Kv.PowerShell.Local;

/// <summary>Flags of kvnode. A value is a text, a number, a list, or true for a switch. A flag whose value is
/// null, false or empty is left out.</summary>
internal sealed class FlagList(params (string Name, object? Value)[] flags)
{
    private IEnumerable<(string Name, object? Value)> Given =>
        flags.Where(static flag => flag.Value is not (null or false or "" or string[] { Length: 0 }));

    public string[] ToArguments() => [.. Given.SelectMany(static flag => WordsOf(flag.Name, flag.Value))];

    public IEnumerable<string> ToVariables() => Given.Select(
        static flag => $"ETCD_{flag.Name.ToUpperInvariant().Replace('-', '_')}={TextOf(flag.Value)}");

    private static string[] WordsOf(string name, object? value) =>
        value is true ? ["--" + name] : ["--" + name, TextOf(value)];

    private static string TextOf(object? value) => value switch
    {
        true => "true",
        string[] items => string.Join(",", items),
        _ => FormattableString.Invariant($"{value}"),
    };
}
