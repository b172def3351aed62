using System.Globalization;
using Kv.Node.Engine.Replication;
using Kv.Node.Storage.Times;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>GET /kv/revision?at=</c>: the latest revision at a given time. etcd has no such endpoint.</summary>
internal sealed class RevisionEndpoint(RevisionTimes times, ReplicatedStore store)
{
    public const string Path = "/kv/revision";

    public async Task ServeAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        if (!long.TryParse(context.Request.Query["at"], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var at))
        {
            await Refuse(context, StatusCodes.Status400BadRequest, "at: expected milliseconds since 1970 UTC");
            return;
        }

        if (times.At(at) is { } sampled)
        {
            var revision = Refine(sampled, at);
            await TextResponses.JsonAsync(context.Response, string.Create(CultureInfo.InvariantCulture, $"{{\"at\":\"{at}\",\"revision\":\"{revision}\"}}"));
            return;
        }

        await Refuse(context, StatusCodes.Status404NotFound, times.Span is { } span
            ? $"unknown; this member has recorded revisions from {Show(span.First)} to {Show(span.Last)}, "
                + "except while it was down or had no leader, and with gaps where they are over a day old"
            : "unknown; this member has not recorded any revisions yet");
    }

    /// <summary>The samples are a second apart, and so miss the writes just before a time. The records of
    /// the history have their exact times.</summary>
    private long Refine(long sampled, long time)
    {
        var state = store.State;
        var (low, high) = (sampled, Math.Min(times.SampledAfter(time) ?? long.MaxValue, state.Revision));
        // A compacted revision has no record of its own.
        while (low < high && sampled >= state.CompactRevision)
        {
            var middle = high - ((high - low) / 2);
            var written = state.TimeOf(middle);
            (low, high) = written > 0 && written <= time ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    private static string Show(long time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time).UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static Task Refuse(HttpContext context, int status, string error) =>
        TextResponses.JsonAsync(context.Response, $"{{\"error\":\"{error}\"}}", status);
}
