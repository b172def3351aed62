using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Protocol;
using Kv.Common.Protos.Changes;
using Kv.Simulation.Checkers;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

/// <summary>Replaces all keys of its own prefix with one change, and repeats the change through any member
/// until it knows the outcome. It then lists its changes. <see cref="Linearizability"/> checks that each
/// change is one whole revision and was applied only once.</summary>
internal sealed class Changer(World world, History history, int number) : Client(world, history, number)
{
    /// <summary>More than a transaction may have.</summary>
    private const int LargeCount = 150;

    private readonly string _prefix = $"c{number}/";

    /// <summary>The comment and the number of keys of each acknowledged revision.</summary>
    private readonly SortedDictionary<long, (string Comment, int Keys)> _applied = [];

    private int _count;

    protected override async Task WorkAsync()
    {
        while (!IsStopping)
        {
            await ChangeAsync();
            await ListAsync();
            await PauseAsync(Chance.Between(VirtualTime.Second / 2, 3 * VirtualTime.Second));
        }
    }

    private async Task ChangeAsync()
    {
        var comment = $"{Number}.{++_count}";
        var keys = Chance.Permille(50) ? LargeCount : (int)Chance.Between(1, 5);
        var request = new ApplyRequest
        {
            Txn = new(),
            Id = ByteString.CopyFromUtf8(comment.PadRight(16)),
            AfterRevision = _applied.Keys.LastOrDefault(),
        };
        request.Txn.Success.Add(Enumerable.Range(0, keys)
            .Select(i => new RequestOp { RequestPut = Requests.Put($"{_prefix}{i:d3}", comment) }));

        // Without a condition, only the id keeps a repetition from being applied again.
        if (Chance.Permille(500))
        {
            var existing = _applied.Values.Select(change => change.Keys).DefaultIfEmpty().Max();
            request.Counts.Add(new KeyCount { Key = Start, RangeEnd = End, Count = existing });
        }

        var caller = Caller.User($"user{Number}", 0, $"principal{Number}").WithComment(comment);
        var operation = History.Call(Number, request, AnyMember(), timeLimit: null);
        while (!IsStopping)
        {
            var answer = await ApplyAsync(request, caller);
            if (answer.Value is { } response)
            {
                History.Return(operation, answer);
                Require(response.Succeeded, $"the count of change {comment} is wrong: {request.Counts}");
                _applied[response.Header.Revision] = (comment, keys);
                World.Observers.Statistics.Count(keys == LargeCount ? "large changes" : "small changes");
                await RepeatAsync(request, caller, response.Header.Revision);
                return;
            }

            var isDisabled = answer.Error is EtcdException { Code: StatusCode.Unimplemented };
            await PauseAsync(isDisabled ? VirtualTime.Second : VirtualTime.Second / 10);
        }
    }

    /// <summary>Acts as if the response had been lost.</summary>
    private async Task RepeatAsync(ApplyRequest request, Caller caller, long revision)
    {
        if (Chance.Permille(300) && (await ApplyAsync(request, caller)).Value is { } again)
        {
            var isSame = again.Succeeded && again.Header.Revision == revision;
            Require(isSame, $"revision {revision} was repeated as {again}");
            World.Observers.Statistics.Count("repeated changes");
        }
    }

    private Task<Answer<TxnResponse>> ApplyAsync(ApplyRequest request, Caller caller) => AskAsync(
        AnyMember(), services => services.Changes.ApplyAsync(request, caller, default).AsTask(),
        NextTimeout());

    private async Task ListAsync()
    {
        var request = new ListRequest { Key = Start, RangeEnd = End, Limit = 3 };
        request.MaxRevision = _applied.Keys.LastOrDefault(1);
        var answer = await AskAsync(
            AnyMember(), services => services.Changes.ListAsync(request, Caller.Nobody, default).AsTask());
        if (answer.Value is not { } list)
        {
            return;
        }

        var expected = _applied.Where(change => change.Key >= list.CompactRevision).Reverse().Take(3)
            .Select(change => (change.Key, change.Value.Comment, change.Value.Keys));
        Require(
            list.Changes.Select(change => (change.Revision, change.Comment, change.Events.Count))
                .SequenceEqual(expected)
            && list.Changes.All(change =>
                change.Time > 0 && change.User == $"user{Number}"
                && change.Principal == $"principal{Number}"),
            $"expected {string.Join(", ", expected)}, but the list is {list}");
        World.Observers.Statistics.Count("lists of changes");
    }

    private ByteString Start => Requests.Bytes(_prefix);

    private ByteString End => Requests.Bytes($"c{Number}0");

    private void Require(bool holds, string problem)
    {
        if (!holds)
        {
            World.Observers.Break(new Violation("changes", $"client {Number}: {problem}"));
        }
    }
}
