using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>The oldest keys of a lock or election, or all of them.</summary>
internal sealed class LockQueue
{
    private const int NamedMax = 3;

    private readonly string _name;
    private readonly int?[] _limits;

    public LockQueue(string name, IEnumerable<KeyValue> rows)
    {
        var prefix = KvText.Encode(name + "/").Length;
        _name = name;
        Rows = [.. rows.OrderBy(static row => row.CreateRevision)];
        _limits = Array.ConvertAll(Rows, row => LockNote.LimitIn(row.Key.Skip(prefix), row.Value));
        Holders = [.. Rows.Take(LockNote.CountHolders(_limits))];
    }

    public KeyValue[] Rows { get; }

    public KeyValue[] Holders { get; }

    /// <summary>Returns the request for the first keys of a queue, or with 0 for all.</summary>
    public static RangeRequest Oldest(string name, int count = 0)
    {
        var queue = KeyRange.Prefix(name + "/");
        return new()
        {
            Key = queue.Start,
            RangeEnd = queue.End,
            SortTarget = "CREATE",
            SortOrder = "ASCEND",
            Limit = count,
        };
    }

    public static string Describe(KeyValue row) => Printable.Line(
        LockNote.Parse(row.Value)?.ToString()
        ?? (row.Lease == 0 ? $"the key '{KvText.Decode(row.Key)}'" : $"a client with lease {row.Lease:x}"));

    public string DescribeHolders() => string.Join("; ", Holders.Take(NamedMax).Select(Describe))
        + (Holders.Length > NamedMax ? $"; and {Holders.Length - NamedMax} more" : null);

    /// <summary>Ignores case, because owners are often host names. Leaves out nested locks.</summary>
    public IEnumerable<KeyValue> OwnedBy(string owner) => Rows.Where((row, at) => _limits[at] is not null
        && owner.Equals(LockNote.Parse(row.Value)!.Owner, StringComparison.OrdinalIgnoreCase));

    /// <summary>The oldest limit applies. Later keys with another one are about to leave.</summary>
    /// <exception cref="KvValueException">The lock is in use with another limit.</exception>
    public void RequireLimit(int limit)
    {
        var first = Array.FindIndex(_limits, static stated => stated is not null);
        if (first >= 0 && _limits[first] != limit)
        {
            throw new KvValueException(
                KvErrorId.ParameterConflict,
                ErrorCategory.InvalidArgument,
                $"The lock '{_name}' is in use with -MaxHolders {_limits[first]}, not {limit}, by "
                + $"{Describe(Rows[first])}. Use the same limit, or wait until the lock is unused.");
        }
    }
}
