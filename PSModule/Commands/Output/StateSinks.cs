// Pass the results of a StateWatch to the pipeline thread.

using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Passes each new read on as one array with all keys.</summary>
internal sealed class WholeStateSink(OutputQueue queue, KeyRange range) : OutputSink(queue, range), IStateSink
{
    private readonly List<KeyValue> _rows = [];

    public void BeginLoad() => _rows.Clear();

    public void Load(KeyValue[] page) => _rows.AddRange(page);

    public void EndLoad(long revision)
    {
        Queue.Add(_rows.ToArray());
        _rows.Clear();
    }
}

/// <summary>Passes each new read on key by key, followed by a deletion for each key that is gone. So a
/// reader that applies all items ends with exactly the keys of the cluster.</summary>
/// <param name="queue">The output.</param>
/// <param name="range">The selected keys.</param>
/// <param name="known">The <see cref="NameOf">names</see> of the keys that the reader has received.</param>
/// <param name="types">The types of changes to pass on.</param>
internal sealed class SnapshotSink(
    OutputQueue queue, KeyRange range, HashSet<string> known, KvChangeType[] types)
    : OutputSink(queue, range), IStateSink
{
    private HashSet<string> _missing = [];

    /// <summary>A key may contain any bytes.</summary>
    public static string NameOf(byte[] key) => Convert.ToBase64String(key);

    public override void Change(WatchEvent change)
    {
        if (!Range.Matches(change.Kv.Key))
        {
            return;
        }

        var isDeleted = change.Type == "DELETE";
        _ = isDeleted ? known.Remove(NameOf(change.Kv.Key)) : known.Add(NameOf(change.Kv.Key));
        if (types.Contains(isDeleted ? KvChangeType.Delete : KvChangeType.Put))
        {
            Queue.Add(change);
        }
    }

    public void BeginLoad() => _missing = [.. known];

    public void Load(KeyValue[] page)
    {
        foreach (var row in page.Where(row => Range.Matches(row.Key)))
        {
            var name = NameOf(row.Key);
            known.Add(name);
            _missing.Remove(name);
            Queue.Add(row);
        }
    }

    public void EndLoad(long revision)
    {
        var keys = _missing.Select(Convert.FromBase64String).ToList();
        _missing = [];
        keys.Sort(static (one, other) => ByteOrder.Compare(one, other));
        foreach (var key in keys)
        {
            Change(new WatchEvent { Type = "DELETE", Kv = new() { Key = key, ModRevision = revision } });
        }
    }
}
