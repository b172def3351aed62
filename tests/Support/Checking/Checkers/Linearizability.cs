using Checking.Search;

namespace Checking.Checkers;

/// <summary>Checks that all observations of clients and watchers fit into one order, which <see
/// cref="Search.RevisionSearch"/> finds. The search uses all evidence together: a watch event shows which operation of
/// unknown outcome took effect, a read at a revision must return the state of that revision, and the final states must
/// follow. If no order fits, the contradicted evidence determines the violated rule.</summary>
internal static class Linearizability
{
    private const int ViolationsMax = 10;

    private static readonly HashSet<string> Answers = [Rules.Linearizable];
    private static readonly HashSet<string> AnswersAndReads = [Rules.Linearizable, Rules.SerializableRead, Rules.Durable];

    /// <summary>Checks a history. Returns a possible order of its events; null if there is none or the search is
    /// undecided. The search uses only watchers in <paramref name="trusted"/>, whose responses are consistent in
    /// themselves.</summary>
    public static Timeline? Check(History history, IReadOnlyCollection<WatchRecord> trusted, CheckOptions options, Report report)
    {
        var evidence = new Evidence(history, trusted, options.ClockSkew);
        report.Unjudged = evidence.Unjudged;
        report.Revisions = evidence.Last - evidence.Initial.Revision;
        report.OpenOperations = evidence.Candidates.Count(candidate => candidate.Operation is not null);
        report.Violations.AddRange(evidence.Violations);

        var disbelieved = new HashSet<object>();
        var promisesKept = true;
        while (true)
        {
            var result = new RevisionSearch(evidence, disbelieved, rules: null, options.StepsMax, promisesKept).Run();
            if (result.Verdict == Search.Verdict.Possible)
            {
                if (!promisesKept)
                {
                    report.Violations.AddRange(LeaseNeverEarly.Check(history, result.Timeline!, evidence.FirstSeenTimes, options.ClockSkew));
                }

                return result.Timeline;
            }

            if (result.Verdict == Search.Verdict.Undecided)
            {
                report.Undecided.Add(
                    $"the search stopped after {options.StepsMax} steps without a result; it reached revision {result.Mismatch?.Revision} of {evidence.Last}: {result.Mismatch?.Message}");
                return null;
            }

            if (promisesKept)
            {
                // The only fault may be a lease that expired early.
                promisesKept = false;
                continue;
            }

            var mismatch = result.Certain ? result.Mismatch! : Attribute(evidence, disbelieved, options.StepsMax, result.Mismatch!);
            report.Violations.Add(new Violation(mismatch.Rule, mismatch.Message));
            var witness = mismatch.Source is Operation { Reply: { } reply } && Model.Footprint.Changed(reply) ? null : mismatch.Source;

            // There may be more faults. Continue without this evidence to find them.
            if (!result.Certain || witness is null || !disbelieved.Add(witness) || disbelieved.Count >= ViolationsMax)
            {
                return null;
            }
        }
    }

    /// <summary>Returns the contradiction with the least evidence: if the responses alone are inconsistent, the
    /// watchers are not the cause.</summary>
    private static Mismatch Attribute(Evidence evidence, HashSet<object> disbelieved, long budget, Mismatch all)
    {
        foreach (var rules in new[] { Answers, AnswersAndReads })
        {
            var result = new RevisionSearch(evidence, disbelieved, rules, budget, promisesKept: false).Run();
            if (result.Verdict == Search.Verdict.Impossible)
            {
                return result.Mismatch!;
            }
        }

        return all;
    }
}
