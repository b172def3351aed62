using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Adds the conditions of the caller's locks to a transaction, and sends it.</summary>
internal delegate Task<TxnResponse> WriteGuard(TxnRequest request, Func<TxnRequest, Task<TxnResponse>> send);

/// <summary>Writes the changes of one command: in one revision, or not at all.</summary>
/// <param name="maySplit">Whether a change that is too large for that may take several revisions.</param>
internal sealed partial class ChangeWriter(ClusterClient client, bool maySplit)
{
    private const int AttemptsMax = 5;

    /// <summary>How often ignored keys may make the conditions of a change fail.</summary>
    private const int RefreshesMax = 20;

    /// <summary>After this many accepted parts, the next is twice as large. Otherwise a few large values
    /// would split all later keys into tiny revisions.</summary>
    private const int PartsUntilGrowth = 4;

    private readonly ChangeCall _changes = new(client);
    private ResponseHeader? _header;

    public WriteGuard Guard { get; init; } = static (request, send) => send(request);

    /// <summary>Whether a revision may exceed the <see cref="WatcherLimit"/>.</summary>
    public bool AllowsLarge { get; init; }

    /// <summary>The new secrets whose placeholders the rows of an intent have.</summary>
    public PendingSecrets Secrets { get; } = new();

    /// <summary>The number of keys that have been written or deleted.</summary>
    public long Written { get; private set; }

    /// <summary>The number of keys of the whole command, as far as it is known.</summary>
    public long Total { get; set; }

    /// <summary>The revision of the last write; 0 before it.</summary>
    public long Revision { get; private set; }

    /// <summary>Says how far an interrupted command got; null if it has written nothing.</summary>
    public string? Progress => Written == 0
        ? null
        : $"The change is incomplete: {Written} of {Total} keys were written, up to revision {Revision}.";

    /// <summary>Fails, and names the keys, unless each key has the same revision in both states.</summary>
    public static void RequireSameRevisions(ClusterClient client, IEnumerable<Difference> states)
    {
        if (PlanRules.FindConflict(states) is { } conflict)
        {
            throw client.Fail(conflict.Failure);
        }
    }

    /// <summary>Fails if the cluster would refuse the change, apart from its conditions. Returns the parts
    /// that it takes at once.</summary>
    public async Task<List<KeyChange>> CheckAsync(KeyChange change, Call call)
    {
        List<KeyChange> parts = [];
        var (size, accepted) = (change.Differences.Count, 0);
        for (var done = 0; done < change.Differences.Count;)
        {
            var part = change.Part(done, size);
            var count = part.Differences.Count;
            if (!await FitsAsync(part, isDivisible: maySplit && count > 1, call).ConfigureAwait(false))
            {
                (size, accepted) = (count / 2, 0);
                continue;
            }

            parts.Add(part);
            done += count;
            if (++accepted % PartsUntilGrowth == 0)
            {
                size *= 2;
            }
        }

        return parts;
    }

    /// <summary>Returns the differences with the keys as they were stored.</summary>
    public async Task<List<Difference>> WriteAsync(KeyChange change, Call call)
    {
        Total = Math.Max(Total, Written + change.Differences.Count);
        List<Difference> written = [];
        var parts = maySplit ? await CheckAsync(change, call).ConfigureAwait(false) : [change];
        foreach (var part in parts.Where(part => part.Differences.Count > 0))
        {
            var response = await WritePartAsync(part, call with { Undoes = change.Undoes })
                .ConfigureAwait(false);
            (Written, Revision) = (Written + part.Differences.Count, response.Header.Revision);
            _header = response.Header;
            written.AddRange(part.Differences.Select(one => one.WrittenAt(Revision)));
        }

        return written;
    }

    /// <summary>Writes a change that nobody has reviewed. After a conflict, it plans the change
    /// again.</summary>
    public async Task<List<Difference>> WriteAsync(Intent intent, Call call)
    {
        for (var (attempt, before) = (1, Written); ; attempt++)
        {
            var change = await PlanAsync(intent, call).ConfigureAwait(false);
            await Secrets.StoreAsync(new(client, call), change).ConfigureAwait(false);
            try
            {
                return await WriteAsync(change, call).ConfigureAwait(false);
            }
            catch (Exception problem)
                when (attempt < AttemptsMax && Written == before && problem.Is(FailureKind.Conflict))
            {
                // The next attempt reads the keys again.
            }
        }
    }

    /// <summary>Plans a change for the newest revision.</summary>
    public Task<KeyChange> PlanAsync(Intent intent, Call call) =>
        ClusterClient.RereadAsync(() => new ChangePlanner(client, call).PlanAsync(intent));

    private bool MayBeLarge(KeyChange change) => AllowsLarge || change.AllowsLarge;

    /// <summary>Returns false if a divisible part is too large, and fails at any other refusal.</summary>
    private async Task<bool> FitsAsync(KeyChange part, bool isDivisible, Call call)
    {
        if (isDivisible && !MayBeLarge(part) && WatcherLimit.IsSurelyExceededBy(part))
        {
            return false;
        }

        try
        {
            await SendAsync(part, checksOnly: true, call).ConfigureAwait(false);
            return true;
        }
        catch (Exception problem)
            when (isDivisible && (problem.Is(FailureKind.TooLarge) || problem.Is(FailureKind.NeedsLarge)))
        {
            return false;
        }
    }

    private async Task<TxnResponse> WritePartAsync(KeyChange part, Call call)
    {
        for (var refreshes = 0; ; refreshes++)
        {
            var response = await SendAsync(part, checksOnly: false, call).ConfigureAwait(false);
            if (response.Succeeded)
            {
                return response;
            }

            var current = await new KeyReader(client, call)
                .ReadKeysAsync(part.Differences.Select(one => one.Key)).ConfigureAwait(false);
            RequireSameRevisions(client, part.StatesIn(current));
            if (part.Compared is null || refreshes == RefreshesMax)
            {
                throw client.Fail(PlanRefusal.Changed([], null).Failure);
            }

            var refreshed = await part.Compared.RefreshAsync(client, call).ConfigureAwait(false);
            part = part with { Compared = refreshed };
        }
    }

    private async Task<TxnResponse> SendAsync(KeyChange change, bool checksOnly, Call call)
    {
        if (change.ExceededLimit() is { } limit)
        {
            throw ChangeCall.TooLarge(client, limit);
        }

        var before = await _changes.ProbeAsync(call).ConfigureAwait(false);
        var (transaction, counts) = change.ToRequest(isForKv: before is not null);
        return await Guard(transaction, async guarded =>
        {
            var request = new ApplyRequest
            {
                Txn = guarded,
                Counts = counts,
                CheckOnly = checksOnly,
                AllowLarge = MayBeLarge(change),
            };
            var response = await WatcherLimit.ExplainAsync(client, _changes.SendAsync(request, before, call))
                .ConfigureAwait(false);
            // A check evaluates no conditions, so the guard must not take its response for a lost lock.
            response.Succeeded |= checksOnly;
            return response;
        }).ConfigureAwait(false);
    }
}
