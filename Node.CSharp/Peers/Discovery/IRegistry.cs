namespace Kv.Node.Peers.Discovery;

/// <summary>A v2 or v3 discovery registry, in which the members of a new cluster register under a common token.</summary>
internal interface IRegistry : IDisposable
{
    /// <summary>The registry's name in messages.</summary>
    string Name { get; }

    /// <summary>Returns the cluster size; null if the token is unknown.</summary>
    /// <exception cref="RegistryUnavailableException">The registry did not respond.</exception>
    Task<string?> ReadSizeAsync(CancellationToken token);

    /// <summary>Returns the registered members and the revision from which to wait for changes.</summary>
    /// <exception cref="RegistryUnavailableException">The registry did not respond.</exception>
    Task<(IReadOnlyList<Registration> Members, ulong Revision)> ReadMembersAsync(CancellationToken token);

    /// <summary>Registers a member. An existing registration is not changed.</summary>
    /// <exception cref="RegistryUnavailableException">The registry did not respond.</exception>
    Task RegisterAsync(string memberId, string value, CancellationToken token);

    /// <summary>Waits for a change after the given revision.</summary>
    /// <exception cref="RegistryUnavailableException">The registry did not respond.</exception>
    Task WaitAsync(ulong revision, CancellationToken token);
}

/// <param name="MemberId">The member's id in hexadecimal.</param>
/// <param name="Value">The member's part of the initial cluster: <c>name=url</c> pairs separated by commas or ampersands.</param>
/// <param name="Order">The revision of the registration, which determines the order of members.</param>
internal sealed record Registration(string MemberId, string Value, ulong Order);

/// <summary>Thrown when the registry does not respond or returns an unexpected response. A retry may succeed.</summary>
internal sealed class RegistryUnavailableException(string message, Exception? inner = null) : Exception(message, inner);
