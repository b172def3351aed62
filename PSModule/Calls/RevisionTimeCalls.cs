// Finds the newest revision at a given time. Each Kv member records this separately. etcd has no such record.

using System;
using System.Globalization;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Calls;

internal static class RevisionTimeCalls
{
    /// <summary>Finds the revision at a given time.</summary>
    /// <exception cref="KvException">No member knows the revision or could be reached.</exception>
    public static async Task<long> RevisionAtAsync(this KvClient client, DateTime time, KvCall call)
    {
        const string Unsupported = "it does not record revision times (etcd never does)";
        var (response, errors) =
            await client.GetFirstAsync(Page.RevisionAt(time), Unsupported, call).ConfigureAwait(false);
        return response is not null ? (long)response["revision"]! : throw new KvNotFoundException(
            KvErrorId.TimeUnknown,
            $"No member knows the newest revision at {time.ToString("o", CultureInfo.InvariantCulture)}: {errors}.")
        {
            EndsCommand = true,
            RecommendedAction = "Use -Revision instead. Kv members record revision times from their first start on and keep them for a limited time; etcd does not record them.",
        };
    }
}
