using System;
using System.Collections.Generic;
using System.Management.Automation;

namespace Kv.PowerShell.Model;

/// <summary>Colors states in tables: green for good, yellow for transitional or degraded, red for bad.
/// Only for PowerShell 7.4 and later. Windows PowerShell keeps colors in redirected output, and
/// PowerShell 7.2 counts their escape sequences as text, so it cuts off states and shifts columns.</summary>
public static class KvStateStyle
{
    private const string Green = "\u001b[32m";
    private const string Yellow = "\u001b[33m";
    private const string Red = "\u001b[31m";
    private const string Reset = "\u001b[0m";

    private static readonly bool HasStyle = typeof(PSObject).Assembly.GetName().Version >= new Version(7, 4);

    private static readonly Dictionary<string, string> Colours = new()
    {
        [nameof(KvHealth.Healthy)] = Green,
        [nameof(KvHealth.Degraded)] = Yellow,
        [nameof(KvHealth.Unhealthy)] = Red,
        ["Leader"] = Green,
        ["Learner"] = Yellow,
        [nameof(KvMemberStatus.Online)] = Green,
        [nameof(KvMemberStatus.NotStarted)] = Yellow,
        [nameof(KvMemberStatus.Joining)] = Yellow,
        [nameof(KvMemberStatus.NoLeader)] = Red,
        [nameof(KvMemberStatus.Unreachable)] = Red,
        [nameof(KvNodeState.Running)] = Green,
        [nameof(KvNodeState.Crashed)] = Red,
        [nameof(KvDifferenceType.Added)] = Green,
        [nameof(KvDifferenceType.Changed)] = Yellow,
        [nameof(KvDifferenceType.Removed)] = Red,
        [nameof(KvTaskState.Succeeded)] = Green,
        [nameof(KvTaskState.Overdue)] = Yellow,
        [nameof(KvTaskState.Missed)] = Red,
        [nameof(KvTaskState.Failed)] = Red,
        [nameof(KvTaskState.Interrupted)] = Red,
        ["NOSPACE"] = Red,
        ["CORRUPT"] = Red,
    };

    /// <summary>Returns the state in its color, or unchanged if it has none.</summary>
    /// <param name="state">The state, or the name of an alarm.</param>
    public static object? Paint(object? state) =>
        HasStyle && state is not null && Colours.TryGetValue(state.ToString(), out var colour) ? colour + state + Reset : state;
}
