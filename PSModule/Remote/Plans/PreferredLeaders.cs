using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Turns -PreferredLeader into a setting that differs between the machines.</summary>
/// <param name="Names">The computer names or hosts of the preferred machines.</param>
internal sealed record PreferredLeaders(string[] Names)
{
    public const string Key = "leader-priority";

    /// <summary>Returns null if the parameter was omitted, so that the priorities stay as they are.</summary>
    public static PreferredLeaders? Of(string[]? names) => names is null ? null : new(names);

    public void Check(ClusterFacts facts, IReadOnlyDictionary<string, string?> changes)
    {
        Require.That(
            !changes.ContainsKey(Key),
            $"-PreferredLeader and the setting {Key} cannot be used together.",
            KvErrorId.ParameterConflict);
        Require.Sessions(facts, "-PreferredLeader", Names);
    }

    /// <summary>Adds a machine's priority to the changes that all machines get.</summary>
    public IReadOnlyDictionary<string, string?> AddTo(
        IReadOnlyDictionary<string, string?> changes, MachineFacts machine)
    {
        var all = changes.ToDictionary(change => change.Key, change => change.Value);
        all[Key] = Names.Any(machine.IsNamed) ? "1" : null;
        return all;
    }
}
