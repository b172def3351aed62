using System.Globalization;
using Bench.Loads;
using Bench.Report;
using Bench.Rows;
using Bench.Servers;

namespace Bench;

/// <summary>Runs the work of a row on kvnode and etcd in turn, on the same machine and disk, and computes medians.</summary>
/// <param name="pause">The time for background work after each run.</param>
internal sealed class Comparison(
    Contender kvnode, Contender etcd, ITable table, int runs, TimeSpan time, TimeSpan pause, string drawings)
{
    private const double OthersShareMax = 0.1;

    private (int Members, Login Login) _shared;

    /// <summary>Measures a row and prints it.</summary>
    public void Measure(Row row)
    {
        Contender[] contenders = [kvnode, etcd];
        if (row.Members == 0)
        {
            kvnode.StopShared();
            etcd.StopShared();
        }

        Experiment[] experiments = [.. contenders.Select(row.Begin)];
        List<Outcome>[] outcomes = [[], []];
        for (var left = WarmUps(row); left > 0; left--)
        {
            foreach (var experiment in experiments)
            {
                experiment.Run(time);
            }
        }

        for (var run = 0; run < Math.Min(runs, row.RunsMax); run++)
        {
            for (var i = 0; i < contenders.Length; i++)
            {
                WaitUntilIdle();
                outcomes[i].Add(experiments[i].Run(time));
                Thread.Sleep(pause);
            }
        }

        foreach (var experiment in experiments)
        {
            experiment.Dispose();
        }

        table.Print(
            row,
            Medians(row, outcomes[0]),
            Medians(row, outcomes[1]),
            BothOf(outcomes, run => run.CpuMicroseconds, "F0"),
            BothOf(outcomes, run => run.LoadShare, "P0"));
        if (outcomes[0][0].Run is not null)
        {
            Chart.Write(
                Path.Combine(drawings, $"{row.Name}.svg"),
                row.Work,
                [.. contenders.Select(contender => contender.Name)],
                [.. outcomes.Select(of => of.Select(outcome => outcome.Run!).ToList())]);
        }

        var others = outcomes.SelectMany(of => of).Max(outcome => outcome.Run?.OthersShare ?? 0);
        if (others > OthersShareMax)
        {
            Console.Error.WriteLine($"{row.Name}: other processes used up to {others:P0} of the CPU time: repeat this on an idle machine");
        }
    }

    /// <summary>Servers continue to work after a run, which would slow down the other contender. Gives up after the time of five
    /// runs, because the machine may never be idle.</summary>
    private void WaitUntilIdle()
    {
        var interval = TimeSpan.FromMilliseconds(250);
        for (var waited = TimeSpan.Zero; waited < 5 * time; waited += interval)
        {
            var before = Run.MachineTime();
            Thread.Sleep(interval);
            if (Run.MachineTime() - before <= OthersShareMax * Environment.ProcessorCount * interval)
            {
                return;
            }
        }
    }

    /// <summary>The number of warm-up runs. A newly started cluster needs more; measurements of a cold server need
    /// none.</summary>
    private int WarmUps(Row row)
    {
        var isNew = (row.Members, row.Login) != _shared;
        _shared = (row.Members, row.Login);
        return row.Members == 0 ? 0 : isNew ? 4 : 1;
    }

    private static double[] Medians(Row row, List<Outcome> outcomes) =>
        [.. row.Measures.Select((_, i) => Median(outcomes.Select(outcome => outcome.Figures[i])))];

    private static double Median(IEnumerable<double> figures)
    {
        var sorted = figures.Order().ToArray();
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private static string BothOf(List<Outcome>[] outcomes, Func<Run, double> figure, string format) => outcomes[0][0].Run is null
        ? ""
        : string.Join(" / ", outcomes.Select(of =>
            Median(of.Select(outcome => figure(outcome.Run!))).ToString(format, CultureInfo.InvariantCulture)));
}
