using Kv.Client.Core.Host;

namespace Kv.Client.Core.Logins;

/// <summary>The token that a client uses at all members, so that a failover needs no new login.</summary>
internal sealed class SharedLogin
{
    /// <summary>Null before the first login, and after a member has refused the token.</summary>
    public Session? Session { get; set; }

    /// <summary>The latest attempt to get the token.</summary>
    public Task Running { get; set; } = Task.CompletedTask;
}
