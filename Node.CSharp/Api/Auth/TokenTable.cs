using System.Collections.Concurrent;

namespace Kv.Node.Api.Auth;

/// <summary>The simple tokens that a member knows, by their digests. Times are in milliseconds.
/// Thread-safe.</summary>
/// <param name="ttl">A token expires when it has not been used for this time.</param>
/// <param name="countMax">A full table drops tokens instead of refusing logins, because clients log in again
/// when their token is invalid.</param>
internal sealed class TokenTable(long ttl, int countMax)
{
    /// <summary>Time between removals of expired tokens.</summary>
    private const long SweepEvery = 30_000;

    /// <summary>A full table drops this fraction of its tokens at once, because choosing them needs a
    /// sort.</summary>
    private const int DroppedShare = 10;

    private readonly ConcurrentDictionary<string, IssuedToken> _tokens = new(StringComparer.Ordinal);
    private long _swept;

    /// <summary>The dictionary's own count would take all its locks.</summary>
    private int _count;

    /// <summary>The number of tokens, including those that have expired recently.</summary>
    public int CountAt(long now)
    {
        if (now - Volatile.Read(ref _swept) >= SweepEvery)
        {
            Sweep(now);
        }

        return Volatile.Read(ref _count);
    }

    /// <summary>Returns null if the token is unknown or has expired.</summary>
    public IssuedToken? Find(string digest, long now) =>
        _tokens.TryGetValue(digest, out var token) && now - token.UsedAt <= ttl ? token : null;

    public void Add(string digest, IssuedToken token)
    {
        if (CountAt(token.UsedAt) >= countMax)
        {
            Sweep(token.UsedAt);
            DropSurplus();
        }

        Remove(digest);
        _tokens[digest] = token;
        Interlocked.Increment(ref _count);
    }

    public void Remove(string digest)
    {
        if (_tokens.TryRemove(digest, out _))
        {
            Interlocked.Decrement(ref _count);
        }
    }

    public void Clear() => RemoveAll(static _ => true);

    private void Sweep(long now)
    {
        Volatile.Write(ref _swept, now);
        RemoveAll(token => now - token.UsedAt > ttl);
    }

    private void RemoveAll(Func<IssuedToken, bool> isRemoved)
    {
        if (Volatile.Read(ref _count) > 0)
        {
            foreach (var (digest, _) in _tokens.Where(entry => isRemoved(entry.Value)))
            {
                Remove(digest);
            }
        }
    }

    /// <summary>Drops the least recently used tokens of the users with the most tokens. So an application
    /// that logs in for every request does not end the sessions of other users.</summary>
    private void DropSurplus()
    {
        var surplus = _tokens
            .GroupBy(entry => entry.Value.User)
            .SelectMany(tokens => tokens.OrderByDescending(entry => entry.Value.UsedAt).Index())
            .OrderByDescending(ranked => ranked.Index)
            .ThenBy(ranked => ranked.Item.Value.UsedAt)
            .Take(Volatile.Read(ref _count) - countMax + Math.Max(1, countMax / DroppedShare));
        foreach (var (_, entry) in surplus)
        {
            Remove(entry.Key);
        }
    }
}

/// <param name="index">The index of the log entry that issued the token.</param>
internal sealed class IssuedToken(string user, string passwordHash, ulong index, long now)
{
    private long _usedAt = now;

    public string User => user;

    public string PasswordHash => passwordHash;

    public ulong Index => index;

    public long UsedAt
    {
        get => Volatile.Read(ref _usedAt);
        set => Volatile.Write(ref _usedAt, value);
    }
}
