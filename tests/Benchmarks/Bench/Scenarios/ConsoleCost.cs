// Measures the resource usage of open web consoles, with an idle node and with clients that put keys at the maximum rate.
using System.Diagnostics;
using System.Globalization;
using Bench.Servers;
using Etcdserverpb;
using Google.Protobuf;
using Harness;

namespace Bench.Scenarios;

internal static class ConsoleCost
{
    private const int Clients = 200;

    /// <summary>The number of alternating measurements with and without consoles, so that other processes affect both
    /// equally.</summary>
    private const int Turns = 10;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(3);

    public static async Task<int> RunAsync(int count)
    {
        using var node = await LoadNode.StartAsync();
        await CompareAsync(node, count, "at rest", () => 0);
        using var end = new CancellationTokenSource();
        var done = 0L;
        var puts = Enumerable.Range(0, Clients).Select(i => PutAsync(node.Url, i, () => Interlocked.Increment(ref done), end.Token)).ToArray();
        await CompareAsync(node, count, $"{Clients} clients", () => Volatile.Read(ref done));
        await end.CancelAsync();
        await Task.WhenAll(puts);
        return 0;
    }

    private static async Task CompareAsync(LoadNode node, int count, string title, Func<long> puts)
    {
        var none = new List<(double Processor, double Puts)>();
        var some = new List<(double Processor, double Puts)>();
        for (var i = 0; i < Turns; i++)
        {
            none.Add(await MeasureAsync(node, 0, puts));
            some.Add(await MeasureAsync(node, count, puts));
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{title}: without consoles {Median(none, turn => turn.Processor):P1} of a processor, {Median(none, turn => turn.Puts):F0} puts a second; "
            + $"with {count} open {Median(some, turn => turn.Processor):P1}, {Median(some, turn => turn.Puts):F0}"));
    }

    private static async Task<(double Processor, double Puts)> MeasureAsync(LoadNode node, int consoles, Func<long> puts)
    {
        using var end = new CancellationTokenSource();
        var open = OpenConsoles.RunAsync(node.Url, consoles, end.Token);
        var (started, processor, done) = (Stopwatch.GetTimestamp(), node.ProcessorTime, puts());
        await Task.Delay(Turn, CancellationToken.None);
        var took = Stopwatch.GetElapsedTime(started);
        var measured = ((node.ProcessorTime - processor) / took, (puts() - done) / took.TotalSeconds);
        await end.CancelAsync();
        await open;
        return measured;
    }

    private static async Task PutAsync(string url, int number, Action count, CancellationToken end)
    {
        using var client = new Client(url);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8($"key{number}"), Value = ByteString.CopyFrom(new byte[32]) };
        while (!end.IsCancellationRequested)
        {
            await client.Kv.PutAsync(put, cancellationToken: CancellationToken.None);
            count();
        }
    }

    private static double Median(IEnumerable<(double Processor, double Puts)> turns, Func<(double Processor, double Puts), double> value) =>
        turns.Select(value).Order().ElementAt(Turns / 2);
}
