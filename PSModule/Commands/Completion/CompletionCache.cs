// Caches the results of completers for two seconds, so that pressing Tab again sends no new request. Results that take longer
// than 250 ms are not offered.

using System;
using System.Collections;
using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

internal static class CompletionCache
{
    private const int EntriesMax = 64;
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Budget = TimeSpan.FromMilliseconds(250);
    private static readonly ConcurrentDictionary<(int Id, string Question), (DateTime Until, string[] Texts)>
        Entries = new();

    /// <summary>Gets the completions for a query; none if there is no connection or the response takes too long.</summary>
    /// <param name="bound">The bound parameters, which may include the connection to use instead of the default one.</param>
    /// <param name="question">The cache key of the query.</param>
    /// <param name="ask">Runs the query.</param>
    public static string[] Get(IDictionary bound, string question, Func<KvClient, KvCall, Task<string[]>> ask)
    {
        var given = KvValue.Plain(bound["Connection"]);
        if ((given as KvConnection ?? KvSession.Current?.Default) is not { IsOpen: true } connection)
        {
            return [];
        }

        if (Entries.TryGetValue((connection.Id, question), out var known) && known.Until > DateTime.UtcNow)
        {
            return known.Texts;
        }

        try
        {
            using var limit = new CancellationTokenSource(Budget);
            var texts = ask(connection.Client, new KvCall(Budget, limit.Token)).GetAwaiter().GetResult();
            if (Entries.Count >= EntriesMax)
            {
                Entries.Clear();
            }

            Entries[(connection.Id, question)] = (DateTime.UtcNow + Age, texts);
            return texts;
        }
        catch (Exception exception) when (exception is KvException or OperationCanceledException or ObjectDisposedException)
        {
            return [];
        }
    }
}
