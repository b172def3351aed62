// The calls of etcd's auth service.

using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Calls;

internal static class AuthCalls
{
    /// <summary>Gets whether authentication is enabled. etcd 3.4 lacks this call; there, the refusal of a login shows
    /// it.</summary>
    public static async Task<AuthStatusResponse> AuthStatusAsync(this KvClient client, KvCall call)
    {
        try
        {
            return await client.SendAsync(new AuthRevisionRequest(), call).ConfigureAwait(false);
        }
        catch (KvProtocolException failure) when (failure.Code == KvStatusCode.Unimplemented)
        {
            return new AuthStatusResponse { Enabled = await RefusesLoginsAsync(client, call).ConfigureAwait(false) };
        }
    }

    private static async Task<bool> RefusesLoginsAsync(KvClient client, KvCall call)
    {
        try
        {
            await client.SendAsync(new AuthenticateRequest(), call).ConfigureAwait(false);
            return true;
        }
        catch (KvException refusal) when (refusal is not (KvConnectionException or KvTimeoutException))
        {
            return !refusal.Message.Contains("authentication is not enabled");
        }
    }
}
