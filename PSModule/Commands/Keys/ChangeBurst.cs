using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Collects the last change of each key until the changes pause.</summary>
internal sealed class ChangeBurst(TimeSpan quiet)
{
    /// <summary>Changes that never pause must still be reported.</summary>
    private const int PeriodsMax = 10;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, KvChange> _changes = new(StringComparer.Ordinal);
    private readonly Stopwatch _sinceFirst = new();
    private readonly Stopwatch _sinceLast = new();

    public bool IsOver => _changes.Count > 0
        && (_sinceLast.Elapsed >= quiet || _sinceFirst.Elapsed.Ticks / PeriodsMax >= quiet.Ticks);

    /// <summary>Adds this object to the queue at short intervals, so that its reader checks the
    /// time.</summary>
    public async Task TickAsync(Action<object> emit, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(TickInterval, stop).ConfigureAwait(false);
            emit(this);
        }
    }

    public void Add(KvChange change)
    {
        _changes[change.Key] = change;
        _sinceFirst.Start();
        _sinceLast.Restart();
    }

    public KvChange[] Take()
    {
        KvChange[] changes = [.. _changes.Values.OrderBy(static change => change.ModRevision)];
        _changes.Clear();
        _sinceFirst.Reset();
        return changes;
    }
}
