using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Doubles;

/// <summary>A member whose repairs a test controls.</summary>
internal sealed class StubValueSource : IValueSource
{
    private int _pins;

    public StoreState State { get; set; } = StoreState.Create(1, []);

    public Func<Row, Task<byte[]?>> Repair { get; set; } = _ => Task.FromResult<byte[]?>(null);

    public int Pins => Volatile.Read(ref _pins);

    public ValueReader Reader => new(threads: null, this, onRead: null);

    public Task<byte[]?> RepairAsync(Row row, CancellationToken token) => Repair(row);

    public IDisposable Pin()
    {
        Interlocked.Increment(ref _pins);
        return new Pinned(this);
    }

    private sealed class Pinned(StubValueSource source) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref source._pins);
    }
}
