// Tests snapshots from a stream: complete, in parts, damaged, and truncated.
using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Engine;
using Kv.Node.Tests.Leases;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Storage.Snapshots;

public sealed class SnapshotTransferTests
{
    private readonly FaultDisk _disk = new();
    private readonly SnapshotStore _store;

    public SnapshotTransferTests()
    {
        _store = Store(_disk);
        _store.Save(State(0));
    }

    [Fact]
    public async Task SentStateArrivesAndLeavesTheRestOfTheStream()
    {
        var state = State(500, 1000);
        var bytes = await BytesAsync(state);
        using var stream = new TrickleStream([.. bytes, 1, 2, 3]);

        var (received, info) = await _store.ReceiveAsync(stream, known: null, state.Mark, CancellationToken.None);

        Assert.Equal(500UL, received.AppliedIndex);
        Assert.Equal(ValueReader.Hash(state), ValueReader.Hash(received));
        Assert.Equal(1, stream.ReadByte());
        Assert.Equal(_disk.Content(info.Path).Length, info.SizeBytes);
        Assert.Equal(PathOf(500), DiskPath.Of(info.Path));
        Assert.Contains(PathOf(500), _disk.Crash(CrashKind.NothingUnsynced, new Random(1)).Paths());
    }

    [Fact]
    public async Task A_file_and_a_stream_have_packed_blocks()
    {
        var state = State(1_000, 500, isRandom: false);
        var info = _store.Save(state);
        var sent = await BytesAsync(state);

        Assert.InRange(sent.Length, 1, 50_000);
        Assert.InRange(info.SizeBytes, 1, 50_000);
        var loaded = Store(_disk).LoadNewest(RecoverLog(_disk, Puts(1_000, 500, isRandom: false)));
        Assert.Equal((info with { SyncTime = default }, ValueReader.Hash(state)), (loaded.Info, ValueReader.Hash(loaded.State)));
        using var stream = new MemoryStream(sent);
        var (received, _) = await _store.ReceiveAsync(stream, known: null, state.Mark, CancellationToken.None);
        Assert.Equal(ValueReader.Hash(state), ValueReader.Hash(received));
    }

    [Fact]
    public async Task SnapshotOfAnotherIndexIsRefusedAndLeavesNothing()
    {
        using var stream = new MemoryStream(await BytesAsync(State(10)));
        var refused = await Assert.ThrowsAsync<InvalidDataException>(
            () => _store.ReceiveAsync(stream, known: null, State(11).Mark, CancellationToken.None));
        Assert.Equal("it is at index 10 of term 1, not at 11 of 1", refused.Message);
        Assert.Equal([PathOf(0, 0)], _disk.Paths());
    }

    [Fact]
    public async Task PruneLeavesASnapshotBeingReceivedAlone()
    {
        using var stream = new TrickleStream(await BytesAsync(State(10))) { OnRead = _ => _store.Prune(1) };
        await _store.ReceiveAsync(stream, known: null, expected: null, CancellationToken.None);
        Assert.Contains(PathOf(10), _disk.Paths());
    }

    [Fact]
    public async Task WhatIsReceivedIsHeldUntilRaftHasLookedAtItWhateverComesMeanwhile()
    {
        var (node, mailbox) = (TestNode.Context(), new Mailbox());
        var applier = new Applier(node, State(0), mailbox, proposals: null!, reads: null!);
        var exchange = new SnapshotExchange(node, _store, network: null!, mailbox, applier, log: null!,
            new DataKeyGate(node, new(_disk, node.Options)), isStalled: () => false);
        var (first, second) = (State(10), State(20));
        foreach (var state in (StoreState[])[first, second])
        {
            using var stream = new MemoryStream(await BytesAsync(state));
            var install = new Message(2, 1, 1, MessageBody.NewInstallSnapshot(state.Mark));
            Assert.True(await exchange.ReceiveAsync(install, stream, CancellationToken.None));
        }

        Assert.Equal(ValueReader.Hash(first), ValueReader.Hash(exchange.Received(first.Mark)));
        exchange.Forget(first.Mark);
        Assert.Throws<InvariantException>(() => exchange.Received(first.Mark));
        Assert.Equal(ValueReader.Hash(second), ValueReader.Hash(exchange.Received(second.Mark)));
    }

    [Fact]
    public async Task TheNextTransferOmitsTheValuesOfOneThatBrokeOff()
    {
        var store = new SnapshotStore(_disk, SnapDirectory, ClusterId, new ValueDirectory(_disk, "/values"));
        // The second state has other values for the first keys.
        var entries = Puts(1_000, valueBytes: 2_000);
        var first = StoreMachine.Apply(State(0), entries, []);
        var second = StoreMachine.Apply(
            first, [.. Puts(10, valueBytes: 3_000).Select(entry => new Entry(entry.Index + 1_000, 1, entry.Kind, entry.Data))], []);
        async Task BreakOffAsync(StoreState state, double share)
        {
            var bytes = await BytesAsync(state, new KnownValues(1, store.Received));
            using var part = new MemoryStream(bytes, 0, (int)(bytes.Length * share));
            await Assert.ThrowsAsync<EndOfStreamException>(() => store.ReceiveAsync(part, known: null, state.Mark, CancellationToken.None));
        }

        await BreakOffAsync(first, share: 0.5);
        await BreakOffAsync(second, share: 0.001);
        await BreakOffAsync(first, share: 0.5);
        using var rest = new MemoryStream(await BytesAsync(second, new KnownValues(1, store.Received)));
        var (received, _) = await store.ReceiveAsync(rest, known: null, second.Mark, CancellationToken.None);

        Assert.Equal(ValueReader.Hash(second), ValueReader.Hash(received));
        Assert.InRange(rest.Length, 500_000, 700_000);
        Assert.Null(store.Received);
    }

    [Fact]
    public async Task ValuesOfATransferThatIsNotRepeatedAreGivenUp()
    {
        var (clock, state) = (new ManualClock(), State(100, valueBytes: 2_000));
        var (node, mailbox) = (TestNode.Context(clock: clock), new Mailbox());
        var store = new SnapshotStore(_disk, SnapDirectory, ClusterId, new ValueDirectory(_disk, "/values"));
        var applier = new Applier(node, State(0), mailbox, proposals: null!, reads: null!);
        var exchange = new SnapshotExchange(node, store, network: null!, mailbox, applier, log: null!,
            new DataKeyGate(node, new(_disk, node.Options)), isStalled: () => false);
        using var part = new MemoryStream(await BytesAsync(state), 0, 150_000);
        Assert.False(await exchange.ReceiveAsync(new Message(2, 1, 1, MessageBody.NewInstallSnapshot(state.Mark)), part, CancellationToken.None));

        clock.Advance(TimeSpan.FromMinutes(9));
        exchange.Expire();
        Assert.NotNull(store.Received);
        clock.Advance(TimeSpan.FromMinutes(1));
        exchange.Expire();
        Assert.Null(store.Received);
    }

    [Fact]
    public async Task DamageOnTheWayIsRefusedAndLeavesNothing()
    {
        var bytes = await BytesAsync(State(20));
        for (var at = 0; at < bytes.Length; at += 3)
        {
            var damaged = bytes.ToArray();
            damaged[at] ^= 0x10;
            using var stream = new MemoryStream(damaged);
            var failure = await Record.ExceptionAsync(() => _store.ReceiveAsync(stream, known: null, expected: null, CancellationToken.None));
            Assert.True(failure is InvalidDataException or EndOfStreamException, $"byte {at}: {failure}");
        }

        Assert.Equal([PathOf(0, 0)], _disk.Paths());
    }

    [Fact]
    public async Task StreamThatEndsEarlyIsRefusedAndLeavesNothing()
    {
        var bytes = await BytesAsync(State(20));
        for (var length = 0; length < bytes.Length; length += 11)
        {
            using var stream = new MemoryStream(bytes[..length]);
            await Assert.ThrowsAsync<EndOfStreamException>(() => _store.ReceiveAsync(stream, known: null, expected: null, CancellationToken.None));
        }

        Assert.Equal([PathOf(0, 0)], _disk.Paths());
    }

    [Fact]
    public async Task CancelledTransferLeavesNothing()
    {
        using var stop = new CancellationTokenSource();
        void StopInTheMiddle(long at)
        {
            if (at > 100_000)
            {
                stop.Cancel();
            }
        }

        using var stream = new TrickleStream(await BytesAsync(State(500, 1000))) { OnRead = StopInTheMiddle };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _store.ReceiveAsync(stream, known: null, expected: null, stop.Token));
        Assert.Equal([PathOf(0, 0)], _disk.Paths());
    }

    [Fact]
    public async Task StateOfAnotherClusterIsRefused()
    {
        using var stream = new MemoryStream(await BytesAsync(State(10, clusterId: 5)));
        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => _store.ReceiveAsync(stream, known: null, expected: null, CancellationToken.None));
        Assert.Equal("it belongs to cluster 5, not to c1", refused.Message);
    }

    private static async Task<byte[]> BytesAsync(StoreState state, KnownValues? known = null)
    {
        using var stream = new MemoryStream();
        await SnapshotEncoder.WriteAsync(state, known, ValueReader.Local, stream, CancellationToken.None);
        return stream.ToArray();
    }

    /// <summary>Returns a few bytes at a time, like a slow network.</summary>
    private sealed class TrickleStream(byte[] bytes) : MemoryStream(bytes)
    {
        public Action<long> OnRead { get; init; } = _ => { };

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            OnRead(Position);
            var count = Math.Min(buffer.Length, 1 + (int)(Position % 1400));
            return base.ReadAsync(buffer[..count], cancellationToken);
        }
    }
}
