using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Calls;

/// <summary>Finds the names of the locks and elections that are in use. The cluster has no list of
/// them.</summary>
internal static class LockSearch
{
    /// <summary>Returns the names with a prefix that may have claims. Without the values, some are only the
    /// folders of expiring keys.</summary>
    public static async Task<string[]> FindAsync(KvClient client, string prefix, KvCall call)
    {
        var range = KeyRange.Prefix(prefix).ToRequest() with { KeysOnly = true };
        IEnumerable<string> names;
        try
        {
            var rows = await ClusterClient.RereadAsync(() => new RangePager(client.Core, range)
                .ReadAllAsync(call, row => LockState.IsQueued(row.Lease))).ConfigureAwait(false);
            names = rows.Select(row => NameOf(KvText.Decode(row.Key))).OfType<string>();
        }
        catch (KvException denied) when (denied.ErrorId == KvErrorId.PermissionDenied)
        {
            denied.Advice = "Pass the name of a lock, or a beginning that you may read, such as 'app/*'.";
            if (await FindReadableAsync(client, range, call).ConfigureAwait(false) is not { } readable)
            {
                throw;
            }

            names = readable;
        }

        return [.. names.Distinct().OrderBy(name => name, StringComparer.Ordinal)];
    }

    /// <summary>The key of a claim ends with the id of a lease.</summary>
    private static string? NameOf(string key)
    {
        var slash = key.LastIndexOf('/');
        var id = key.Substring(slash + 1).TrimStart('-');
        return slash > 0 && id.Length > 0 && id.All(Uri.IsHexDigit) ? key.Substring(0, slash) : null;
    }

    /// <summary>Asks the console, which leaves out the locks that the user may not read. Returns null if the
    /// member has no console, or if the list is incomplete.</summary>
    private static async Task<IEnumerable<string>?> FindReadableAsync(
        KvClient client, RangeRequest range, KvCall call)
    {
        try
        {
            var request = new QueueListRequest(range.Key, range.RangeEnd);
            var found = await client.SendAsync(request, call).ConfigureAwait(false);
            return found.IsWhole ? found.Queues.Select(queue => KvText.Decode(queue.Name)) : null;
        }
        catch (KvException problem) when (!problem.IsUnanswered)
        {
            return null;
        }
    }
}
