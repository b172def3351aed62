// Runs real nodes under load while hosts, disks and clocks fail, and checks all results that clients received. scripts/torture.sh
// starts it in its own network and mount namespaces.
using Torture.Runs;
using Torture.Takeover;

namespace Torture;

internal static class Program
{
    public static async Task<int> Main(string[] words)
    {
        if (Harness.XunitProgram.IsRequested(words))
        {
            return Harness.XunitProgram.Run(words);
        }

        if (words is ["takeover", ..])
        {
            if (TakeoverOptions.Parse(words.AsSpan(1)) is { } takeover)
            {
                return await new TakeoverRun(takeover, Console.Out).RunAsync() ? 0 : 1;
            }

            await Console.Error.WriteLineAsync(TakeoverOptions.Usage);
            return 2;
        }

        if (Options.Parse(words) is not { } options)
        {
            await Console.Error.WriteLineAsync(Options.Usage);
            return 2;
        }

        return await new Run(options, Console.Out).RunAsync() ? 0 : 1;
    }
}
