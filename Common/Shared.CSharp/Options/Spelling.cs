namespace Kv.Common.Options;

/// <summary>Suggests the name that the user probably meant, based on edit distance.</summary>
internal static class Spelling
{
    /// <summary>Longer texts are not considered misspelled names.</summary>
    private const int LengthMax = 100;

    /// <summary>Returns the candidate with the smallest edit distance to <paramref name="name"/>, or null if the
    /// distance exceeds a third of the candidate's length.</summary>
    public static string? Closest(string name, IEnumerable<string> candidates)
    {
        if (name.Length > LengthMax)
        {
            return null;
        }

        var normal = name.ToLowerInvariant().Replace('_', '-');
        var best = candidates.MinBy(candidate => Distance(normal, candidate));
        return best is not null && Distance(normal, best) <= Math.Max(1, best.Length / 3) ? best : null;
    }

    /// <summary>Returns true if a name probably contains a typing error: one edit, or more in a long name. Case and
    /// separators are ignored, so clientCertAuth matches client-cert-auth.</summary>
    public static bool IsSlip(string name, string known)
    {
        var (letters, knownLetters) = (Letters(name), Letters(known));
        return letters.Length <= LengthMax && Distance(letters, knownLetters) <= Math.Max(1, knownLetters.Length / 8);
    }

    /// <summary>Returns the number of characters to insert, delete, replace, or swap with the next one.</summary>
    public static int Distance(string left, string right)
    {
        var edits = new int[left.Length + 1, right.Length + 1];
        for (var i = 0; i <= left.Length; i++)
        {
            for (var j = 0; j <= right.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    edits[i, j] = i + j;
                    continue;
                }

                var replaced = edits[i - 1, j - 1] + (left[i - 1] == right[j - 1] ? 0 : 1);
                edits[i, j] = Math.Min(replaced, Math.Min(edits[i - 1, j], edits[i, j - 1]) + 1);
                if (i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1])
                {
                    edits[i, j] = Math.Min(edits[i, j], edits[i - 2, j - 2] + 1);
                }
            }
        }

        return edits[left.Length, right.Length];
    }

    private static string Letters(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
}
