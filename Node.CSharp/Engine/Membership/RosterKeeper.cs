using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Membership;

/// <summary>Keeps members with different histories apart: stores this member's <see cref="Roster"/>, exchanges it with the
/// peers, and acts on the core's verdicts. Thread-safe.</summary>
internal sealed class RosterKeeper(
    NodeContext node, RosterFile file, Roster stored, ReplicatedStore store, RaftLoop raft, LogWriter log, IPeerRequests peers)
{
    /// <summary>Interval at which failed writes and exchanges are repeated.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Senders need not be known members, so their number needs a limit.</summary>
    private const int StrangersMax = 64;

    private readonly Lock _lock = new();

    /// <summary>The peers that have received the current roster.</summary>
    private readonly HashSet<ulong> _informed = [];

    private readonly HashSet<ulong> _exchanging = [];
    private volatile Roster _current = stored;
    private volatile ulong[] _strangers = [];
    private Roster _saved = stored;
    private Task _saving = Task.CompletedTask;
    private bool _hasWarned;

    /// <summary>The id of this directory while it is not durable.</summary>
    private ulong? _newId;

    public Roster Current => _current;

    /// <summary>True if the peer's latest roster belongs to another history.</summary>
    public bool IsStranger(ulong peerId) => Array.IndexOf(_strangers, peerId) >= 0;

    /// <summary>Gives the data directory an id, unless it has one. Called once this member is published, because until then
    /// it may start over with an empty directory.</summary>
    public void Enroll()
    {
        lock (_lock)
        {
            if (!_current.Contains(node.MemberId))
            {
                // Peers recognize the earlier requests of this process by its id (Roster.IsChosenBy).
                _newId ??= node.Host.ProcessId ?? (ulong)node.Host.Random.NextInt64();
            }
        }

        Check();
    }

    /// <summary>Compares a peer's roster with this member's. Stops the node if it can never serve again.</summary>
    public RosterVerdict Compare(ulong peerId, Roster theirs)
    {
        lock (_lock)
        {
            var verdict = _current.Judge(node.MemberId, peerId, theirs);
            switch (verdict)
            {
                case RosterVerdict.Compatible:
                    Accept(peerId, theirs);
                    break;
                case RosterVerdict.OtherHistory:
                    Reject(peerId, theirs);
                    break;
                case RosterVerdict.OwnDataLost:
                    node.OnFault(DataLost(node.Options, node.MemberId));
                    break;
            }

            return verdict;
        }
    }

    /// <summary>Saves and sends the roster in the background, where that is still necessary.</summary>
    public void Check()
    {
        lock (_lock)
        {
            if (node.Stopping.IsCancellationRequested)
            {
                return;
            }

            if (_saving.IsCompleted && Unsaved() is not null)
            {
                _saving = node.RunInBackground(Save);
            }

            foreach (var member in store.State.Members)
            {
                if (member.Id != node.MemberId && !_informed.Contains(member.Id) && _exchanging.Add(member.Id))
                {
                    _ = node.RunInBackground(() => ExchangeAsync(PeerAddress.Of(member)));
                }
            }
        }
    }

    /// <summary>Completes when the file is no longer being written.</summary>
    public Task FinishAsync()
    {
        lock (_lock)
        {
            return _saving;
        }
    }

    private void Accept(ulong peerId, Roster theirs)
    {
        _strangers = Array.FindAll(_strangers, id => id != peerId);
        // A member with an empty log belongs to no history yet.
        if (log.Begun.IsCompleted && theirs.Text != _current.Text)
        {
            Update(_current.Merge(node.MemberId, theirs, store.State.RemovedMembers));
        }
    }

    private void Reject(ulong peerId, Roster theirs)
    {
        var replaced = string.Join(", ", _current.Conflicts(theirs).Select(id => id.ToString("x")));
        if (!IsStranger(peerId))
        {
            _strangers = [.. _strangers.TakeLast(StrangersMax - 1), peerId];
            node.Logger.OtherHistory(peerId.ToString("x"), replaced);
        }

        if (Roster.IsOutvoted(raft.State.Status.Configuration, _strangers))
        {
            node.OnFault(new DataDirectoryException(
                $"most members of cluster {node.ClusterId:x} have a different history than this one, because the data of {replaced} was "
                + $"lost or restored. {node.Options.DataDir} is intact and may hold the only copy of acknowledged writes. To keep this data, "
                + "stop the other members, start this one once with --force-new-cluster, and add them again. To keep theirs, remove this "
                + "member from their cluster and add it again with an empty data directory"));
        }
    }

    private void Update(Roster next)
    {
        if (next.Text != _current.Text)
        {
            _current = next;
            _informed.Clear();
            Check();
        }
    }

    private Roster? Unsaved()
    {
        lock (_lock)
        {
            return _newId is { } id ? _current.With(node.MemberId, id) : _current.Text != _saved.Text ? _current : null;
        }
    }

    private void Save()
    {
        try
        {
            while (Unsaved() is { } next)
            {
                file.Write(next);
                lock (_lock)
                {
                    (_saved, _hasWarned) = (next, false);
                    if (_newId is { } id && next.Contains(node.MemberId))
                    {
                        _newId = null;
                        Update(_current.With(node.MemberId, id));
                    }
                }
            }
        }
        catch (DiskFailureException problem) when (problem.IsShortage)
        {
            if (!Interlocked.Exchange(ref _hasWarned, true))
            {
                node.Logger.RosterNotSaved(problem.Message);
            }
        }
    }

    private async Task ExchangeAsync(PeerAddress peer)
    {
        var sent = _current;
        var reply = await peers.AskAsync(peer, PeerCatalog.Roster, NoQuery.Value, node.Stopping);
        var theirs = reply.Value is { } text ? Roster.Parse(text) : null;
        lock (_lock)
        {
            _exchanging.Remove(peer.Id);
            if (theirs is null)
            {
                return;
            }

            Compare(peer.Id, theirs);
            if (sent != _current)
            {
                Check();
            }
            else if (log.Begun.IsCompleted)
            {
                _informed.Add(peer.Id);
            }
        }
    }

    /// <summary>The error for an empty data directory of a member that the cluster knows as started.</summary>
    public static OptionsException DataLost(NodeOptions options, ulong memberId) => new(
        $"member {memberId:x} has already been bootstrapped, and {options.DataDir} does not hold its data: use "
        + "its original --data-dir, or remove the member from the cluster and add it again");
}
