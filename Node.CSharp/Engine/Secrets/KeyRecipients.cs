using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Kv.Core.Apply;
using Kv.Node.Platform;

namespace Kv.Node.Engine.Secrets;

/// <summary>Knows which members must get no data key. A member's own state may lack a removal, because it
/// lags or has just started. So each key travels with the removals that its sender knows, and a member stores
/// those before the key. Thread-safe.</summary>
internal sealed class KeyRecipients
{
    private readonly IDisk _disk;
    private readonly string _path;
    private readonly Lock _writing = new();
    private volatile ImmutableHashSet<ulong> _removed;

    public KeyRecipients(IDisk disk, string path)
    {
        (_disk, _path) = (disk, path);
        _removed = disk.Exists(path) ? Read() : [];
    }

    public bool Includes(ulong member) => !_removed.Contains(member);

    /// <summary>Returns the removals to send with a key.</summary>
    public ulong[] RemovedIn(StoreState state) => [.. _removed.Union(state.RemovedMembers).Order()];

    /// <summary>The removals are durable on return.</summary>
    public void Exclude(IEnumerable<ulong> members)
    {
        lock (_writing)
        {
            var all = _removed.Union(members);
            if (all.Count > _removed.Count)
            {
                var text = string.Concat(all.Order().Select(id => $"{id:x}\n"));
                _disk.Replace(_path, _path + ".tmp", Encoding.ASCII.GetBytes(text));
                _removed = all;
            }
        }
    }

    /// <summary>A damaged line must not prevent a start, and the log also has the removal.</summary>
    private ImmutableHashSet<ulong> Read()
    {
        using var file = _disk.OpenRead(_path);
        var bytes = new byte[file.Length];
        var removed = ImmutableHashSet.CreateBuilder<ulong>();
        foreach (var line in Encoding.ASCII.GetString(bytes, 0, file.Read(bytes, 0)).Split('\n'))
        {
            if (ulong.TryParse(line, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id))
            {
                removed.Add(id);
            }
        }

        return removed.ToImmutable();
    }
}
