// Runs the applier step by step, and checks what it publishes in which order.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class ApplierTests
{
    private readonly ManualClock _clock = new();
    private readonly Mailbox _mailbox = new();
    private readonly List<StoreState> _published = [];
    private readonly ProposalTable _proposals;
    private readonly Applier _applier;
    private ulong _index;

    public ApplierTests()
    {
        var timeout = TimeSpan.FromSeconds(5);
        _proposals = new ProposalTable(HostServices.OfProcess, timeout);
        _applier = new Applier(
            TestNode.Context(clock: _clock),
            StoreState.Create(1, [new Member(7, "a", ["http://127.0.0.1:1"], [], false)]),
            _mailbox,
            _proposals,
            new ReadGate(_mailbox, HostServices.OfProcess, timeout, timeout));
        _applier.Published += batch => _published.Add(batch.After);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_batch_waits_for_a_slow_repair_without_blocking_the_thread(bool isFound)
    {
        var (repair, requests) = (new TaskCompletionSource<byte[]?>(), 0);
        var source = new StubValueSource { Repair = _ => ++requests == 1 ? repair.Task : throw new InvalidOperationException("a second read") };
        var state = new StubValueFile { IsDamaged = true }.MoveFrom(StoreMachine.Apply(_applier.State, [Put("a")], []));
        var reads = new ReadGate(
            _mailbox, HostServices.OfProcess, Eventually.TimeLimit, Eventually.TimeLimit);
        var applier = new Applier(TestNode.Context(), state, _mailbox, _proposals, reads) { Values = source.Reader };
        var guard = new Compare(CompareResult.Equal, CompareTarget.Value, "a"u8.ToArray(), "b"u8.ToArray(), 0, new byte[8]);
        applier.Enqueue([Put("b"), Entry(Command.NewTxn(new TxnRequest([guard], [Operation.NewDelete(new(guard.Key, default))], [])))]);
        applier.RunOnce();
        applier.Enqueue([Put("c")]);
        applier.RunOnce();
        Assert.Equal((2UL, 2), (applier.State.AppliedIndex, applier.WaitingEntries));

        repair.SetResult(isFound ? new byte[8] : null);
        var error = Record.Exception(() => RunUntil(() =>
        {
            applier.RunOnce();
            return applier.WaitingEntries == 0;
        }));

        Assert.Equal(isFound ? (5, null) : (3, typeof(DamagedValueException)), (applier.State.Revision, error?.GetType()));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("b", false)]
    public void The_deletion_of_one_key_is_applied_by_the_thread_that_brings_it(
        string rangeEnd, bool isInline)
    {
        _applier.Signal.Open(_applier.RunOnce, fault => throw fault);

        var end = System.Text.Encoding.UTF8.GetBytes(rangeEnd);
        _applier.Enqueue([Entry(Command.NewDeleteRange(new("a"u8.ToArray(), end)))]);

        Assert.Equal(
            (isInline ? 1UL : 0UL, !isInline), (_applier.State.AppliedIndex, _applier.Signal.IsPending));
    }

    [Fact]
    public void Entries_of_several_effects_are_one_batch()
    {
        _applier.Enqueue([Put("a"), Put("b")]);
        _applier.Enqueue([Put("c")]);
        _applier.RunOnce();
        Assert.Equal(4, Assert.Single(_published).Revision);
        Assert.Equal(3UL, _applier.State.AppliedIndex);
        Assert.Equal(0, _applier.WaitingEntries);
    }

    [Fact]
    public void A_batch_ends_after_16_MiB_so_that_its_values_can_leave_the_memory()
    {
        _applier.Enqueue([.. Enumerable.Range(0, 40).Select(_ => Put("a", valueBytes: 1 << 20))]);
        _applier.RunOnce();
        Assert.Equal([16UL, 32UL, 40UL], _published.Select(s => s.AppliedIndex));
    }

    [Fact]
    public void Only_the_entries_that_a_start_has_found_form_batches_that_grow_with_the_state()
    {
        var large = StoreMachine.Apply(_applier.State, [.. Enumerable.Range(0, 20_000).Select(_ => Put("a", valueBytes: 1_000))], []);
        var reads = new ReadGate(_mailbox, HostServices.OfProcess, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5));
        var applier = new Applier(TestNode.Context(clock: _clock), large, _mailbox, _proposals, reads) { RecoveredIndex = _index + 5_000 };
        var batches = new List<int>();
        applier.Published += batch => batches.Add(batch.Entries.Length);

        applier.Enqueue([.. Enumerable.Range(0, 8_000).Select(_ => Put("a"))]);
        applier.RunOnce();

        Assert.Equal([5_000, 2_048, 952], batches);
    }

    [Fact]
    public void It_is_behind_only_with_more_than_a_moments_work()
    {
        _applier.Enqueue([.. Enumerable.Range(0, 50_000).Select(_ => Put("a"))]);
        Assert.False(_applier.IsBehind);
        _applier.Enqueue([Put("a")]);
        Assert.True(_applier.IsBehind);
        _applier.RunOnce();
        Assert.False(_applier.IsBehind);
    }

    [Fact]
    public void The_state_before_a_compaction_is_published_so_that_watchers_see_what_it_removes()
    {
        _applier.Enqueue([Put("a"), Put("a"), Entry(Command.NewCompact(3)), Put("a")]);
        _applier.RunOnce();
        Assert.Equal([(3L, -1L), (4L, 3L)], _published.Select(s => (s.Revision, s.CompactRevision)));
    }

    [Fact]
    public void Compacted_rows_are_removed_in_later_turns_without_a_new_revision()
    {
        CompactAll(puts: 5_000);
        var before = _applier.State;

        RunUntil(() => _applier.WhenSweptAsync().IsCompleted);

        Assert.Equal(before.Revision, _applier.State.Revision);
        Assert.Equal(before.StateHash(), _applier.State.StateHash());
        Assert.InRange(_applier.State.SizeBytes, 1, before.SizeBytes / 100);
    }

    [Fact]
    public void A_compaction_pauses_between_its_slices_whatever_else_there_is_to_do()
    {
        CompactAll(puts: 5_000);
        var first = _applier.State.RowCount;

        _applier.Enqueue([Put("a")]);
        _applier.RunOnce();
        _applier.RunOnce();
        Assert.Equal(first + 1, _applier.State.RowCount);

        RunUntil(() => _applier.State.RowCount <= first);
        Assert.Equal(first + 1 - new NodeOptions().CompactionBatchLimit, _applier.State.RowCount);
    }

    [Fact]
    public void A_received_state_replaces_the_present_one_in_its_turn()
    {
        _applier.Enqueue([Put("a")]);
        var other = StoreState.Create(2, []);
        _applier.Enqueue(other);
        _applier.RunOnce();
        Assert.Equal([2L, 1L], _published.Select(s => s.Revision));
        Assert.Same(other, _published[^1]);
    }

    [Fact]
    public async Task Nobody_waits_for_what_a_received_state_may_hold_already()
    {
        var waiting = _proposals.Open(default, out _).Task;

        _applier.Enqueue(StoreState.Create(2, []));
        _applier.RunOnce();

        Assert.Equal(EtcdErrors.Timeout.Message, (await Assert.ThrowsAsync<EtcdException>(async () => await waiting)).Message);
    }

    [Fact]
    public void While_the_heap_fills_up_it_runs_once_for_each_advice_and_is_woken_for_the_rest()
    {
        var slow = new HeapAdvice(Defragment: false, SlowDown: true);
        _applier.Heap.Follow(slow, _applier.Signal);
        Assert.Equal([1UL, 1UL, 1UL], new[] { PutAndRun(), PutAndRun(), PutAndRun() });

        using var signal = new WorkSignal();
        _applier.Heap.Follow(slow, signal);
        Assert.True(signal.IsPending);
        Assert.Equal([4UL, 4UL], new[] { PutAndRun(), PutAndRun() });

        using var last = new WorkSignal();
        _applier.Heap.Follow(default, last);
        Assert.True(last.IsPending);
        Assert.Equal([6UL, 7UL], new[] { PutAndRun(), PutAndRun() });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_state_is_copied_only_on_advice(bool defragments)
    {
        _applier.Heap.Follow(new HeapAdvice(defragments, SlowDown: false), _applier.Signal);
        _applier.Enqueue([.. Enumerable.Range(0, 100).Select(i => Put($"k{i}"))]);
        _applier.RunOnce();

        Assert.Equal(defragments, !ReferenceEquals(_published[^1], _applier.State));
        Assert.Equal(_published[^1].StateHash(), _applier.State.StateHash());
    }

    private ulong PutAndRun()
    {
        _applier.Enqueue([Put("a")]);
        _applier.RunOnce();
        return _applier.State.AppliedIndex;
    }

    private void CompactAll(int puts)
    {
        for (var i = 0; i < puts; i++)
        {
            _applier.Enqueue([Put("a")]);
        }

        _applier.Enqueue([Entry(Command.NewCompact(puts + 1))]);
        _applier.RunOnce();
    }

    // Callers that wait for the clock continue in the background.
    private void RunUntil(Func<bool> isSo) =>
        Assert.True(SpinWait.SpinUntil(
            () =>
            {
                _clock.Advance(new NodeOptions().CompactionSleepInterval);
                _applier.RunOnce();
                return isSo();
            },
            TimeSpan.FromMinutes(2)));

    private Entry Put(string key, int valueBytes = 8) =>
        Entry(Command.NewPut(new PutRequest(System.Text.Encoding.UTF8.GetBytes(key), new byte[valueBytes], 0)));

    private Entry Entry(Command command) =>
        new(++_index, 1, EntryKind.Normal, CommandCodec.Encode(0, command));
}
