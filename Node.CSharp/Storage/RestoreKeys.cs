using Kv.Client.Core.Secrets;
using Kv.Core.Apply;
using Kv.Node.Options;

namespace Kv.Node.Storage;

/// <summary>Decides for every restore and recovery whether its state can be decrypted. It changes no file, so
/// a refusal leaves everything as it was.</summary>
/// <param name="Given">The keys from the user.</param>
/// <param name="AllowsLoss">Whether to continue without the secrets whose keys are missing.</param>
internal sealed record RestoreKeys(IReadOnlyList<byte[]> Given, bool AllowsLoss)
{
    private const string Unshared = ". The key is left out although it is available here, because other "
        + "members may lack it. To keep everything, use \"kvnode init\" or Restore-KvCluster";

    /// <summary>The keys that the source itself contains.</summary>
    public IReadOnlyList<byte[]> InSource { get; init; } = [];

    /// <summary>A member that removes all others can no longer receive a key from them.</summary>
    /// <exception cref="DataDirectoryException">The member lacks a key.</exception>
    public static void RequireForForcedStart(DataKeyRing ring, StoreState state, NodeOptions options)
    {
        if (ring.MissingFor(state) is [_, ..] missing)
        {
            throw new DataDirectoryException(
                $"--force-new-cluster: this member lacks the data key {DataKeyText.NamesOf(missing)} of its "
                + "secrets, and nothing was changed: copy the file of another member, or your saved one, "
                + $"to {ring.Path}; "
                + $"if it is lost, run \"{SalvagedDirectory.CommandFor(options)} --force-new-cluster "
                + "--without-secrets\"");
        }
    }

    /// <summary>Returns the state to write, with its keys.</summary>
    /// <exception cref="DataDirectoryException">The current value of a secret needs a key that is missing,
    /// and no loss is allowed.</exception>
    public KeyedState Unlock(StoreState state, string dataDirectory, Action<string> warn)
    {
        if (StrayReferences.Describe(state) is { } strays)
        {
            warn(strays);
        }

        if (!state.Secrets.IsEnabled)
        {
            return new(state, [], []);
        }

        var keys = WithKeysNear(state, dataDirectory, warn);
        var missing = MissingDataKeys.Of(state, keys);
        if (missing.Required.Length > 0)
        {
            AcceptLoss(missing, warn);
        }

        // Members that restore on their own must reach the same state, whichever files each of them has. So
        // they all drop a key that no current secret requires, unless it comes with the source.
        var shared = state.Members.Count == 1 ? keys : InSource;
        var unshared = MissingDataKeys.Of(state, shared);
        if (unshared.Optional.Length > 0)
        {
            warn("the output of failed tasks and the earlier versions of secrets that need the data key "
                + $"{DataKeyText.NamesOf(unshared.Optional)} are not restored; "
                + "no current secret needs that key"
                + (unshared.Optional.Length > missing.Optional.Length ? Unshared : ""));
        }

        var unavailable = state.Secrets.NeededKeys.Except(shared.Select(Cipher.IdOf));
        ulong[] dropped = [.. missing.Required, .. unavailable.Except(unshared.Required)];
        if (dropped.Contains(state.Secrets.DataKey))
        {
            warn($"the restored cluster gets a new data key: save it with {DataKeyFile.CtlCommand}");
        }

        return new(state.WithoutDataKeys(dropped), keys, missing.Required);
    }

    private void AcceptLoss(MissingDataKeys missing, Action<string> warn)
    {
        var (names, secrets) = (DataKeyText.NamesOf(missing.Required), KeyNames.List(missing.Secrets));
        if (!AllowsLoss)
        {
            throw new DataDirectoryException(
                $"the secrets in this data need the data key {names}, and nothing was changed: add "
                + "--data-key-file with the file from \"kvctl data-key save\" or member/data-keys of an old "
                + "data directory, or add --without-secrets to continue without their values (in PowerShell, "
                + $"-DataKeyFile and -WithoutSecrets). These secrets are affected: {secrets}");
        }

        warn($"the secrets of the data key {names} have no value: write them again. These are {secrets}");
    }

    /// <summary>Keys that are missing may come from the data directories near the new one. An id is a hash of
    /// its key, so the search cannot find a wrong key.</summary>
    private List<byte[]> WithKeysNear(StoreState state, string dataDirectory, Action<string> warn)
    {
        List<byte[]> keys = [.. Given, .. InSource];
        var required = MissingDataKeys.Of(state, keys).Required;
        var missing = state.Secrets.NeededKeys.Except(keys.Select(Cipher.IdOf)).ToHashSet();
        using var near = DataKeyFiles.FindNear(dataDirectory).GetEnumerator();
        while (missing.Count > 0 && near.MoveNext())
        {
            var (path, found) = near.Current;
            var ids = found.Select(Cipher.IdOf).Where(missing.Contains).ToArray();
            if (ids.Intersect(required).Any())
            {
                warn($"the data keys of the secrets come from {path}; on other machines, this restore needs "
                    + "a copy of that file");
            }

            if (ids.Length > 0)
            {
                keys.AddRange(found);
                missing.ExceptWith(ids);
            }
        }

        return keys;
    }
}

/// <summary>A restored state, with the data keys for its directory.</summary>
/// <param name="Lost">The ids of the keys whose current secrets have lost their values.</param>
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
