using System.Security.Cryptography;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Platform;

/// <summary>The engine's access to its process. The simulator replaces all of it, so that a run depends only on its
/// seed.</summary>
/// <param name="Clock">The engine's only source of time.</param>
/// <param name="Random">For values that must be unique but not secret.</param>
internal sealed record HostServices(TimeProvider Clock, IThreads Threads, Random Random)
{
    /// <inheritdoc cref="HeapGuard.Check"/>
    public Func<HeapAdvice> CheckHeap { get; init; } = HeapGuard.Check;

    /// <summary>The random id that this process sends with each request to a peer; null if its network sends
    /// none.</summary>
    public ulong? ProcessId { get; init; }

    /// <summary>Creates the bytes of keys and nonces, which nobody may be able to predict.</summary>
    public Action<Span<byte>> FillSecretly { get; init; } = RandomNumberGenerator.Fill;

    public static HostServices OfProcess { get; } = new(TimeProvider.System, ProcessThreads.Instance, Random.Shared);
}
