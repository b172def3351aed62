using Kv.Common.Platform;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Api.Security;

/// <summary>Remembers in the data directory which audit log a run uses. The log itself cannot show that the
/// member has run without it between a stop and the next start.</summary>
internal static class AuditTrail
{
    /// <summary>Returns true if the previous run has used the same log.</summary>
    /// <param name="log">The full path of this run's log; null if it has none.</param>
    public static bool Continue(NodeOptions options, string? log)
    {
        var note = Path.Combine(DataDirectory.Own(options), "audited");
        try
        {
            if (File.Exists(note))
            {
                if (File.ReadAllText(note) == log)
                {
                    return true;
                }

                File.Delete(note);
            }

            if (log is not null)
            {
                using var text = new StreamWriter(
                    PrivateFiles.Open(note, FileMode.Create, FileAccess.Write, FileShare.None));
                text.Write(log);
            }
        }
        catch (Exception problem) when (PhysicalDisk.IsFailure(problem))
        {
            // A full disk must not prevent a start. Without the note, searches report a gap.
        }

        return false;
    }
}
