using System.Buffers.Binary;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Reads all values on disk once a week, to find damage while other members still have a good copy.</summary>
/// <param name="path">The file that lets a round continue after a restart. Wrong content only changes where it does.</param>
internal sealed class ValueScrubber(NodeContext node, ValueReader values, IDisk disk, string path)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RoundTime = TimeSpan.FromDays(7);

    private Task _checking = Task.CompletedTask;

    /// <summary>The last row that was checked, and the revision at which the round ends. Without an end, a round would follow
    /// new rows forever. Null until the file has been read.</summary>
    private (Row Checked, long End)? _round;

    /// <summary>Reads the next values in the background, which repairs them if they are damaged.</summary>
    public void CheckNext(StoreState state)
    {
        if (_checking.IsCompleted && state.DiskBytes > 0)
        {
            _checking = node.RunInBackground(async () =>
            {
                try
                {
                    await CheckAsync(state);
                }
                catch (DiskFailureException failure) when (failure.IsShortage)
                {
                    // The next call reads or saves the position.
                }
            });
        }
    }

    /// <summary>Waits for the check in progress.</summary>
    public Task FinishAsync() => _checking;

    private async Task CheckAsync(StoreState state)
    {
        var (position, end) = _round ?? Load(state);
        // After a compaction, this can take seconds: it passes over the rows that have not been removed yet.
        var rows = new List<Row>();
        state.ReadRows(position, (int)(state.RowCount * Interval.Ticks / RoundTime.Ticks) + 1, rows);
        _round = (position, end) = rows is [.., var last] && last.ModRevision <= end
            ? (StateRows.PositionOf(last), end)
            : (StateRows.EndOf(0), state.Revision);
        foreach (var row in rows.Where(row => row.Place is not null))
        {
            try
            {
                await values.ReadAsync(row, node.Stopping);
            }
            catch (DamagedValueException damage)
            {
                node.Logger.ValueLost(damage.Message);
            }
            catch (EtcdException)
            {
                // The row has been compacted, or the disk threads are overloaded.
            }
        }

        Span<byte> saved = stackalloc byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(saved, position.ModRevision);
        BinaryPrimitives.WriteInt64LittleEndian(saved[sizeof(long)..], end);
        using var file = disk.Exists(path) ? disk.Open(path) : disk.Create(path);
        file.Write(saved, 0);
    }

    private (Row, long) Load(StoreState state)
    {
        Span<byte> saved = stackalloc byte[2 * sizeof(long)];
        if (!TryRead(saved))
        {
            return (StateRows.EndOf(0), state.Revision);
        }

        var (revision, end) = (BinaryPrimitives.ReadInt64LittleEndian(saved), BinaryPrimitives.ReadInt64LittleEndian(saved[sizeof(long)..]));
        return (StateRows.EndOf(Math.Clamp(revision, 1, state.Revision) - 1), Math.Min(end, state.Revision));
    }

    private bool TryRead(Span<byte> saved)
    {
        using var file = disk.Exists(path) ? disk.OpenRead(path) : null;
        try
        {
            return file?.Read(saved, 0) == saved.Length;
        }
        catch (DiskFailureException)
        {
            // A bad sector in this file is no reason to stop the node, or not to check the values.
            return false;
        }
    }
}
