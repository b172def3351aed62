using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Values;

/// <summary>What a <see cref="ValueReader"/> needs from a running member.</summary>
internal interface IValueSource
{
    /// <summary>The latest state.</summary>
    StoreState State { get; }

    /// <summary>Returns a damaged value from another member; null if none has it. Must not wait for the applier, which may be the
    /// caller.</summary>
    Task<byte[]?> RepairAsync(Row row, CancellationToken token);

    /// <summary>Keeps the current files until the result is disposed.</summary>
    IDisposable? Pin();
}
