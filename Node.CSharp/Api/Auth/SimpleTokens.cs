using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Engine;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>etcd's simple tokens: random letters followed by the index of the log entry that issued them. The log contains only a
/// digest of the letters. Each member tracks independently how long a token has been unused.</summary>
internal sealed class SimpleTokens : ITokens
{
    private const int Letters = 16;

    private const string Alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

    /// <summary>Dropping tokens from a larger table would delay the applier noticeably.</summary>
    private const int TokensMax = 100_000;

    /// <summary>A token needs about 256 bytes, so tokens use at most a sixteenth of the memory.</summary>
    private const int MemoryPerToken = 4096;

    private readonly ReplicatedStore _store;
    private readonly TokenTable _tokens;
    private readonly LimitWarning _warning;
    private readonly TimeSpan _ttl;

    public SimpleTokens(NodeContext node, ReplicatedStore store)
    {
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var countMax = (int)Math.Min(TokensMax, memory / MemoryPerToken);
        _store = store;
        _ttl = node.Options.AuthTokenTtl;
        _tokens = new((long)node.Options.AuthTokenTtl.TotalMilliseconds, countMax);
        _warning = new(
            node,
            countMax,
            () => _tokens.CountAt(Environment.TickCount64),
            $"Member {node.Options.Name} has more than 80 % of its maximum of {countMax} login tokens, "
            + "and drops old tokens at the maximum; make clients reuse their tokens, or lower "
            + "--auth-token-ttl.");
    }

    public bool CarryRevision => false;

    public async Task<string> IssueAsync(string user, ulong revision, CallToken token)
    {
        _store.ThrowIfClientsAreTurnedAway();
        var letters = RandomNumberGenerator.GetString(Alphabet, Letters);
        // etcd members need the letters themselves.
        var etcd = _store.State.Etcd;
        var known = etcd is null ? Digest(letters) : Encoding.ASCII.GetBytes(letters);
        var outcome = await _store.ProposeOwnAsync(Command.NewTokenIssue(user, revision, known), token);
        StoreErrors.ThrowIfAny(outcome.Error);
        var index = etcd is null || EtcdReleases.IsOldest(etcd) ? outcome.Index : outcome.Index - 1;
        return string.Create(CultureInfo.InvariantCulture, $"{letters}.{index}");
    }

    public async ValueTask<Caller?> FindAsync(string text, CancellationToken token)
    {
        var dot = text.IndexOf('.', StringComparison.Ordinal);
        if (dot != Letters || !ulong.TryParse(text.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var index))
        {
            return null;
        }

        var state = _store.State;
        var key = Convert.ToHexString(Digest(text[..dot]));
        var entry = _tokens.Find(key, Environment.TickCount64);
        if (entry is null && state.AppliedIndex <= index)
        {
            // Another member issued the token, and this member has not applied the entry yet.
            state = await _store.ReadAsync(token);
            entry = _tokens.Find(key, Environment.TickCount64);
        }

        // Since release 3.5, etcd's tokens contain the index before that of the entry.
        if (entry is null || (entry.Index != index && entry.Index != index + 1))
        {
            return null;
        }

        // A token becomes invalid when the password changes or the user is deleted, even if the name is used again.
        var auth = state.Auth;
        if (auth.FindUser(entry.User)?.PasswordHash != entry.PasswordHash)
        {
            _tokens.Remove(key);
            return null;
        }

        // An ended token must expire here before the cluster forgets that it has ended.
        if (!SignOuts.HasEnded(auth, entry.User, text))
        {
            entry.UsedAt = Environment.TickCount64;
        }

        return Caller.User(entry.User, auth.Revision);
    }

    public long ExpiryOf(string text, DateTimeOffset now) => (now + _ttl).ToUnixTimeSeconds();

    private static byte[] Digest(string letters) => SHA256.HashData(Encoding.ASCII.GetBytes(letters));

    public void OnPublished(AppliedBatch batch)
    {
        if (!batch.After.Auth.IsEnabled)
        {
            _tokens.Clear();
        }
    }

    /// <summary>Skips entries from before this member started: their tokens are no longer valid here.</summary>
    public void OnApplying(AppliedBatch batch)
    {
        foreach (var outcome in batch.Outcomes)
        {
            // The logins of domain accounts have longer digests.
            if (outcome.Reply is TokenReply { Digest.Length: not IssuedLogins.DigestBytes } issued
                && outcome.Index > _store.RecoveredIndex)
            {
                var now = Environment.TickCount64;
                var token = new IssuedToken(issued.User, issued.PasswordHash, outcome.Index, now);
                _tokens.Add(Convert.ToHexString(issued.Digest), token);
                _warning.Check(_tokens.CountAt(now));
            }
        }
    }
}
