namespace Kv.Client.Core.Settings;

/// <summary>Where an earlier setting lies, as seen from the later one that replaces it.</summary>
internal enum Place
{
    Same,
    Below,
    Above,
}

/// <summary>A later setting leaves no room for an earlier one.</summary>
/// <param name="IsSpelledAlike">False if only .NET takes the two for related. Other programs would keep
/// both.</param>
internal sealed record Replacement(Setting Earlier, Setting Later, Place Place, bool IsSpelledAlike)
{
    /// <summary>Ends a sentence that has named both settings, which are not spelled alike.</summary>
    public string Relation
    {
        get
        {
            if (Earlier.Key.Equals(Later.Key, StringComparison.OrdinalIgnoreCase))
            {
                return "differ only in case";
            }

            var kind = Place == Place.Same ? "one setting" : "a setting and a part of it";
            return $"are {kind} for .NET, which ignores case, and reads /, : and __ as nesting";
        }
    }

    /// <summary>Names both settings with their sources.</summary>
    public string Subjects => $"'{Later.Key}' in {Later.Source} and '{Earlier.Key}' in {Earlier.Source}";

    public string DescribeSpelling() => Later.IsDoubtful && Place == Place.Below
        ? $"{Subjects} would mix two lists. Spell the items of both lists as {Later.Key}/0 and so on. "
            + "The later list then replaces the earlier one, so it must be complete."
        : $"{Subjects} {Relation}. Use the same spelling in both, or rename one of them.";
}
