using System;
using System.Collections.Generic;
using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Values that existing variables have only while a script runs.</summary>
internal sealed class TemporaryVariables
{
    /// <summary>Each variable with the value that it does not have at the moment.</summary>
    private readonly List<(PSVariable Variable, object? Other)> _entries = [];

    public void Add(PSVariable variable, object? value) => _entries.Add((variable, value));

    public void With(Action action) => Swap(action);

    /// <summary>Call this inside of <see cref="With"/>.</summary>
    public void Without(Action action) => Swap(action);

    private void Swap(Action action)
    {
        Swap();
        try
        {
            action();
        }
        finally
        {
            Swap();
        }
    }

    private void Swap()
    {
        for (var at = 0; at < _entries.Count; at++)
        {
            var (variable, other) = _entries[at];
            _entries[at] = (variable, variable.Value);
            variable.Value = other;
        }

        // A variable may be listed twice, so the next swap must undo the changes in the opposite order.
        _entries.Reverse();
    }
}
