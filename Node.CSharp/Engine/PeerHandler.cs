using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Storage;

namespace Kv.Node.Engine;

/// <summary>Passes the messages of other members to the components of the engine.</summary>
internal sealed class PeerHandler(
    NodeContext node, ReplicatedStore store, Mailbox mailbox, MemberList members, EtcdSubsystem etcd,
    LogWriter log, PromotionGuard guard, RosterKeeper roster, FullMembers full,
    Leadership leadership, DataKeyGate dataKeys) : IPeerHandler
{
    public StoreState State => store.State;

    public ulong Term => leadership.Term;

    public EtcdRules? RulesForEtcdState => etcd.Rules;

    /// <summary>A member publishes its client URLs only after its log has begun
    /// (<see cref="NodeEngine.PublishAsync"/>), so a new member is never known as started.</summary>
    public bool ConfirmStarted()
    {
        var mayListen = log.Begun.IsCompleted;
        if (mayListen)
        {
            return true;
        }

        node.OnFault(RosterKeeper.DataLost(node.Options, node.MemberId));
        return false;
    }

    public Roster Roster => roster.Current;

    public RosterVerdict Compare(ulong peerId, Roster theirs) => roster.Compare(peerId, theirs);

    public void Received(Message message)
    {
        // The stream may have been opened before the rosters differed.
        if (roster.IsStranger(message.From))
        {
            return;
        }

        guard.Received(message);
        if (dataKeys.Admits(message) && full.Admit(message) is { } admitted)
        {
            mailbox.PostMessage(admitted);
        }
    }

    public void ReceivedPart() => node.Arrivals.Note();

    public void Unreachable(ulong peerId) => mailbox.Post(Input.NewPeerUnreachable(peerId));

    public void RemovalConfirmed(ulong peerId) => members.ConfirmRemoved();

    public void CloneDetected(string reason) => node.OnFault(new DataDirectoryException(
        $"{reason}, so {DataDirectory.Describe(node.Options)} is a copy of its data, as on a cloned machine. To add this machine, move the copy "
        + "away and give the node its own name and address. To move the member here, stop the original first"));
}
