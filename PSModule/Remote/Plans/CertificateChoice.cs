using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Turns -CertificateFile and -UseClusterKey into settings that differ between the
/// machines.</summary>
/// <param name="Inputs">The certificates by computer name or host; empty for the cluster key.</param>
internal sealed record CertificateChoice(IReadOnlyDictionary<string, CertificateInput> Inputs)
{
    /// <summary>Stands for all machines without an entry of their own.</summary>
    public const string Others = "*";

    public static readonly CertificateChoice ClusterKey = new(new Dictionary<string, CertificateInput>());

    public bool IsClusterKey => Inputs.Count == 0;

    public void Check(ClusterFacts facts, IReadOnlyDictionary<string, string?> changes)
    {
        Require.That(
            !changes.ContainsKey(CertificateSettings.Store),
            "The setting cert-store cannot be used with -CertificateFile or -UseClusterKey.",
            KvErrorId.ParameterConflict);
        Require.Sessions(facts, "-CertificateFile", Inputs.Keys.Except([Others]));
    }

    /// <summary>Returns a machine's new certificate, or null.</summary>
    public CertificateInput? For(MachineFacts machine) => Inputs
        .Where(input => input.Key == Others || machine.IsNamed(input.Key))
        .OrderBy(input => input.Key == Others)
        .Select(input => input.Value)
        .FirstOrDefault();

    /// <summary>Adds a machine's certificate settings to the changes that all machines get.</summary>
    public IReadOnlyDictionary<string, string?> AddTo(
        IReadOnlyDictionary<string, string?> changes, MachineFacts machine)
    {
        if (!IsClusterKey && For(machine) is null)
        {
            return changes;
        }

        var all = changes.ToDictionary(change => change.Key, change => change.Value);
        Array.ForEach(CertificateSettings.Keys, key => all[key] = null);
        if (!IsClusterKey)
        {
            all[CertificateSettings.File] = CertificateSettings.InstalledPath(machine);
            all[CertificateSettings.KeepKey] = "true";
        }

        return all;
    }
}
