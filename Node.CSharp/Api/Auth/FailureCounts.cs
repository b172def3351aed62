namespace Kv.Node.Api.Auth;

/// <summary>Counts recent failures by key, in bounded memory. Not thread-safe.</summary>
internal sealed class FailureCounts<TKey>(TimeProvider clock)
    where TKey : notnull
{
    public const int KeysMax = 10_000;

    /// <summary>A count starts again at zero after this time without a failure.</summary>
    private static readonly TimeSpan ResetTime = TimeSpan.FromMinutes(15);

    private readonly Dictionary<TKey, (long Count, long FailedAt)> _failures = [];

    public long Of(TKey key) =>
        _failures.TryGetValue(key, out var failures) && clock.GetElapsedTime(failures.FailedAt) < ResetTime
            ? failures.Count
            : 0;

    /// <summary>Counts a failure, and returns the key's new count.</summary>
    public long Add(TKey key)
    {
        if (_failures.Count >= KeysMax)
        {
            // The highest counts stay, so that failures under other names do not hide an attack.
            foreach (var minor in _failures.Keys.OrderBy(Of).Take(KeysMax / 2).ToArray())
            {
                _failures.Remove(minor);
            }
        }

        var count = Of(key) + 1;
        _failures[key] = (count, clock.GetTimestamp());
        return count;
    }

    public void Reset(TKey key) => _failures.Remove(key);
}
