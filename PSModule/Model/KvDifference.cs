using System.Collections.Generic;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>A key that differs between two revisions.</summary>
public class KvDifference : KvClusterItem
{
    // Of the common beginning of long values, at most this many characters are shown before the first difference.
    private const int CommonMax = 60;
    private const int CommonShown = 20;

    internal KvDifference(KeyValue? before, KeyValue? after, ValueForm form, bool showsValues)
    {
        Key = KvText.Decode((after ?? before)!.Key);
        // The plain value that a secret replaces is an earlier password.
        IsSecret = SecretValues.IsReference(before?.Value) || SecretValues.IsReference(after?.Value);
        var masks = !showsValues && (IsSecret || SecretNames.Suggest(Key, before?.Value, after?.Value));
        Before = StateOf(before, form, masks);
        After = StateOf(after, form, masks);
        Change = before is null ? KvDifferenceType.Added : after is null ? KvDifferenceType.Removed : KvDifferenceType.Changed;
    }

    /// <summary>The key.</summary>
    public string Key { get; }

    /// <summary>Added, Removed or Changed.</summary>
    public KvDifferenceType Change { get; }

    /// <summary>True if the key is a secret at either revision.</summary>
    public bool IsSecret { get; }

    /// <summary>The key at the first revision, which converts to text as its value or its mask; null if it
    /// did not exist.</summary>
    public KvKey? Before { get; }

    /// <summary>The key at the second revision, which converts to text as its value or its mask; null if it
    /// did not exist.</summary>
    public KvKey? After { get; }

    /// <summary>The key on one line without control characters, for tables.</summary>
    public string KeyText => Printable.Line(Key);

    /// <summary>The value at the first revision, for tables. White space is visible, and long values are
    /// shortened to the part that differs.</summary>
    public string BeforeText => Shown(Before);

    /// <summary>The value at the second revision, for tables. White space is visible, and long values are
    /// shortened to the part that differs.</summary>
    public string AfterText => Shown(After);

    private protected override IEnumerable<KvClusterItem?> Parts => [Before, After];

    /// <summary>The change and the key.</summary>
    public override string ToString() => $"{Change} {Key}";

    private static KvKey? StateOf(KeyValue? row, ValueForm form, bool masks)
    {
        if (row is null)
        {
            return null;
        }

        var state = new KvKey(row, form) { IsMasked = masks && !SecretNames.IsHarmless(row.Value) };
        state.Text = () => state.Mask ?? KvText.Decode(row.Value);
        return state;
    }

    private string Shown(KvKey? row)
    {
        if (row is null)
        {
            return string.Empty;
        }

        var isText = row is { Value: string, Mask: null };
        return isText ? row.Excerpt(FirstShown(), Printable.Exact) : row.ValueText;
    }

    private int FirstShown()
    {
        var (before, after) = (Before?.Value as string ?? string.Empty, After?.Value as string ?? string.Empty);
        var common = before.Zip(after, static (a, b) => a == b).TakeWhile(static same => same).Count();
        // Nobody would look for a line break beyond the edge of a column.
        var isBlank = before.Skip(common).Take(1).Concat(after.Skip(common).Take(1)).Any(char.IsWhiteSpace);
        return common > (isBlank ? CommonShown : CommonMax) ? common - CommonShown : 0;
    }
}

/// <summary>The type of a difference between two revisions.</summary>
public enum KvDifferenceType
{
    /// <summary>The key exists only at the second revision.</summary>
    Added,

    /// <summary>The key exists only at the first revision.</summary>
    Removed,

    /// <summary>The key has another value or lease.</summary>
    Changed,
}
