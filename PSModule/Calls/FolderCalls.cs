using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Calls;

/// <summary>Keeps a command for the prefix app away from the keys of app-billing.</summary>
internal static class FolderCalls
{
    /// <summary>Returns a key that begins with the name, but is neither the name itself nor in the folder of
    /// that name. Returns null if there is none.</summary>
    public static async Task<string?> FindOutsiderAsync(
        this KvClient client, string name, string separator, long revision, KvCall call)
    {
        var (all, folder) = (KeyRange.Prefix(name), KeyRange.Prefix(name + separator));
        RequestOp[] reads = [First([.. all.Start, 0], folder.Start), First(folder.End!, all.End!)];
        var response = await client.ReadTxnAsync(reads, call).ConfigureAwait(false);
        var found = response.Responses.SelectMany(static read => read.Range?.Kvs ?? []).FirstOrDefault();
        return found is null ? null : KvText.Decode(found.Key);

        RequestOp First(byte[] start, byte[] end) => new()
        {
            Range = new() { Key = start, RangeEnd = end, Revision = revision, KeysOnly = true, Limit = 1 },
        };
    }
}
