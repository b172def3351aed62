using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Model;

/// <summary>Whether authentication is enabled in a cluster.</summary>
public sealed class KvAuthentication
{
    private readonly AuthStatusResponse _status;

    internal KvAuthentication(AuthStatusResponse status) => _status = status;

    /// <summary>True if clients must log in.</summary>
    public bool IsEnabled => _status.Enabled;

    /// <summary>Increases with each change to users, roles and permissions.</summary>
    public long AuthRevision => _status.AuthRevision;

    /// <summary>Enabled or Disabled.</summary>
    public override string ToString() => IsEnabled ? "Enabled" : "Disabled";
}
