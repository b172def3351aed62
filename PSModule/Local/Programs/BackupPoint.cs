// The flags with which the commands of kvnode select a point in time of a backup.

using System;
using System.Collections.Generic;
using System.Globalization;

namespace Kv.PowerShell.Local;

/// <param name="time">The time; null for none.</param>
/// <param name="revision">The revision; 0 for none.</param>
/// <param name="keyFile">The full path of the file with the keys of an encrypted backup; null for none.</param>
/// <param name="allowsPartial">Whether to accept what is left of a damaged backup.</param>
internal sealed class BackupPoint(DateTime? time, long revision, string? keyFile, bool allowsPartial)
{
    public IEnumerable<string> Flags()
    {
        if (time is { } at)
        {
            yield return "--at=" + at.ToUniversalTime().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        }

        if (revision > 0)
        {
            yield return FormattableString.Invariant($"--revision={revision}");
        }

        if (allowsPartial)
        {
            yield return "--allow-partial";
        }

        if (keyFile is not null)
        {
            yield return "--backup-key-file=" + keyFile;
        }
    }
}
