using System;
using System.ComponentModel;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.Common.Options;
using Kv.Common.Platform;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

/// <summary>For the module's SecretManagement vault, which is a script. Not for other use.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class VaultConnection
{
    /// <summary>Returns the default connection of the vault's caller, or null. SecretManagement runs vaults
    /// in a runspace of its own, while that of the caller waits.</summary>
    /// <exception cref="KvConnectionException">The possible callers use different clusters or
    /// users.</exception>
    public static KvConnection? OfCaller()
    {
        if (KvSession.Current?.Default is { } own)
        {
            return own;
        }

        var candidates = KvSession.BusyDefaults();
        if (!candidates.All(other => other.Repeats(candidates[0])))
        {
            throw KvConnectionException.Invalid(
                KvErrorId.ClusterMismatch,
                "The running scripts have different connections. Register the vault with the parameter Name or Endpoint.");
        }

        return candidates.FirstOrDefault();
    }

    /// <summary>True if the connection leads to the cluster of a vault that was registered without one. The
    /// first call records that cluster in a file, because the registration also outlasts the
    /// session.</summary>
    /// <param name="vault">The name of the vault.</param>
    /// <param name="connection">The connection that the vault would use.</param>
    public static bool Admits(string vault, KvConnection connection)
    {
        var path = RecordOf(vault);
        if (!File.Exists(path))
        {
            Record(path, connection);
        }

        var recorded = KnownClusters.Read(path);
        return connection.LeadsTo(recorded.ClusterId ?? 0, recorded.Endpoints);
    }

    /// <summary>Returns the error for a connection that the vault does not admit.</summary>
    /// <param name="vault">The name of the vault.</param>
    /// <param name="connection">The refused connection.</param>
    public static ErrorRecord Mismatch(string vault, KvConnection connection)
    {
        var endpoints = string.Join(", ", KnownClusters.Read(RecordOf(vault)).Endpoints);
        var message = $"The vault '{vault}' belongs to the cluster at {endpoints}, not to {connection}. "
            + "Connect to the vault's cluster, or run Unregister-SecretVault and register the vault again.";
        return new KvConnectionException(KvErrorId.ClusterMismatch, ErrorCategory.InvalidOperation, message)
            .ToErrorRecord(vault);
    }

    /// <summary>Deletes the record of a vault's cluster.</summary>
    /// <param name="vault">The name of the vault.</param>
    public static void Forget(string vault)
    {
        if (ClusterProfile.Home is not null && File.Exists(RecordOf(vault)))
        {
            File.Delete(RecordOf(vault));
        }
    }

    /// <summary>The name of a local cluster cannot start with an underscore.</summary>
    private static string RecordOf(string vault) => Path.Combine(
        ClusterStore.Home(),
        "_vaults",
        Uri.EscapeDataString(vault.ToLowerInvariant()) + ClusterProfile.Extension);

    private static void Record(string path, KvConnection connection)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path));
        var part = $"{path}.{Guid.NewGuid():n}";
        try
        {
            var profile = new ClusterProfile(connection.Endpoint, connection.ClusterId, null);
            AtomicFile.Write(part, profile.Format([]));
            File.Move(part, path);
            DiskSync.Directory(Path.GetDirectoryName(path));
        }
        catch (IOException) when (File.Exists(path))
        {
            // Another process has used the vault first, so its record applies.
        }
        finally
        {
            File.Delete(part);
        }
    }
}
