// Finds the members that match the ids or names given to a cmdlet.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

internal static class MemberMatches
{
    /// <summary>Finds the members lazily, so that a cmdlet processes one member before errors about the next are
    /// reported.</summary>
    /// <param name="known">The members of the cluster.</param>
    /// <param name="ids">Ids, or null if names are given.</param>
    /// <param name="names">Names, with wildcards.</param>
    /// <param name="isLiteral">Whether wildcards are ordinary characters.</param>
    /// <param name="report">Called for each id, or name without wildcards, that matches no member.</param>
    public static IEnumerable<KvMember> Find(
        IReadOnlyCollection<KvMember> known, ulong[]? ids, string[] names, bool isLiteral, Action<KvException, object> report)
    {
        return ids is not null
            ? ids.SelectMany(id =>
            {
                var found = known.Where(m => m.Id == id).ToList();
                if (found.Count == 0)
                {
                    Missing(id.ToString("x", CultureInfo.InvariantCulture));
                }

                return found;
            })
            : names.SelectMany(name => NamePatterns.Find(known, static m => m.Name, name, () => Missing(name), isLiteral));

        void Missing(string text) =>
            report(new KvNotFoundException(KvErrorId.MemberNotFound, $"The cluster has no member '{text}'."), text);
    }
}
