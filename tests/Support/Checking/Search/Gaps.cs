namespace Checking.Search;

/// <summary>The revisions without a response (gaps), and their candidates, except those that can be excluded before the
/// search.</summary>
internal sealed class Gaps
{
    private readonly KeyConstraints _constraints;
    private readonly Dictionary<long, List<Candidate>> _candidates = [];

    public Gaps(Evidence evidence, Func<Sighting, bool> counts, bool promisesKept)
    {
        _constraints = new KeyConstraints(evidence, counts);
        var gapsOf = evidence.Candidates.Select(_ => new List<long>()).ToArray();
        var single = new Queue<long>();
        for (var revision = evidence.Initial.Revision + 1; revision <= evidence.Last; revision++)
        {
            if (evidence.WriterOf(revision) is not null)
            {
                continue;
            }

            // Most operations take effect soon after their call, so try those first.
            var candidates = evidence.Candidates
                .Where(candidate => candidate.FirstRevision <= revision && (!promisesKept || candidate.FirstKept <= revision)
                    && _constraints.Allows(candidate, revision))
                .OrderByDescending(candidate => candidate.FirstRevision).ToList();
            _candidates[revision] = candidates;
            candidates.ForEach(candidate => gapsOf[candidate.Index].Add(revision));
            if (candidates.Count == 1)
            {
                single.Enqueue(revision);
            }
        }

        // The only candidate of one gap cannot be a candidate of another.
        while (single.TryDequeue(out var revision))
        {
            if (_candidates[revision] is not [var only])
            {
                continue;
            }

            foreach (var other in gapsOf[only.Index].Where(other => other != revision && _candidates[other].Remove(only)))
            {
                if (_candidates[other].Count == 1)
                {
                    single.Enqueue(other);
                }
            }
        }
    }

    public IReadOnlyList<Candidate> CandidatesOf(long revision) => _candidates[revision];

    /// <summary>Sightings of the rows that the revision wrote.</summary>
    public IReadOnlyList<Sighting> WritesOf(long revision) => _constraints.WritesOf(revision);
}
