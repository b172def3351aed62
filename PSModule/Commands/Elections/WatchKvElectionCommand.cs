using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Emits the current leader, and the new one after each change. The candidates are keys under the election's name, and
/// the oldest key with a lease belongs to the leader, so this watches these keys.</summary>
[Cmdlet(VerbsCommon.Watch, "KvElection")]
[OutputType(typeof(KvLeader), typeof(Job))]
public sealed class WatchKvElectionCommand : KvStreamingCommandBase
{
    private readonly Dictionary<string, KeyValue> _candidates = [];
    private LockEntry? _shown;
    private int _emitted;

    /// <summary>The name of the election.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [KeyTransformation]
    public string Name { get; set; } = string.Empty;

    /// <summary>Ends after this number of objects.</summary>
    [Parameter]
    [ValidateRange(1, int.MaxValue)]
    public int First { get; set; }

    private protected override void Take()
    {
        _shown = null;
        using var notice = new WaitNotice(this, Name);
        var keys = KeyRange.Prefix(Name + "/");
        Try(Name, () => Follow(keys, rows => Read(rows, notice), item => Apply((WatchEvent)item, notice)));
    }

    private bool Read(KeyValue[] rows, WaitNotice notice)
    {
        _candidates.Clear();
        foreach (var row in rows.Where(static row => LockState.IsQueued(row.Lease)))
        {
            _candidates[KvText.Decode(row.Key)] = row;
        }

        return Show(notice);
    }

    private bool Apply(WatchEvent change, WaitNotice notice)
    {
        var key = KvText.Decode(change.Kv.Key);
        if (change.Type == "DELETE" || !LockState.IsQueued(change.Kv.Lease))
        {
            _candidates.Remove(key);
        }
        else
        {
            _candidates[key] = change.Kv;
        }

        return Show(notice);
    }

    /// <summary>After a restore, another write may have the same revision.</summary>
    private bool IsShown(LockEntry leader) => leader.ModRevision == _shown?.ModRevision
        && leader.Key.SequenceEqual(_shown.Key)
        && leader.Value.SequenceEqual(_shown.Value);

    /// <summary>Emits the leader if it or its value has changed. Returns false when -First is reached.</summary>
    private bool Show(WaitNotice notice)
    {
        var oldest = _candidates.Values.OrderBy(static row => row.CreateRevision).Take(1);
        var queue = QueueCalls.StateOf(Name, oldest);
        notice.Warn(queue);
        if (queue.Holders.Count == 0 || IsShown(queue.Holders[0]))
        {
            return true;
        }

        _shown = queue.Holders[0];
        _emitted++;
        WriteObject(new KvLeader(Name, _shown));
        return First == 0 || _emitted < First;
    }
}
