using Checking;

namespace Torture.Workload;

/// <summary>Sends puts, deletions, reads and transactions, each to any endpoint.</summary>
internal sealed class KeyClient(WorkloadContext context, Caller caller, Random random)
{
    private const int Keys = 60;
    private const int LongValueBytes = 30_000;

    private int _values;

    public async Task RunAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var operation = await caller.AskAsync(context.Any(random), Choose());
            await Task.Delay(random.Next(operation.Outcome == Outcome.Ok ? 12 : 100), CancellationToken.None);
        }
    }

    private Request Choose() => random.Next(20) switch
    {
        < 6 => Put(),
        < 7 => new DeleteRange(random.Next(8) > 0 ? new KeyRange(Key()) : Some(), random.Next(2) == 0),
        < 10 => new ReadRange(random.Next(4) > 0 ? new KeyRange(Key()) : Some(), Limit: random.Next(10) == 0 ? 2 : 0),
        < 13 => new ReadRange(random.Next(4) > 0 ? new KeyRange(Key()) : Some(), Serializable: true),
        < 14 => new ReadRange(Some(), Math.Max(1, context.Seen - random.Next(300)), Serializable: random.Next(2) == 0),
        _ => Transaction(),
    };

    /// <summary>A transaction that writes one key and reads others.</summary>
    private Txn Transaction()
    {
        var key = new KeyRange(Key());
        var compare = random.Next(3) switch
        {
            0 => new Compare(key, CompareTarget.Version, CompareSign.Greater, random.Next(4)),
            1 => new Compare(key, CompareTarget.Mod, CompareSign.Less, context.Seen - random.Next(500)),
            _ => new Compare(key, CompareTarget.Create, CompareSign.Equal),
        };
        return new Txn(
            [compare], [Put(key.Key), new ReadRange(Some())],
            random.Next(2) == 0 ? [new ReadRange(Some(), Serializable: true)] : [new DeleteRange(key), Put()]);
    }

    private string Key() => $"k{random.Next(Keys):d2}";

    private KeyRange Some()
    {
        var first = random.Next(Keys);
        return new KeyRange($"k{first:d2}", $"k{first + random.Next(1, 9):d2}");
    }

    private Put Put(string? key = null) => new(
        key ?? Key(), $"{caller.Id}.{++_values}{(random.Next(25) == 0 ? $"~{LongValueBytes}" : "")}", PrevKv: random.Next(5) == 0);
}
