using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Members;

/// <summary>Finds out whether one endpoint records comments. A comment is a header, which etcd ignores and
/// its grpc-proxy drops, so the response to a write would not reveal the loss. An endpoint records comments
/// exactly if it serves changes.</summary>
internal sealed class CommentSupport(Member member)
{
    public const string Missing = "the comment would be lost, so nothing was written: etcd, its grpc-proxy "
        + "and a cluster with etcd members record no comments. Omit the comment, or connect directly to a "
        + "cluster of kvnode";

    /// <summary>A new connection has a new session, and may lead to another server.</summary>
    private volatile Session? _confirmed;

    /// <exception cref="AttemptException">The member has not responded, or rejects the session.</exception>
    public async Task<bool> ExistsAsync(Attempt attempt)
    {
        if (ReferenceEquals(_confirmed, attempt.Session))
        {
            return true;
        }

        try
        {
            await member.Link.CallAsync(new ApplyRequest { CheckOnly = true }, attempt).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsUnsupported())
        {
            return false;
        }

        _confirmed = attempt.Session;
        return true;
    }
}
