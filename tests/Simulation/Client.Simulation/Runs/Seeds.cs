namespace Kv.ClientSimulation;

/// <summary>Runs many seeds, and explains a failure.</summary>
internal static class Seeds
{
    /// <summary>Calls an action with the outcome of each seed, on several threads.</summary>
    public static void Run(ulong from, int count, int threads, Action<ulong, Outcome> report)
    {
        var taken = -1;
        var workers = Enumerable.Range(0, threads).Select(_ => new Thread(Work)).ToList();
        workers.ForEach(worker => worker.Start());
        workers.ForEach(worker => worker.Join());

        void Work()
        {
            while (Interlocked.Increment(ref taken) is var index && index < count)
            {
                report(from + (ulong)index, Simulator.Run(from + (ulong)index));
            }
        }
    }

    public static string Explain(ulong seed, string violation) =>
        $"seed {seed}: {violation}\n  to repeat it: scripts/simulate.sh --client --from {seed} --seeds 1";
}
