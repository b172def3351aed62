// Shortens a long sequence that ends in a difference. It first tries only the end, then omits smaller and smaller parts (Zeller,
// Hildebrandt:
// delta debugging), and finally parts of requests.
using Differential.Model;
using Differential.Play;
using Etcdserverpb;

namespace Differential.Shrink;

/// <summary>Shortens sequences within a time limit.</summary>
internal sealed class Shrinker(TimeSpan limit)
{
    private readonly DateTime _deadline = DateTime.UtcNow + limit;
    private Task<Pair>? _next;

    /// <summary>The difference at the end of the shortest sequence so far; null if none could be reproduced.</summary>
    public string? Difference { get; private set; }

    private bool IsOver => DateTime.UtcNow > _deadline;

    /// <summary>Shortens steps that ended in a difference.</summary>
    /// <returns>A shorter sequence that reproduces a difference, or the given one.</returns>
    public async Task<IReadOnlyList<Step>> ShrinkAsync(IReadOnlyList<Step> steps)
    {
        var shortest = await EndAsync(steps);
        if (Difference is not null)
        {
            shortest = await WithoutPartsAsync(shortest);
            shortest = await WithSmallerRequestsAsync(shortest);
        }

        if (_next is not null)
        {
            await (await _next).DisposeAsync();
        }

        return shortest;
    }

    private async Task<IReadOnlyList<Step>> EndAsync(IReadOnlyList<Step> steps)
    {
        for (var length = 8; length < steps.Count && !IsOver; length *= 4)
        {
            if (await TryAsync([.. steps.TakeLast(length)]) is { } shorter)
            {
                return shorter;
            }
        }

        return await TryAsync(steps) ?? steps;
    }

    private async Task<IReadOnlyList<Step>> WithoutPartsAsync(IReadOnlyList<Step> steps)
    {
        for (var part = (steps.Count + 1) / 2; part > 0 && !IsOver; part = part == 1 ? 0 : (part + 1) / 2)
        {
            for (var at = 0; at < steps.Count && !IsOver;)
            {
                var shorter = await TryAsync([.. steps.Take(at), .. steps.Skip(at + part)]);
                at += shorter is null ? part : 0;
                steps = shorter ?? steps;
            }
        }

        return steps;
    }

    private async Task<IReadOnlyList<Step>> WithSmallerRequestsAsync(IReadOnlyList<Step> steps)
    {
        for (var i = 0; i < steps.Count; i++)
        {
            while (!IsOver && await WithSmallerRequestAsync(steps, i) is { } smaller)
            {
                steps = smaller;
            }
        }

        return steps;
    }

    private async Task<IReadOnlyList<Step>?> WithSmallerRequestAsync(IReadOnlyList<Step> steps, int index)
    {
        foreach (var smaller in Smaller(steps[index]))
        {
            if (!IsOver && await TryAsync([.. steps.Take(index), smaller, .. steps.Skip(index + 1)]) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    /// <summary>Variants of the step: over gRPC, or with one comparison or operation less.</summary>
    private static IEnumerable<Step> Smaller(Step step)
    {
        if (step is Call { Json: not null } json)
        {
            yield return json with { Json = null };
        }

        if (step is not Call { Request: TxnRequest txn } call)
        {
            yield break;
        }

        var lists = Messages.All<TxnRequest>(txn).Count();
        for (var level = 0; level < lists; level++)
        {
            foreach (var pick in new Func<TxnRequest, System.Collections.IList>[] { t => t.Compare, t => t.Success, t => t.Failure })
            {
                var count = pick(Messages.All<TxnRequest>(txn).ElementAt(level)).Count;
                for (var i = 0; i < count; i++)
                {
                    var copy = txn.Clone();
                    pick(Messages.All<TxnRequest>(copy).ElementAt(level)).RemoveAt(i);
                    yield return call with { Request = copy };
                }
            }
        }
    }

    /// <summary>Plays a candidate. Returns it up to the difference, or null if there is none.</summary>
    private async Task<IReadOnlyList<Step>?> TryAsync(IReadOnlyList<Step> steps)
    {
        var result = await RunResult.OfAsync(steps, StartAsync);
        if (result.Difference is null)
        {
            return null;
        }

        Difference = result.Difference;
        return [.. steps.Take(result.Played)];
    }

    /// <summary>Returns a pair of servers, and starts the next one in the background.</summary>
    private async Task<Pair> StartAsync()
    {
        var ready = await (_next ?? Pair.StartAsync());
        _next = Pair.StartAsync();
        return ready;
    }
}
