using Grpc.Core;

namespace Kv.Client.Transport;

/// <summary>Checks that a member belongs to the cluster of a profile.</summary>
internal static class ClusterCheck
{
    /// <summary>Marks calls that may use only a checked connection. Servers ignore it.</summary>
    public const string Header = "kv-cluster-checked";

    /// <returns>The headers for calls to the member.</returns>
    /// <exception cref="KvException">The member belongs to another cluster.</exception>
    public static async Task<Headers> RunAsync(ClientSettings settings, MemberChannel member, Headers login)
    {
        var options = new CallOptions(login.Plain, DateTime.UtcNow + settings.SetupTimeout, member.Left);
        // A learner serves only the first call, which some releases of etcd reserve for root. Only the
        // last one needs no login.
        var found = (await TryAsync(Rpc.Status).ConfigureAwait(false))?.Header
            ?? (await TryAsync(Rpc.MemberList).ConfigureAwait(false))?.Header
            ?? (await member.CallAsync(Rpc.AuthStatus, new(), options).ConfigureAwait(false)).Header;
        if (found.ClusterId != settings.ClusterId)
        {
            throw new KvException(
                $"the profile is for cluster {settings.ClusterId:x}, but {member.Endpoint.Text} belongs to "
                + $"{found.ClusterId:x}: if the cluster was restored or repaired, import a new profile, "
                + "which Export-KvProfile writes on the computer that did that",
                StatusCode.FailedPrecondition);
        }

        return new([.. login.Plain, new(Header, "true")], [.. login.WithLeader, new(Header, "true")]);

        async Task<TResponse?> TryAsync<TRequest, TResponse>(Method<TRequest, TResponse> method)
            where TRequest : class, new()
            where TResponse : class
        {
            try
            {
                return await member.CallAsync(method, new(), options).ConfigureAwait(false);
            }
            catch (RpcException problem) when (!problem.Status.IsTemporary())
            {
                return null;
            }
        }
    }
}
