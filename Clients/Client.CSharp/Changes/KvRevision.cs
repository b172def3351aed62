using Kv.Client.Core.Messages;

namespace Kv.Client;

/// <summary>When, by whom and why a revision was made.</summary>
/// <param name="Revision">The number of the revision.</param>
/// <param name="Time">Null if it is unknown, as with etcd.</param>
/// <param name="User">The Kv user; empty without authentication.</param>
/// <param name="Principal">The domain account or the subject of the identity token with which the user had
/// logged in; otherwise empty.</param>
/// <param name="Comment">The comment of the write; empty for none.</param>
public sealed record KvRevision(
    long Revision, DateTimeOffset? Time, string User, string Principal, string Comment)
{
    internal static KvRevision Of(ChangeRecord change) =>
        new(change.Revision, change.Moment, change.User, change.Principal, change.Comment);
}

/// <summary>What one command did to the keys with a prefix.</summary>
/// <param name="Prefix">The prefix that was listed.</param>
/// <param name="Record">When, by whom and why the last revision of the command was made.</param>
/// <param name="Changes">The changes of the keys, in their order.</param>
public sealed record KvChangeSet(string Prefix, KvRevision Record, IReadOnlyList<KvChange> Changes);
