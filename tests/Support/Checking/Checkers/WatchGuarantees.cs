namespace Checking.Checkers;

/// <summary>Checks the guarantees of etcd's watch API that a single stream can show: filters, order, no duplicates,
/// whole revisions, progress notifications, start and end. <see cref="Search.WatchClaim"/> compares the events with the
/// actual changes (resumable, reliable, is-create, prev-kv, genuine).</summary>
public static class WatchGuarantees
{
    public static IEnumerable<Violation> Check(WatchRecord watch)
    {
        var seen = new HashSet<(long, string)>();
        var (last, lastComplete, progress) = (0L, true, 0L);
        foreach (var response in watch.Responses)
        {
            if (response.IsProgress)
            {
                if (response.Revision < last || response.Revision < progress)
                {
                    yield return Broken(Rules.WatchBookmarkable, watch, $"received progress at {response.Revision} after {Math.Max(last, progress)}");
                }

                progress = Math.Max(progress, response.Revision);
                continue;
            }

            var firstOfResponse = true;
            foreach (var change in response.Events)
            {
                var revision = change.Row.ModRevision;
                if (!watch.Request.Wants(change))
                {
                    yield return Broken(Rules.WatchFilter, watch, $"received {change}, which it did not request");
                }

                if (!seen.Add((revision, change.Row.Key)))
                {
                    yield return Broken(Rules.WatchUnique, watch, $"received {change} twice");
                }

                if (revision < last)
                {
                    yield return Broken(Rules.WatchOrdered, watch, $"received {change} after revision {last}");
                }
                else if (revision == last && firstOfResponse && lastComplete)
                {
                    yield return Broken(Rules.WatchAtomic, watch, $"received {change} separately from the rest of its revision");
                }

                if (revision <= progress)
                {
                    yield return Broken(Rules.WatchBookmarkable, watch, $"received {change} after progress at {progress}");
                }

                if (revision < watch.FirstRevision)
                {
                    yield return Broken(Rules.WatchResumable, watch, $"received {change}, from before its start");
                }

                if (!change.IsDelete && (change.Row.CreateRevision == revision) != (change.Row.Version == 1))
                {
                    yield return Broken(Rules.WatchIsCreate, watch, $"received {change}, whose version and create revision disagree on whether the key is new");
                }

                last = Math.Max(last, revision);
                firstOfResponse = false;
            }

            lastComplete = !response.Fragment;
            if (response.Events.Count > 0 && response.Revision < last)
            {
                yield return Broken(Rules.WatchGenuine, watch, $"received revision {last} in a response with header revision {response.Revision}");
            }
        }
    }

    private static Violation Broken(string rule, WatchRecord watch, string what) => new(rule, $"{watch} {what}");
}
