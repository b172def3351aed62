using Kv.Core.Apply;
using Kv.Node.Options;

namespace Kv.Node.Storage;

/// <summary>Decides for every restore and recovery whether its state can be decrypted. It changes no file, so
/// a refusal leaves everything as it was.</summary>
/// <param name="Known">The keys from the user and from the source.</param>
/// <param name="AllowsLoss">Whether to continue without the secrets whose keys are missing.</param>
internal sealed record RestoreKeys(IReadOnlyList<byte[]> Known, bool AllowsLoss)
{
    /// <summary>Returns the ids of the other keys that the secrets of a state need.</summary>
    public static ulong[] Missing(StoreState state, IEnumerable<byte[]> keys) =>
        [.. Used(state).Except(keys.Select(Cipher.IdOf)).Order()];

    public static string Names(IEnumerable<ulong> ids) => string.Join(", ", ids.Select(DataKeyText.NameOf));

    /// <summary>A member that removes all others can no longer receive a key from them.</summary>
    /// <exception cref="DataDirectoryException">The member lacks a key.</exception>
    public static void RequireForForcedStart(DataKeyRing ring, StoreState state, NodeOptions options)
    {
        if (ring.MissingFor(state) is [_, ..] missing)
        {
            throw new DataDirectoryException(
                $"--force-new-cluster: this member lacks the data key {Names(missing)} of its secrets, and "
                + $"nothing was changed: copy the file of another member, or your saved one, to {ring.Path}; "
                + $"if it is lost, run \"{SalvagedDirectory.CommandFor(options)} --force-new-cluster "
                + "--without-secrets\"");
        }
    }

    public RestoreKeys With(IEnumerable<byte[]> keys) => this with { Known = [.. Known, .. keys] };

    /// <summary>Returns the state to write, with its keys. Keys that are not known may come from the data
    /// directories near the new one. An id is a hash of its key, so the search cannot find a wrong
    /// key.</summary>
    /// <exception cref="DataDirectoryException">A key is missing, and no loss is allowed.</exception>
    public KeyedState Unlock(StoreState state, string dataDirectory, Action<string> warn)
    {
        if (!state.Secrets.IsEnabled)
        {
            return new(state, [], []);
        }

        List<byte[]> keys = [.. Known];
        var missing = Missing(state, keys);
        using var near = DataKeyFiles.FindNear(dataDirectory).GetEnumerator();
        while (missing.Length > 0 && near.MoveNext())
        {
            var (path, found) = near.Current;
            if (found.Exists(key => missing.Contains(Cipher.IdOf(key))))
            {
                warn($"the data keys of the secrets come from {path}; on other machines, this restore needs "
                    + "a copy of that file");
                keys.AddRange(found);
                missing = Missing(state, keys);
            }
        }

        if (missing.Length > 0 && !AllowsLoss)
        {
            throw new DataDirectoryException(
                $"the secrets in this data need the data key {Names(missing)}, and nothing was changed: add "
                + "--data-key-file with the file from \"kvctl data-key save\" or member/data-keys of an old "
                + "data directory, or add --without-secrets to continue without their values (in PowerShell, "
                + "-DataKeyFile and -WithoutSecrets)");
        }

        if (missing.Length > 0)
        {
            warn($"the secrets of the data key {Names(missing)} have no value: write them again");
        }

        // Members with different key files must reach the same state, so all of them drop a key without
        // secrets. The next secret creates a new one.
        var unused = state.Secrets.NeededKeys.Except(Used(state));
        return new(state.WithoutDataKeys([.. missing, .. unused]), keys, missing);
    }

    private static IEnumerable<ulong> Used(StoreState state) =>
        state.Secrets.Versions.Select(version => version.DataKey).Where(id => id != 0).Distinct();
}

/// <summary>A restored state, with the data keys for its directory.</summary>
/// <param name="Lost">The ids of the keys whose secrets have lost their values.</param>
internal sealed record KeyedState(StoreState State, IReadOnlyList<byte[]> Keys, ulong[] Lost)
{
    /// <summary>Members that have lost different secrets must not form a cluster, so a loss changes the
    /// cluster's id.</summary>
    public (ClusterIdentity Cluster, StoreState State) In(ClusterIdentity cluster)
    {
        if (Lost.Length == 0)
        {
            return (cluster, State);
        }

        var id = ClusterIdentity.ClusterIdOf([cluster.ClusterId, .. Lost]);
        return (cluster with { ClusterId = id }, State.InNewCluster(id, [.. cluster.Members], 0));
    }
}
