// Records the received messages instead of passing them to an engine.
using System.Collections.Concurrent;
using System.Threading.Channels;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;

namespace Kv.Node.Tests.Peers;

internal sealed class RecordingHandler : IPeerHandler
{
    private static readonly TimeSpan Deadline = Eventually.TimeLimit;

    private readonly Channel<Message> _messages = Channel.CreateUnbounded<Message>();

    private readonly Channel<ulong> _unreachable = Channel.CreateUnbounded<ulong>();

    /// <summary>Installs a snapshot; by default, reads and accepts it.</summary>
    public Func<Message, Stream, CancellationToken, Task<bool>> OnSnapshot { get; set; } = async (_, frames, token) =>
    {
        await frames.CopyToAsync(Stream.Null, token);
        return true;
    };

    public ConcurrentQueue<Message> Snapshots { get; } = new();

    /// <summary>Whether this member has no data.</summary>
    public bool IsBlank { get; set; }

    public int WaitingMessages => _messages.Reader.Count;

    public int UnreachableReports => _unreachable.Reader.Count;

    public StoreState State { get; } = StoreState.Create(1, []);

    public ulong Term { get; set; }

    public EtcdRules? RulesForEtcdState => State.Etcd;

    public Roster Roster => Roster.Empty;

    public RosterVerdict Compare(ulong peerId, Roster theirs) => RosterVerdict.Compatible;

    public bool ConfirmStarted() => !IsBlank;

    public void Received(Message message) => _messages.Writer.TryWrite(message);

    public Task<bool> ReceivedSnapshotAsync(Message message, Stream frames, CancellationToken token)
    {
        Snapshots.Enqueue(message);
        return OnSnapshot(message, frames, token);
    }

    public bool HasReceivedPart { get; private set; }

    public void ReceivedPart() => HasReceivedPart = true;

    public Action? OnUnreachable { get; set; }

    public void Unreachable(ulong peerId)
    {
        OnUnreachable?.Invoke();
        _unreachable.Writer.TryWrite(peerId);
    }

    /// <summary>The peers that reported the removal of this member.</summary>
    public ConcurrentQueue<ulong> RemovalReports { get; } = new();

    public void RemovalConfirmed(ulong peerId) => RemovalReports.Enqueue(peerId);

    /// <summary>Waits for the next message.</summary>
    public async Task<Message> NextMessageAsync()
    {
        using var limit = new CancellationTokenSource(Deadline);
        return await _messages.Reader.ReadAsync(limit.Token);
    }

    /// <summary>Waits for the next report of an unreachable peer.</summary>
    public async Task<ulong> NextUnreachableAsync()
    {
        using var limit = new CancellationTokenSource(Deadline);
        return await _unreachable.Reader.ReadAsync(limit.Token);
    }

    public void CloneDetected(string reason) => throw new InvalidOperationException(reason);
}
