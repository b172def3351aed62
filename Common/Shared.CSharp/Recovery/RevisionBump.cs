// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
namespace Kv.Common.Recovery;

/// <summary>The default by which a recovery raises the revision, so that no revision or fencing token
/// repeats.</summary>
internal static class RevisionBump
{
    /// <summary>For a clock that is behind: more than a cluster writes between two snapshots.</summary>
    public const long Fixed = 1_000_000_000;

    /// <summary>How far a time that members share may differ from their clocks.</summary>
    public static readonly TimeSpan TimeTolerance = TimeSpan.FromDays(1);

    /// <summary>One second, in revisions.</summary>
    public const long LeadMin = 1_000_000;

    private const long TicksPerMicrosecond = 10;

    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>A snapshot does not show how far an earlier restore has raised the revision, but the clock
    /// does: it counts microseconds, which no cluster outruns.</summary>
    public static long Of(long saved, DateTimeOffset time)
    {
        var lead = (time - Epoch).Ticks / TicksPerMicrosecond - saved;
        return lead > LeadMin ? lead : Fixed;
    }
}
