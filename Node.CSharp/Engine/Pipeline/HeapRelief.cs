using Kv.Core.Apply;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Engine.Pipeline;

/// <summary>The applier's part in keeping the heap below its limit (<see cref="HeapGuard"/>).</summary>
internal sealed class HeapRelief
{
    private readonly Defragmenter _defragmenter = new();
    private volatile bool _defragments;
    private volatile bool _slowsDown;

    /// <summary>True if the applier has run since the last advice, while it had to slow down.</summary>
    private bool _hasRun;

    /// <summary>Takes the next advice. If that is to slow down, the applier runs only once until the next call.</summary>
    /// <param name="applier">Set if the applier may have left work undone.</param>
    public void Follow(HeapAdvice advice, WorkSignal applier)
    {
        (_defragments, _slowsDown) = advice;
        if (Interlocked.Exchange(ref _hasRun, false))
        {
            applier.Set();
        }
    }

    /// <summary>Returns false if the applier has to leave its work for later.</summary>
    public bool TryRun() => !_slowsDown || !Interlocked.Exchange(ref _hasRun, true);

    /// <summary>Returns an equal state, of which a part has been copied if the heap needs it. Called by the applier.</summary>
    public StoreState Defragment(StoreState state)
    {
        if (_defragments)
        {
            return _defragmenter.Step(state);
        }

        _defragmenter.Skip(state);
        return state;
    }
}
