using System.Globalization;
using System.Text.RegularExpressions;

namespace Kv.ClientSimulation;

/// <summary>A short notation for keys and plans. The key a=1@7#5 has the value 1, the lease 7 and the
/// revision 5. A value such as *1 is a secret, and a key such as l/7@7 is a claim on a lock.</summary>
internal static partial class Plans
{
    public const long Revision = 10;

    public static List<KeyValue> Rows(string text) =>
        [.. Words(text).Select(Row).OrderBy(row => row.Key, KeyBytes.Order)];

    public static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public static KeyValue Row(string word)
    {
        var parts = Notation().Match(word).Groups;
        var value = parts["value"].Value;
        return new()
        {
            Key = parts["key"].Value.Bytes(),
            Value = (value is ['*', .. var id] ? "kv-secret:" + id.PadLeft(32, '0') : value).Bytes(),
            Lease = long.Parse("0" + parts["lease"].Value, CultureInfo.InvariantCulture),
            ModRevision = parts["revision"] is { Success: true, Value: var revision }
                ? long.Parse(revision, CultureInfo.InvariantCulture)
                : 1,
        };
    }

    /// <summary>Reads the ranges from the stored keys, as the planner does.</summary>
    public static ComparedKeys Read(string stored, RangeRequest[] folders, RangeRequest[] named)
    {
        var rows = Rows(stored).FindAll(row => folders.Concat(named).Any(range => range.Contains(row.Key)));
        return new(folders, named, rows, Revision, _ => true);
    }

    /// <summary>Returns the differences, as in "+new=1 ~changed=2@7 -removed". After a bar follow the keys
    /// that must stay unchanged. For a refusal, returns its kind and the first key that it names.</summary>
    public static string Show(Func<KeyChange> plan)
    {
        try
        {
            var change = plan();
            PlanRules.RequireSecretsStay(change.Differences);
            var compared = change.Compared?.Included.Select(PlanRules.NameOf).Prepend("|") ?? [];
            return string.Join(' ', change.Differences.Select(Show).Concat(compared));
        }
        catch (PlanRefusal refusal)
        {
            return $"{refusal.Failure.Kind} {Quoted().Match(refusal.Message).Groups[1]}".TrimEnd();
        }
    }

    public static string Show(Difference one)
    {
        if (one.After is not { } row)
        {
            return $"-{one.Key.Text()}";
        }

        var value = PlanRules.IsSecret(row) ? "*" + row.Value.Text()[^1] : row.Value.Text();
        var lease = row.Lease == 0 ? "" : $"@{row.Lease}";
        return $"{(one.Before is null ? '+' : '~')}{one.Key.Text()}={value}{lease}";
    }

    [GeneratedRegex(@"^(?<key>[^=@#]+)(=(?<value>[^@#]*))?(@(?<lease>\d+))?(#(?<revision>\d+))?$")]
    private static partial Regex Notation();

    [GeneratedRegex("'([^' ]*)'")]
    private static partial Regex Quoted();
}
