using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Integrity;

/// <summary>Requests the hash of a member's keys at a revision, or at the member's latest revision if that is lower.
/// Both Kv and etcd members reject revisions that they do not have.</summary>
internal static class HashFetcher
{
    /// <summary>Number of retries for a revision that the member does not have yet. Usually it is just being applied.</summary>
    private const int CatchUpTries = 10;

    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(100);

    /// <returns>The hash with its revision; null if the member did not respond or has compacted the revision.</returns>
    public static Task<KeySpaceHash?> AskAsync(NodeContext node, PeerCalls calls, Member member, long revision, CancellationToken token) => AskAsync(
        async asked =>
        {
            var reply = await calls.AskAsync(member, PeerCatalog.Hash, new(asked), token);
            return new HashAnswer(reply.Value, HashAnswer.NamesFuture(reply.Reason));
        },
        revision, node.Clock, token);

    /// <param name="ask">Sends one request for the hash at a revision; 0 means the latest one.</param>
    /// <returns>The hash with its revision; null if the member did not respond.</returns>
    public static async Task<KeySpaceHash?> AskAsync(Func<long, Task<HashAnswer>> ask, long revision, TimeProvider clock, CancellationToken token)
    {
        for (var i = 0; i < CatchUpTries; i++)
        {
            var answer = await ask(revision);
            if (!answer.IsFuture)
            {
                return answer.At(revision);
            }

            await Task.Delay(CatchUpPause, clock, token);
        }

        // For a request without a revision, etcd members may return the hash of an old compaction. Use only the
        // revision of this response.
        if ((await ask(0)).Content is not { } newest)
        {
            return null;
        }

        var lower = Math.Min(revision, newest.Header?.Revision ?? newest.Revision);
        return (await ask(lower)).At(lower);
    }
}

/// <summary>A member's response.</summary>
/// <param name="Content">The hash; null if there is none.</param>
/// <param name="IsFuture">Whether the member does not have the revision yet.</param>
internal sealed record HashAnswer(EtcdHashAnswer? Content, bool IsFuture)
{
    /// <summary>Returns whether an error means that the member does not have the revision yet.</summary>
    public static bool NamesFuture(string reason) => reason.Contains("future revision", StringComparison.Ordinal);

    /// <summary>The revision is passed in, because etcd releases before 3.6 do not include it in their response.</summary>
    public KeySpaceHash? At(long revision) => Content is null ? null : new KeySpaceHash(Content.Hash, Content.CompactRevision, revision, Content.IsOfCompaction);
}

/// <summary>etcd's response to a hash request. etcd members omit some fields, and Kv members omit the header.</summary>
internal sealed record EtcdHashAnswer(
    [property: JsonPropertyName("header"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] EtcdAnswerHeader? Header = null,
    [property: JsonPropertyName("hash")] uint Hash = 0,
    [property: JsonPropertyName("compact_revision")] long CompactRevision = 0,
    [property: JsonPropertyName("hash_revision")] long Revision = 0,
    [property: JsonPropertyName("of_compaction"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? IsOfCompaction = null)
{
    public static EtcdHashAnswer Of(KeySpaceHash hash) => new(null, hash.Hash, hash.CompactRevision, hash.Revision, hash.IsOfCompaction);
}

/// <summary>The header of etcd's responses, which describes the responding member.</summary>
internal sealed record EtcdAnswerHeader(
    [property: JsonPropertyName("cluster_id")] ulong ClusterId = 0,
    [property: JsonPropertyName("member_id")] ulong MemberId = 0,
    [property: JsonPropertyName("revision")] long Revision = 0,
    [property: JsonPropertyName("raft_term")] ulong Term = 0);
