using System.Linq;
using Kv.Common.Recovery;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>The data keys that kvnode gets for a restore or a salvage.</summary>
/// <param name="Lines">See <see cref="DataKeyLines"/>.</param>
/// <param name="Lost">The ids of the keys that the source needs, and that no file has.</param>
internal sealed record RecoveryKeys(string[] Lines, string[] Lost)
{
    public static RecoveryKeys None { get; } = new([], []);

    /// <summary>True if a source has secrets, but not all of their keys.</summary>
    public static bool AreNeededFor(Inventory? source) =>
        source?.MissingDataKeys is not null || source?.OptionalDataKeys is not null;

    /// <summary>Refuses a source that kvnode would refuse only after the cluster has been stopped.</summary>
    public static RecoveryKeys For(ClusterFacts facts, RecoveryRequest request, string name, DataFacts source)
    {
        if (source.Inventory is not { } inventory || !AreNeededFor(inventory))
        {
            return None;
        }

        string[] lines = [.. request.DataKeys.Union(facts.DataKeys)];
        string[] lost = [.. (inventory.MissingDataKeys ?? []).Except(lines.Select(DataKeyLines.IdOf))];
        var affected = inventory.AffectedSecrets is { } names ? $" These secrets are affected: {names}." : "";
        Require.That(
            lost.Length == 0 || request.WithoutSecrets,
            $"{BackupTarget.Shown(name)}: its secrets need the data key {string.Join(", ", lost)}, which no "
            + "machine has. Pass the file from Save-KvDataKey to -DataKeyFile, or use -WithoutSecrets to "
            + $"continue without their values.{affected}",
            KvErrorId.RestoreFailed);
        return new(lines, lost);
    }

    public string[] Warnings() =>
        [.. Lost.Select(id => $"The secrets of the data key {id} lose their values. Write them again.")];
}
