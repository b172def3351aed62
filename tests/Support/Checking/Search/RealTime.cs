using Checking.Model;

namespace Checking.Search;

/// <summary>The newest revision seen before each call. Every response has a revision, so "A returned before B was
/// called, therefore A precedes B" is a comparison of two numbers, in one pass over the recording. All visible states
/// are committed, so serializable reads and watches also constrain later linearizable calls.</summary>
internal sealed class RealTime
{
    private readonly Dictionary<Operation, Sight> _before = [];

    public RealTime(History history, IReadOnlyCollection<WatchRecord> trusted)
    {
        var moments = new List<(long Order, Operation? Called, Sight Seen)>();
        foreach (var operation in history.Operations)
        {
            moments.Add((operation.CallOrder, operation, default));
            if (operation.Outcome == Outcome.Ok)
            {
                moments.Add((operation.ReturnOrder, null, new Sight(operation.Reply!.Revision, operation)));
            }
        }

        foreach (var watch in trusted)
        {
            if (watch.CreatedRevision > 0)
            {
                moments.Add((watch.CreatedOrder, null, new Sight(watch.CreatedRevision, watch)));
            }

            moments.AddRange(watch.Responses.Where(response => !response.Canceled)
                .Select(response => (response.Order, (Operation?)null, new Sight(response.Revision, watch))));
        }

        moments.Sort((a, b) => a.Order.CompareTo(b.Order));
        var newest = new Sight(history.Initial.Revision, null);
        foreach (var (_, called, seen) in moments)
        {
            if (called is not null)
            {
                _before[called] = newest;
            }
            else if (seen.Revision > newest.Revision)
            {
                newest = seen;
            }
        }
    }

    public long Before(Operation operation) => _before[operation].Revision;

    /// <summary>Finds responses from a state older than one seen before the call, and writes whose revision was seen
    /// before the call.</summary>
    public IEnumerable<Violation> Violations()
    {
        foreach (var (operation, sight) in _before.OrderBy(item => item.Key.Id))
        {
            if (operation.Outcome != Outcome.Ok)
            {
                continue;
            }

            var revision = operation.Reply!.Revision;
            if (Footprint.Changed(operation.Reply))
            {
                if (revision <= sight.Revision)
                {
                    var rule = sight.By switch
                    {
                        Operation other when Footprint.IsSerializable(other.Request) => Rules.SerializableRead,
                        WatchRecord => Rules.WatchGenuine,
                        _ => Rules.Linearizable,
                    };
                    yield return new Violation(
                        rule, $"{operation} made revision {revision}, but {sight} was seen before the call");
                }
            }
            else if (revision < sight.Revision && !Footprint.IsSerializable(operation.Request))
            {
                yield return new Violation(
                    Rules.Linearizable, $"{operation} returned revision {revision}, but {sight} was seen before the call");
            }
        }
    }

    /// <summary>A revision and the operation, watcher or state that showed it.</summary>
    private readonly record struct Sight(long Revision, object? By)
    {
        public override string ToString() => $"revision {Revision} ({By ?? "the initial state"})";
    }
}
