using System;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Keeps the <see cref="OwnerReceipt"/> of a lock that has an owner. All these calls are safe to
/// repeat.</summary>
internal static class ReceiptCalls
{
    /// <summary>Replaces the receipt, because a renewal could not lengthen its time to live.</summary>
    public static async Task<LeaseResponse> RenewReceiptAsync(
        this KvClient client, string name, string owner, TimeSpan ofLock, KvCall call)
    {
        var id = OwnerReceipt.LeaseId(name, owner);
        await client.TakeReceiptAsync(name, owner, call).ConfigureAwait(false);
        try
        {
            return await client.LeaseGrantAsync(OwnerReceipt.TimeToLive(ofLock), id, call, isRepeatable: true)
                .ConfigureAwait(false);
        }
        catch (KvRequestException failure) when (failure.Category == ErrorCategory.ResourceExists)
        {
            // The response to an earlier attempt was lost.
            return new() { Id = id };
        }
    }

    /// <summary>Revokes the receipt, and returns whether it existed.</summary>
    public static async Task<bool> TakeReceiptAsync(
        this KvClient client, string name, string owner, KvCall call)
    {
        var id = OwnerReceipt.LeaseId(name, owner);
        if (!await client.LeaseExistsAsync(id, call).ConfigureAwait(false))
        {
            return false;
        }

        try
        {
            var request = new LeaseRequest { Id = id };
            await client.SendAsync<PlainResponse>("/v3/lease/revoke", request, true, call)
                .ConfigureAwait(false);
        }
        catch (KvNotFoundException)
        {
            // The response to an earlier attempt was lost.
        }

        return true;
    }
}
