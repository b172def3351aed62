using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>etcd's simple tokens: random letters followed by the index of the log entry that issued them. The log contains only a
/// digest of the letters. Each member tracks independently how long a token has been unused.</summary>
internal sealed class SimpleTokens(ReplicatedStore store, NodeOptions options) : ITokens
{
    private const int Letters = 16;

    private const string Alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

    /// <summary>Milliseconds between removals of expired tokens.</summary>
    private const long SweepEvery = 30_000;

    private readonly long _ttl = (long)options.AuthTokenTtl.TotalMilliseconds;
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private long _swept;

    public bool CarryRevision => false;

    public async Task<string> IssueAsync(string user, ulong revision, CallToken token)
    {
        var letters = RandomNumberGenerator.GetString(Alphabet, Letters);
        // etcd members need the letters themselves.
        var etcd = store.State.Etcd;
        var known = etcd is null ? Digest(letters) : Encoding.ASCII.GetBytes(letters);
        var outcome = await store.ProposeOwnAsync(Command.NewTokenIssue(user, revision, known), token);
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

        var state = store.State;
        var key = Convert.ToHexString(Digest(text[..dot]));
        if (!_entries.TryGetValue(key, out var entry) && state.AppliedIndex <= index)
        {
            // Another member issued the token, and this member has not applied the entry yet.
            state = await store.ReadAsync(token);
            _entries.TryGetValue(key, out entry);
        }

        // Since release 3.5, etcd's tokens contain the index before that of the entry.
        if (entry is null
            || (entry.Index != index && entry.Index != index + 1)
            || entry.IsExpired(Environment.TickCount64, _ttl))
        {
            return null;
        }

        // A token becomes invalid when the password changes or the user is deleted, even if the name is used again.
        var auth = state.Auth;
        if (auth.FindUser(entry.User)?.PasswordHash != entry.PasswordHash)
        {
            _entries.TryRemove(key, out _);
            return null;
        }

        entry.Touch(Environment.TickCount64);
        return Caller.User(entry.User, auth.Revision);
    }

    private static byte[] Digest(string letters) => SHA256.HashData(Encoding.ASCII.GetBytes(letters));

    public void OnPublished(AppliedBatch batch)
    {
        if (!batch.After.Auth.IsEnabled && !_entries.IsEmpty)
        {
            _entries.Clear();
        }
    }

    /// <summary>Skips entries from before this member started: their tokens are no longer valid here.</summary>
    public void OnApplying(AppliedBatch batch)
    {
        foreach (var outcome in batch.Outcomes)
        {
            if (outcome.Reply is TokenReply issued && outcome.Index > store.RecoveredIndex)
            {
                Sweep();
                _entries[Convert.ToHexString(issued.Digest)] =
                    new Entry(issued.User, issued.PasswordHash, outcome.Index, Environment.TickCount64);
            }
        }
    }

    private void Sweep()
    {
        var now = Environment.TickCount64;
        if (now - _swept < SweepEvery)
        {
            return;
        }

        _swept = now;
        foreach (var (key, entry) in _entries)
        {
            if (entry.IsExpired(now, _ttl))
            {
                _entries.TryRemove(key, out _);
            }
        }
    }

    private sealed class Entry(string user, string passwordHash, ulong index, long now)
    {
        private long _used = now;

        public string User => user;

        public string PasswordHash => passwordHash;

        public ulong Index => index;

        public bool IsExpired(long time, long ttl) => time - Volatile.Read(ref _used) > ttl;

        public void Touch(long time) => Volatile.Write(ref _used, time);
    }
}
