// `simulate --seeds N --from S`: runs seeds for longer than the test suite does.
using Kv.Simulation.Runs;

namespace Kv.Simulation;

internal static class Program
{
    private const string Usage = """
        usage: simulate [--seeds N] [--from S] [--threads T] [--lines L] [--record DIR]
                        [--etcd | --backup | --join | --space | --secrets]
          --seeds N       number of seeds to run (default 1000)
          --from S        first seed (default: from the clock)
          --threads T     number of seeds to run in parallel (default: one per processor)
          --lines L       trace lines to show for a failure (default 120)
          --record DIR    record the first seed that fails, or the first seed if none fails, for kvnode replay
          --etcd          simulate clusters whose etcd members are replaced by Kv members
          --backup        simulate months of a backup with outages, clock jumps, new keys and lost objects
          --join          simulate machines that join, lose their disks, and crash at each step of a join
          --space         simulate members with unequal disks, which fill up and have to recover
          --secrets       simulate secrets and new data keys, with all faults and with joins
        """;

    public static int Main(string[] words)
    {
        if (Harness.XunitProgram.IsRequested(words))
        {
            return Harness.XunitProgram.Run(words);
        }

        if (Arguments.Parse(words) is not { } arguments)
        {
            Console.Error.WriteLine(Usage);
            return 2;
        }

        return Seeds.Print(arguments);
    }
}
