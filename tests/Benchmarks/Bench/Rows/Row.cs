using Bench.Loads;
using Bench.Servers;

namespace Bench.Rows;

/// <summary>A row of the table: work for both systems, and its measures.</summary>
/// <param name="Name">The name for --only.</param>
/// <param name="Work">A description of the work.</param>
/// <param name="Members">The size of the cluster that it shares with other rows; 0 if it uses its own.</param>
/// <param name="Measures">The measures, in the order of an outcome's results.</param>
/// <param name="Begin">Prepares the work on one of the systems.</param>
internal sealed record Row(string Name, string Work, int Members, Measure[] Measures, Func<Contender, Experiment> Begin)
{
    /// <summary>That of the shared cluster.</summary>
    public Login Login { get; init; }

    /// <summary>Determines when the row runs without --only.</summary>
    public Pace Pace { get; init; }

    /// <summary>The maximum number of runs on each system, for slow rows.</summary>
    public int RunsMax { get; init; } = int.MaxValue;

    /// <summary>The same row with the targets for a cluster that makes backups, compared with one that does not.</summary>
    public Row ForBackup() => this with
    {
        Measures = [.. Measures.Select(measure => measure with
        {
            Target = measure.Name.EndsWith("/s", StringComparison.Ordinal) ? Target.RatioAtLeast(0.95)
                : measure.Name.StartsWith("p99,", StringComparison.Ordinal) ? Target.RatioAtMost(1.05)
                : null,
        })],
    };
}

/// <summary>The duration of a row.</summary>
internal enum Pace
{
    /// <summary>Takes seconds, and always runs.</summary>
    Quick,

    /// <summary>Takes minutes, and does not run with --quick.</summary>
    Slow,

    /// <summary>Takes many minutes or needs root, and runs only with --only or --all.</summary>
    Endless,
}

/// <summary>One measure of a row.</summary>
internal sealed record Measure(string Name, string Format, Target? Target = null);

/// <summary>A limit for kvnode's result, or for its ratio to etcd's.</summary>
internal sealed record Target(double Bound, bool IsLeast, bool IsRatio)
{
    public static Target RatioAtLeast(double bound) => new(bound, IsLeast: true, IsRatio: true);

    public static Target RatioAtMost(double bound) => new(bound, IsLeast: false, IsRatio: true);

    public static Target AtLeast(double bound) => new(bound, IsLeast: true, IsRatio: false);

    public static Target AtMost(double bound) => new(bound, IsLeast: false, IsRatio: false);

    public bool IsMet(double kvnode, double etcd)
    {
        var figure = IsRatio ? kvnode / etcd : kvnode;
        return IsLeast ? figure >= Bound : figure <= Bound;
    }
}

/// <summary>The work of a row on one system.</summary>
internal abstract class Experiment : IDisposable
{
    /// <summary>Runs the work once.</summary>
    /// <param name="time">The duration, if the work has no fixed length.</param>
    public abstract Outcome Run(TimeSpan time);

    public abstract void Dispose();
}

/// <summary>Work that keeps nothing between its runs.</summary>
internal sealed class Repeated(Func<TimeSpan, double[]> run) : Experiment
{
    public override Outcome Run(TimeSpan time) => new(run(time));

    public override void Dispose()
    {
    }
}

/// <summary>The results of one run, and the run itself if it consisted of many calls.</summary>
internal sealed record Outcome(double[] Figures, Run? Run = null);
