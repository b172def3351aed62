using Kv.Common.Options;
using Kv.Core.Rules;

namespace Kv.Node.Options;

/// <summary>The two flags of automatic compaction. They belong together because the mode determines the meaning of
/// the retention.</summary>
/// <param name="Mode"><c>periodic</c> or <c>revision</c>.</param>
/// <param name="Retention">The value as given: a duration or whole hours (periodic mode), or a number of revisions
/// (revision mode), or <see cref="Auto"/>.</param>
internal sealed record AutoCompactionOptions(string Mode, string Retention)
{
    public const string Periodic = "periodic";

    public const string Revision = "revision";

    /// <summary>The retention whose period depends on the size of the history.</summary>
    public const string Auto = "auto";

    public static AutoCompactionOptions Off { get; } = new(Periodic, "0");

    /// <summary>The period of history to keep in periodic mode, at least; otherwise zero.</summary>
    /// <exception cref="FormatException">The retention is not a duration.</exception>
    public TimeSpan Period => Mode == Periodic ? ParsePeriod() : TimeSpan.Zero;

    /// <summary>The number of revisions to keep in revision mode; otherwise zero.</summary>
    /// <exception cref="FormatException">The retention is not a number.</exception>
    public long Revisions => Mode == Revision ? FlagValue.Integer(Retention, 0, long.MaxValue) : 0;

    public bool IsOn => Period > TimeSpan.Zero || Revisions > 0;

    private TimeSpan ParsePeriod()
    {
        if (Retention == Auto)
        {
            return HistoryRetention.Shortest;
        }

        // Unlike in all other durations, a bare number means hours here.
        var isHours = Retention.Length > 0 && Retention.All(char.IsAsciiDigit);
        var period = isHours
            ? TimeSpan.FromHours(FlagValue.Integer(Retention, 0, 1_000_000))
            : GoDuration.Parse(Retention);
        return period >= TimeSpan.Zero
            ? period
            : throw new FormatException("expected a duration of zero or more");
    }
}
