using Kv.Core.Mvcc;
using Kv.Node.Platform;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Keeps downloaded objects in a temporary file, because many snapshots share them.</summary>
/// <param name="target">See <see cref="RestoredState.LoadAsync"/>.</param>
internal sealed class DownloadCache(string? target) : IDisposable
{
    private readonly TemporaryValues? _file = target is null ? null : new(target);
    private readonly Dictionary<string, byte[]> _small = [];
    private readonly Dictionary<string, (DiskValue Place, int Length)> _large = [];

    /// <summary>The disk space to leave free. Objects that do not fit are downloaded again.</summary>
    public long ReservedBytes { get; set; }

    public void Add(string path, byte[] content)
    {
        if (target is not null && DiskSpace.Of(target) is { Size: > 0 } space && space.Free - content.Length < ReservedBytes + (space.Size / 100))
        {
            return;
        }

        if (_file?.TryAdd(content) is { } place)
        {
            _large[path] = (place, content.Length);
        }
        else
        {
            _small[path] = content;
        }
    }

    public byte[]? Find(string path)
    {
        if (!_large.TryGetValue(path, out var found))
        {
            return _small.GetValueOrDefault(path);
        }

        var content = new byte[found.Length];
        return _file!.TryRead(found.Place.Offset, found.Place.Crc, content, waits: true) ? content : null;
    }

    public void Dispose() => _file?.Dispose();
}
