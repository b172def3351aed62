using System;
using System.Collections.Concurrent;
using System.Linq;

namespace Kv.PowerShell.Model;

/// <summary>The text by which a path refers to a connection, such as %kv3-cdf818194e3a8c32. No key has such a
/// name, because names escape the percent sign.</summary>
internal static class ConnectionToken
{
    public const string Start = "%kv";

    private static readonly ConcurrentDictionary<string, WeakReference> Known = new();

    public static string Of(KvConnection connection)
    {
        var token = FormattableString.Invariant($"{Start}{connection.Id}-{connection.FirstHexClusterId}");
        if (Known.TryAdd(token, new(connection)))
        {
            foreach (var unused in Known.Where(static entry => !entry.Value.IsAlive))
            {
                Known.TryRemove(unused.Key, out _);
            }
        }

        return token;
    }

    public static KvConnection? Find(string token) =>
        Known.TryGetValue(token, out var reference) ? (KvConnection?)reference.Target : null;
}
