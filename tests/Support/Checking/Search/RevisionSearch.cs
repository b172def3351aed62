// Is there an order of all operations that explains every response? This is the question of Wing and Gong ("Testing and
// Verifying Concurrent Objects", 1993). The search follows Lowe ("Testing for linearizability", 2017): it places an
// operation only when something requires it, and never tries a failed configuration (operations used, and the state)
// again.
//
// etcd's responses have revisions, so the position of every completed operation is known: the operation that made
// revision r is between r-1 and r, a read of r between r and r+1. Reads at the same position commute, and real time is
// a comparison of revisions (see RealTime). Only revisions without a response remain. Each was made by an operation of
// unknown outcome or by the end of a lease, and changed something. Observations of such a revision (a watch event, a
// row with this mod revision) leave few candidates, which are searched depth first. A contradiction returns to the last
// choice that its keys depend on, not just to the last one (conflict-directed backjumping, Prosser 1993).
//
// The search is sound and complete: it finds an order if one exists, unless it exceeds its budget, which it reports.
using Checking.Model;

namespace Checking.Search;

internal enum Verdict
{
    /// <summary>An order exists.</summary>
    Possible,

    /// <summary>No order exists.</summary>
    Impossible,

    /// <summary>The budget was exhausted before a result.</summary>
    Undecided,
}

/// <summary>The result of a search.</summary>
/// <param name="Timeline">The order found.</param>
/// <param name="Mismatch">The contradiction at the highest revision that was reached.</param>
/// <param name="Certain">True if the contradiction does not depend on any choice, and therefore is the cause.</param>
internal sealed record SearchResult(Verdict Verdict, Timeline? Timeline, Mismatch? Mismatch, bool Certain);

/// <summary>Searches for an order that explains the evidence.</summary>
/// <param name="excluded">Operations, watchers and states to ignore.</param>
/// <param name="rules">The rules to check; null for all.</param>
/// <param name="budget">Maximum number of steps; each attempt at a revision counts.</param>
/// <param name="promisesKept">True if no lease may expire early.</param>
internal sealed class RevisionSearch(
    Evidence evidence, IReadOnlySet<object> excluded, IReadOnlySet<string>? rules, long budget, bool promisesKept)
{
    private readonly Gaps _gaps = new(
        evidence, sighting => (rules is null || rules.Contains(sighting.Rule)) && !excluded.Contains(sighting.Source), promisesKept);

    private readonly StoreModel _model = new(evidence.Initial);
    private readonly List<int> _marks = [];
    private readonly List<Choice> _choices = [];
    private readonly bool[] _used = new bool[evidence.Candidates.Count];
    private readonly Dictionary<(long Revision, UInt128 Used, UInt128 State), KeySet> _deadEnds = [];
    private readonly WatchClaim[][] _watching = Watching(evidence, excluded);
    private UInt128 _usedHash;
    private long _steps;
    private Mismatch? _deepest;
    private bool _certain;

    public SearchResult Run()
    {
        var failure = CheckState([]);
        while (true)
        {
            if (failure is not null)
            {
                Note(failure);
                if (!GoBack(failure.Keys))
                {
                    return new SearchResult(Verdict.Impossible, null, _deepest, _certain);
                }
            }
            else if (_model.Revision == evidence.Last)
            {
                return new SearchResult(Verdict.Possible, MakeTimeline(), null, true);
            }
            else if (evidence.WriterOf(_model.Revision + 1) is null)
            {
                failure = Choose();
                if (failure is not null)
                {
                    continue;
                }
            }

            if (_steps > budget)
            {
                return new SearchResult(Verdict.Undecided, null, _deepest, false);
            }

            failure = Advance();
        }
    }

    /// <summary>Advances by one revision, made by its completed operation or by the current choice.</summary>
    private Mismatch? Advance()
    {
        var revision = _model.Revision + 1;
        var mark = _model.Mark;
        _marks.Add(mark);
        _steps++;
        var writer = evidence.WriterOf(revision);
        if (writer is null)
        {
            var candidate = _choices[^1].Current!;
            candidate.Apply(_model);
            if (_model.Revision != revision)
            {
                return new Mismatch(
                    revision, Rules.Linearizable, $"{candidate} would change nothing", null, new KeySet(candidate.Footprint));
            }
        }
        else if (_model.Execute(writer.Request) is not { } expected)
        {
            return Wrong(writer, revision, "its lease had ended", new KeySet(Footprint.Of(writer.Request)));
        }
        else if (Replies.Difference(writer.Request, expected, writer.Reply!) is { } difference)
        {
            return Wrong(writer, revision, difference.What, new KeySet(difference.Keys));
        }

        return CheckState(_model.EventsSince(mark));
    }

    /// <summary>Checks the current state against all evidence about it.</summary>
    private Mismatch? CheckState(WatchEvent[] events)
    {
        var revision = _model.Revision;
        foreach (var claim in evidence.ClaimsAt(revision))
        {
            if (Counts(Evidence.RuleOf(claim), claim) && CheckClaim(claim) is { } mismatch)
            {
                return mismatch;
            }
        }

        foreach (var final in evidence.FinalsAt(revision))
        {
            var read = new ReadRange(KeyRange.All);
            if (Counts(Rules.Durable, final)
                && Replies.Difference(read, _model.Read(read), ReadReply.Of(revision, [.. final.Rows])) is { } difference)
            {
                return new Mismatch(
                    revision, Rules.Durable, $"the keys of {final.Member} at revision {revision}: {difference.What}", final,
                    new KeySet(difference.Keys));
            }
        }

        foreach (var watch in revision > evidence.Initial.Revision ? _watching[revision - evidence.Initial.Revision - 1] : [])
        {
            if (watch.Check(revision, events, evidence.CompactedBefore) is { } mismatch && Counts(mismatch.Rule, watch.Watch))
            {
                return mismatch;
            }
        }

        return null;
    }

    private Mismatch? CheckClaim(Operation claim)
    {
        var (revision, mark) = (_model.Revision, _model.Mark);
        if (claim.Request is RevokeLease revoke)
        {
            var left = _model.Rows.FirstOrDefault(row => row.Lease == revoke.Lease);
            if (left is null)
            {
                _model.MarkEnded(revoke.Lease);
            }

            return left is null ? null : Wrong(claim, revision, $"{left} still exists", KeySet.Everything);
        }

        var expected = claim.Request is ReadRange read ? _model.Read(read with { Revision = 0 }) : _model.Execute(claim.Request);
        _model.GoBack(mark, revision);
        if (expected is not null && claim.Request is ReadRange { Revision: > 0 })
        {
            // The response's own revision is the one at that time, which RealTime has checked.
            expected = expected with { Revision = claim.Reply!.Revision };
        }

        if (expected is null)
        {
            return Wrong(claim, revision, "its lease had ended", new KeySet(Footprint.Of(claim.Request)));
        }

        return Replies.Difference(claim.Request, expected, claim.Reply!) is { } difference
            ? Wrong(claim, revision, $"at revision {revision}, {difference.What}", new KeySet(difference.Keys))
            : null;
    }

    /// <summary>Starts the choice of the operation that made the next revision.</summary>
    private Mismatch? Choose()
    {
        var revision = _model.Revision + 1;
        var candidates = _gaps.CandidatesOf(revision);
        var choice = new Choice(revision, candidates, (revision, _usedHash, _model.Hash), _model.Mark);
        if (_deadEnds.TryGetValue(choice.Configuration, out var reason))
        {
            return new Mismatch(revision, Rules.Linearizable, "tried before", null, reason);
        }

        _choices.Add(choice);
        if (Next(choice))
        {
            return null;
        }

        _choices.RemoveAt(_choices.Count - 1);
        var unasked = !evidence.Candidates.Any(candidate => candidate.FirstRevision <= revision);
        return unasked || _gaps.WritesOf(revision) is not [var seen, ..]
            ? new Mismatch(
                revision, Rules.Linearizable, $"no request can have made revision {revision}", null, choice.Reason,
                IsFinal: unasked)
            : new Mismatch(
                revision, seen.Rule, $"no request can have made revision {revision} as seen by {seen.Source}: {seen.Row}",
                seen.Source, choice.Reason, IsFinal: candidates.Count == 0);
    }

    /// <summary>Takes the next candidate of a choice.</summary>
    private bool Next(Choice choice)
    {
        while (++choice.Index < choice.Candidates.Count)
        {
            var candidate = choice.Candidates[choice.Index];
            if (_used[candidate.Index])
            {
                // The choice that uses the candidate is part of the reason.
                choice.Reason.Add(candidate.Footprint);
            }
            else if (choice.MustTouch.TrueForAll(keys => keys.Touches(candidate.Footprint)))
            {
                choice.Current = candidate;
                Use(candidate, true);
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns to the last choice that could avoid a contradiction over some keys.</summary>
    private bool GoBack(KeySet keys)
    {
        while (_choices.Count > 0)
        {
            var choice = _choices[^1];
            _model.GoBack(choice.Mark, choice.Revision - 1);
            var before = (int)(choice.Revision - 1 - evidence.Initial.Revision);
            _marks.RemoveRange(before, _marks.Count - before);
            Use(choice.Current!, false);
            choice.Reason.Add(keys);
            if (keys.Touches(choice.Current!.Footprint))
            {
                choice.Reason.Add(choice.Current.Footprint);
            }
            else
            {
                // Other candidates that do not touch these keys would lead to the same contradiction.
                choice.MustTouch.Add(keys);
            }

            if (Next(choice))
            {
                return true;
            }

            _deadEnds[choice.Configuration] = choice.Reason;
            keys = choice.Reason;
            _choices.RemoveAt(_choices.Count - 1);
        }

        return false;
    }

    private void Use(Candidate candidate, bool use)
    {
        _used[candidate.Index] = use;
        _usedHash ^= StoreModel.Mix128((UInt128)(ulong)candidate.Index + 1);
    }

    private bool Counts(string rule, object source) => (rules is null || rules.Contains(rule)) && !excluded.Contains(source);

    private static Mismatch Wrong(Operation operation, long revision, string what, KeySet keys) =>
        new(revision, Evidence.RuleOf(operation), $"{operation}: {what}", operation, keys);

    private void Note(Mismatch mismatch)
    {
        // Without an earlier choice, there is no alternative.
        _certain = _deepest is null && _choices.Count == 0 && mismatch.IsFinal;
        if (_deepest is null || mismatch.Revision > _deepest.Revision)
        {
            _deepest = mismatch;
        }
    }

    private Timeline MakeTimeline()
    {
        var steps = new List<Step>();
        var end = new FinalState("", _model.Revision, [.. _model.Rows]);
        var choices = _choices.ToDictionary(choice => choice.Revision, choice => choice.Current!);
        for (var revision = _model.Revision; revision > evidence.Initial.Revision; revision--)
        {
            var mark = _marks[(int)(revision - evidence.Initial.Revision - 1)];
            var chosen = choices.GetValueOrDefault(revision);
            steps.Add(new Step(revision, evidence.WriterOf(revision) ?? chosen?.Operation, chosen?.Lease ?? 0, _model.EventsSince(mark)));
            _model.GoBack(mark, revision - 1);
        }

        steps.Reverse();
        var open = evidence.Candidates.Where(candidate => candidate.Operation is not null && !_used[candidate.Index])
            .Select(candidate => candidate.Operation!);
        return new Timeline(steps, end, [.. open]);
    }

    /// <summary>The watchers that cover each revision.</summary>
    private static WatchClaim[][] Watching(Evidence evidence, IReadOnlySet<object> excluded)
    {
        var first = evidence.Initial.Revision + 1;
        var watching = new List<WatchClaim>[evidence.Last - evidence.Initial.Revision];
        foreach (var watch in evidence.Watches.Where(watch => !excluded.Contains(watch.Watch)))
        {
            for (var revision = Math.Max(first, watch.First); revision <= watch.Last; revision++)
            {
                (watching[revision - first] ??= []).Add(watch);
            }
        }

        return [.. watching.Select(list => list?.ToArray() ?? [])];
    }

    /// <summary>The choice of the operation that made a revision.</summary>
    private sealed class Choice(
        long revision, IReadOnlyList<Candidate> candidates, (long Revision, UInt128 Used, UInt128 State) configuration, int mark)
    {
        public long Revision { get; } = revision;

        public IReadOnlyList<Candidate> Candidates { get; } = candidates;

        public (long Revision, UInt128 Used, UInt128 State) Configuration { get; } = configuration;

        public int Mark { get; } = mark;

        public int Index { get; set; } = -1;

        public Candidate? Current { get; set; }

        /// <summary>The keys that the contradictions of its candidates depend on.</summary>
        public KeySet Reason { get; } = new();

        /// <summary>Key sets, each of which a further candidate must touch.</summary>
        public List<KeySet> MustTouch { get; } = [];
    }
}
