using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine;

/// <summary>Gets the values that are damaged on this member from the others, and gives them those that they have lost.</summary>
internal sealed class ValueRepair(NodeContext node, ReplicatedStore store, PeerCalls calls)
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    /// <summary>Time in which all values on disk are read once, to find damage while other members still have a good copy.</summary>
    private static readonly TimeSpan CheckCycle = TimeSpan.FromDays(7);

    private Task _checking = Task.CompletedTask;

    /// <summary>Rows up to this one have been checked; null to start again.</summary>
    private Row? _checked;

    /// <summary>Returns a damaged value from another member; null if none has it. Blocks until a member responds.</summary>
    public byte[]? Find(DamagedValue damaged)
    {
        foreach (var member in store.State.Members.Where(member => member.Id != node.MemberId))
        {
            var value = calls.AskAsync(
                member, (peers, address, token) => peers.ValueAsync(address, damaged.Revision, damaged.SubRevision, token), node.Stopping)
                .GetAwaiter().GetResult();
            if (value is not null && damaged.Matches(value))
            {
                node.Logger.ValueRestored(damaged.Revision, damaged.File, damaged.Offset, member.Name);
                return value;
            }
        }

        return null;
    }

    /// <summary>Reads the value of a row for another member. Returns null if this member does not have it, or only a damaged copy.</summary>
    public byte[]? Read(long revision, long subRevision)
    {
        if (store.State.FindRow(revision, subRevision) is not { } row)
        {
            return null;
        }

        if (row.Place is not { } place)
        {
            return row.Value.ToArray();
        }

        var value = new byte[row.ValueLength];
        return place.File.TryRead(place.Offset, place.Crc, value, waits: true) ? value : null;
    }

    /// <summary>Reads the next values on disk in the background, which repairs them if they are damaged.</summary>
    public void CheckNext(StoreState state)
    {
        if (_checking.IsCompleted && state.DiskBytes > 0)
        {
            _checking = node.RunInBackground(() => Check(state));
        }
    }

    /// <summary>Waits for the check in progress.</summary>
    public Task FinishAsync() => _checking;

    private void Check(StoreState state)
    {
        // After a compaction, this can take seconds: it passes over the rows that have not been removed yet.
        var rows = new List<Row>();
        state.ReadRows(_checked, (int)(state.RowCount * CheckInterval.Ticks / CheckCycle.Ticks) + 1, rows);
        _checked = rows is [.., var last] ? StateRows.PositionOf(last) : null;
        foreach (var row in rows.Where(row => row.Place is not null))
        {
            try
            {
                row.Load(waits: true);
            }
            catch (DamagedValueException damage)
            {
                node.Logger.ValueLost(damage.Message);
            }
        }
    }
}
