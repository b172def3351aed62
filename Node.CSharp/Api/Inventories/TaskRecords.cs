using System.Text;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Tasks;
using Kv.Client.Core.Text;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Inventories;

/// <summary>Collects the scheduled tasks for an <see cref="Inventory"/>.</summary>
internal sealed class TaskRecords
{
    public const int CountMax = 5_000;

    /// <summary>A value that is larger is not a record.</summary>
    public const int BytesMax = 128 << 10;

    private static readonly byte[] Root = Encoding.UTF8.GetBytes(TaskKeys.Root);

    private readonly SortedDictionary<string, InventoryTask> _tasks = new(StringComparer.Ordinal);

    public static bool IsRecord(ReadOnlySpan<byte> key) =>
        key.StartsWith(Root) && TaskKeys.IsRecord(key.ToArray());

    /// <summary>Returns null if there are too many tasks, or if a record is damaged.</summary>
    public static async Task<InventoryTask[]?> ListAsync(
        StoreState state, ValueReader values, CancellationToken token)
    {
        var scan = new TaskScan(state, values);
        scan.Add(Root, KeyBytes.PrefixEnd(Root));
        var records = new TaskRecords();
        foreach (var row in scan.Names.SelectMany(keys => keys))
        {
            try
            {
                if (IsRecord(row.Key.Span) && row.ValueLength <= BytesMax)
                {
                    var value = await values.ReadAsync(row, token);
                    records.Put(row.Key.Span, value.Span);
                }
            }
            catch (DamagedValueException)
            {
                // The damage must not prevent a recovery.
                return null;
            }
        }

        return scan.IsWhole ? records.List() : null;
    }

    /// <summary>Records the latest value of a key for which <see cref="IsRecord"/> is true. A deletion has an
    /// empty value.</summary>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var name = TaskKeys.NameOf(key.ToArray())!;
        if (value.Length <= BytesMax && TaskRecordText.Parse(value.ToArray())?.Newest is { } run)
        {
            _tasks[name] = new(name, TaskTimes.ToMilliseconds(run.Occurrence), run.Attempt, $"{run.Outcome}");
        }
        else
        {
            _tasks.Remove(name);
        }
    }

    /// <summary>Returns null if there are too many tasks.</summary>
    public InventoryTask[]? List() => _tasks.Count > CountMax ? null : [.. _tasks.Values];
}
