using System.Threading.Channels;
using Kv.Core.V2;

namespace Kv.Node.V2;

/// <summary>A watch of one path. Its buffer is limited: as in etcd, a stream that falls too far behind is ended.</summary>
internal sealed class V2Watcher
{
    /// <summary>Maximum number of buffered events.</summary>
    public const int WaitingMax = 100;

    private readonly Channel<V2Event> _events;

    /// <param name="key">The key under which the hub stores the watcher.</param>
    /// <param name="since">The first index to report.</param>
    /// <param name="startIndex">The index of the tree when the watch started.</param>
    /// <param name="backlog">Earlier events to report. They do not count towards the limit.</param>
    public V2Watcher(
        string key, bool isRecursive, bool isStream, ulong since, ulong startIndex, IReadOnlyList<V2Event> backlog)
    {
        (Key, IsRecursive, IsStream, Since, StartIndex) = (key, isRecursive, isStream, since, startIndex);
        _events = Channel.CreateBounded<V2Event>(WaitingMax + backlog.Count);
        foreach (var change in backlog)
        {
            _events.Writer.TryWrite(change);
        }
    }

    public string Key { get; }

    public bool IsRecursive { get; }

    public bool IsStream { get; }

    public ulong Since { get; }

    public ulong StartIndex { get; }

    /// <returns>False if the buffer is full.</returns>
    public bool TryAdd(V2Event change) => _events.Writer.TryWrite(change);

    /// <summary>Ends the watch after the buffered events.</summary>
    public void End() => _events.Writer.TryComplete();

    /// <summary>Returns the next event; null at the end.</summary>
    public async ValueTask<V2Event?> NextAsync(CancellationToken token) =>
        await _events.Reader.WaitToReadAsync(token) && _events.Reader.TryRead(out var change) ? change : null;
}
