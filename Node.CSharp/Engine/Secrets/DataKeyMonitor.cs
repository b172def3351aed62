using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Secrets;

/// <summary>Keeps the file with the data keys complete, and reports the keys that this member
/// lacks.</summary>
internal sealed class DataKeyMonitor(NodeContext node, ReplicatedStore store, DataKeyRing ring)
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private volatile string? _fileProblem;
    private string? _logged;

    /// <summary>False while the next start of this member may not find its keys.</summary>
    public bool IsFileIntact => _fileProblem is null;

    /// <summary>The number of needed keys that this member lacks, in memory or on its disk.</summary>
    public int MissingCount =>
        IsFileIntact ? ring.MissingFor(store.State).Length : store.State.Secrets.NeededKeys.Length;

    /// <summary>Called regularly, on a thread that may use the disk.</summary>
    public void Check()
    {
        if (store.State.Secrets.IsEnabled)
        {
            RepairFile();
        }

        var problem = FindProblem()?.Detail;
        if (problem is not null && problem != _logged)
        {
            node.Logger.DataKeyMissing(problem);
        }

        _logged = problem;
    }

    public HealthProblem? FindProblem()
    {
        if (_fileProblem is { } failure)
        {
            return new(HealthProblem.DataKey, "the data keys of the secrets are not safe on the disk")
            {
                Detail =
                    $"the file with the data keys cannot be checked or written ({failure}): save the keys "
                    + "with \"kvctl data-key save FILE\" before this member stops",
            };
        }

        if (ring.MissingFor(store.State) is [_, ..] missing)
        {
            return new(HealthProblem.DataKey, "a data key of the secrets is missing")
            {
                Detail =
                    $"this member lacks the data key {DataKeyText.NamesOf(missing)}, so it cannot serve all "
                    + $"secrets: if no other member has that key, copy your saved data keys to {ring.Path}; "
                    + "if the key is lost, restore a snapshot of this cluster without it",
            };
        }

        return null;
    }

    private void RepairFile()
    {
        try
        {
            if (ring.Repair())
            {
                node.Logger.DataKeysRewritten(ring.Path);
            }

            _fileProblem = null;
        }
        catch (Exception failure) when (failure is DiskFailureException or InvalidDataException)
        {
            _fileProblem = failure.Message;
        }
    }
}
