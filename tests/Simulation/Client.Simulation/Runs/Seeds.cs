namespace Kv.ClientSimulation;

/// <summary>Runs many seeds, and explains a failure.</summary>
internal static class Seeds
{
    /// <summary>Calls an action with the outcome of each seed, on several threads.</summary>
    public static void Run(
        ulong from, int count, int threads, Action<ulong, Outcome> report, bool hasTasks = false)
    {
        var taken = -1;
        var workers = Enumerable.Range(0, threads).Select(_ => new Thread(Work)).ToList();
        workers.ForEach(worker => worker.Start());
        workers.ForEach(worker => worker.Join());

        void Work()
        {
            while (Interlocked.Increment(ref taken) is var index && index < count)
            {
                report(from + (ulong)index, RunOne(from + (ulong)index, hasTasks));
            }
        }
    }

    public static Outcome RunOne(ulong seed, bool hasTasks, bool isTraced = false) =>
        hasTasks ? TaskSimulator.Run(seed, isTraced) : Simulator.Run(seed, isTraced);

    public static string Explain(ulong seed, string violation, bool hasTasks = false) =>
        $"seed {seed}: {violation}\n  to repeat it: scripts/simulate.sh --client"
        + $"{(hasTasks ? " --tasks" : null)} --from {seed} --seeds 1";
}
