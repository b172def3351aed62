using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Pipeline;

/// <summary>The queues and workers around Raft: its inputs, the waiting callers, the log writer and the applier.</summary>
internal sealed class PipelineSubsystem
{
    private readonly NodeContext _node;
    private readonly IDisk _disk;

    /// <param name="isUnproven">See <see cref="PromotionGuard"/>.</param>
    public PipelineSubsystem(NodeContext node, NodeStorage storage, IPeerNetwork network, IValueSource values, Func<bool> isUnproven)
    {
        (_node, _disk) = (node, storage.Disk);
        Proposals = new ProposalTable(node.Host, node.RequestTimeout);
        Reads = new ReadGate(Mailbox, node.Host, node.RequestTimeout, slowAfter: node.Options.ElectionTimeout / 2);
        Applier = new Applier(node, storage.State, Mailbox, Proposals, Reads)
        {
            RecoveredIndex = storage.Entries is [.., var last] ? last.Index : storage.State.AppliedIndex,
            Values = new ValueReader(node.Host.Threads, values, took => node.Metrics.ValueReadDuration.Observe(took.TotalSeconds)),
        };
        Guard = new PromotionGuard(network.Send) { IsActive = isUnproven };
        Log = new LogWriter(storage.Log, Mailbox, Guard.Send, node.Metrics);

        node.Timers.Ticks.Every(node.Options.HeartbeatInterval, Mailbox.Tick);
        node.Timers.Housekeeping.Every(EngineTimers.ShortInterval, () => Applier.Heap.Follow(node.Host.CheckHeap(), Applier.Signal));
    }

    public Mailbox Mailbox { get; } = new();

    public ProposalTable Proposals { get; }

    public ReadGate Reads { get; }

    public Applier Applier { get; }

    public PromotionGuard Guard { get; }

    public LogWriter Log { get; }

    /// <summary>Opens the log's files for reading.</summary>
    public AppliedLog OpenLog() => new(_disk, DataDirectory.Log(_node.Options), Log.Written);
}
