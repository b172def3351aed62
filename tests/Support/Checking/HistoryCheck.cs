using Checking.Checkers;

namespace Checking;

/// <summary>Assumptions and limits of a check.</summary>
/// <param name="ClockSkew">How much faster than the holder's clock the servers' clocks may have run during one time to
/// live, in nanoseconds.</param>
/// <param name="StepsMax">Maximum number of search steps; each attempt at a revision counts.</param>
public sealed record CheckOptions(long ClockSkew = 0, long StepsMax = 20_000_000);

public static class HistoryCheck
{
    /// <summary>Runs all checkers on a history, which must not change during the check.</summary>
    public static Report Run(History history, CheckOptions? options = null)
    {
        options ??= new CheckOptions();
        var report = new Report();
        var trusted = new List<WatchRecord>();
        foreach (var watch in history.Watches)
        {
            var broken = WatchGuarantees.Check(watch).ToArray();
            report.Violations.AddRange(broken);
            if (broken.Length == 0)
            {
                trusted.Add(watch);
            }
        }

        report.Timeline = Linearizability.Check(history, trusted, options, report);
        report.Violations.AddRange(Durability.Check(history));
        report.Violations.AddRange(LeaseNeverEarly.Check(history, options.ClockSkew));
        report.Violations.AddRange(LockExclusive.Check(history, options.ClockSkew));
        report.Violations.AddRange(CompactionFinal.Check(history));
        report.Violations.AddRange(EqualState.Check(history));
        return report;
    }
}
