using Kv.Node.Peers;

namespace Kv.Node.Console;

/// <summary>The last 15 minutes of a member's statistics, with one row per second (<see cref="MemberStats.Rows"/>).</summary>
internal sealed class StatsRows
{
    private const int Seconds = 15 * 60;

    private readonly Queue<long[]> _rows = new(Seconds);

    /// <summary>The second of the last row; 0 if there is none.</summary>
    public long Last { get; private set; }

    /// <summary>Adds rows, and ignores those that are not newer than the last one.</summary>
    public void Add(IEnumerable<long[]> rows)
    {
        lock (_rows)
        {
            foreach (var row in rows.Where(row => row[0] > Last))
            {
                Last = row[0];
                _rows.Enqueue(row);
                if (_rows.Count > Seconds)
                {
                    _rows.Dequeue();
                }
            }
        }
    }

    /// <summary>Returns the rows after a second.</summary>
    public IReadOnlyList<long[]> After(long second)
    {
        lock (_rows)
        {
            return [.. _rows.Where(row => row[0] > second)];
        }
    }
}
