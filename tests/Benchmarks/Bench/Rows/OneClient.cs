using System.Diagnostics;
using System.Runtime.InteropServices;
using Bench.Loads;
using Bench.Servers;

namespace Bench.Rows;

/// <summary>A single client whose every put waits for the disk. The results are the p50, p99 and p99.9 of a put, and the p50
/// relative to a plain write with a sync.</summary>
internal sealed partial class OneClient(Cluster cluster, UnaryCalls puts) : Experiment
{
    private const int BlockBytes = 4096;
    private const int Blocks = 2048;

    public override Outcome Run(TimeSpan time)
    {
        var run = puts.Run(time).Run!;
        return new Outcome([run.P50, run.P99, run.P999, run.P50 / BareSync(time / 3)], run);
    }

    public override void Dispose() => puts.Dispose();

    /// <summary>The median time of a one-block write with a data sync to a preallocated file, in milliseconds.</summary>
    private double BareSync(TimeSpan time)
    {
        using var file = File.OpenHandle(Path.Combine(cluster.Folder, "bare"), FileMode.OpenOrCreate, FileAccess.Write);
        var block = new byte[BlockBytes];
        for (var i = 0; i < Blocks; i++)
        {
            RandomAccess.Write(file, block, i * BlockBytes);
        }

        RandomAccess.FlushToDisk(file);
        var samples = new Samples();
        var from = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(from) < time)
        {
            var begun = Stopwatch.GetTimestamp();
            RandomAccess.Write(file, block, samples.Count % Blocks * BlockBytes);
            if (fdatasync((int)file.DangerousGetHandle()) != 0)
            {
                throw new IOException("the disk does not sync");
            }

            samples.Add(begun, Stopwatch.GetTimestamp());
        }

        return Loads.Run.Quantile(samples.Sorted(), 0.5);
    }

    [LibraryImport("libc")]
    private static partial int fdatasync(int file);
}
