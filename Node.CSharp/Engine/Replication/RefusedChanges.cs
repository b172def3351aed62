using Kv.Core.Apply;
using Kv.Core.Raft;

namespace Kv.Node.Engine.Replication;

/// <summary>Finds membership changes that etcd members will refuse.</summary>
internal static class RefusedChanges
{
    /// <summary>Marks membership changes that etcd members will refuse when they apply them, so that they have no
    /// effect here either. Such changes still occupy a log entry. The decision depends on all earlier log entries,
    /// whether applied or not.</summary>
    /// <param name="raft">The Raft state, which holds the log.</param>
    /// <param name="learnersMax">Maximum number of learners.</param>
    public static Message Mark(StoreState state, RaftState raft, Message message, int learnersMax)
    {
        switch (message.Body)
        {
            case MessageBody.Propose { Kind: EntryKind.Configuration } passed:
                // The core accepts the change only if every earlier change has been applied.
                return With(message, MessageBody.NewPropose(
                    passed.Kind, [.. passed.Payloads.Where(IsReadable).Select(payload => Mark(state, [], payload, learnersMax))], []));
            case MessageBody.Append append when Array.FindIndex(append.Entries, entry => entry.Kind == EntryKind.Configuration) is >= 0 and var first:
                if (state.AppliedIndex + 1 < raft.FirstIndex)
                {
                    // The store is still restoring a snapshot and does not know the members yet. The leader will
                    // resend the change.
                    return With(message, MessageBody.NewAppend(append.PreviousIndex, append.PreviousTerm, append.Entries[..first], append.Commit));
                }

                var pending = raft.ChangesAfter(state.AppliedIndex).Where(entry => entry.Index <= append.PreviousIndex).ToList();
                var entries = Array.ConvertAll(append.Entries, entry =>
                {
                    if (entry.Kind != EntryKind.Configuration || entry.Index <= state.AppliedIndex)
                    {
                        return entry;
                    }

                    var marked = new Entry(entry.Index, entry.Term, entry.Kind, Mark(state, [.. pending], entry.Data, learnersMax));
                    pending.Add(marked);
                    return marked;
                });
                return With(message, MessageBody.NewAppend(append.PreviousIndex, append.PreviousTerm, entries, append.Commit));
            default:
                return message;
        }
    }

    private static ReadOnlyMemory<byte> Mark(StoreState state, Entry[] pending, ReadOnlyMemory<byte> payload, int learnersMax) =>
        EtcdEntry.TryExportPayload(EntryKind.Configuration, payload, out var data)
            ? EtcdEntry.ImportPayload(isChange: true, data, EtcdEntry.IsRefused(state, pending, data, learnersMax))
            : payload;

    /// <summary>A change that members cannot decode must stay out of the log, where it would stop them.</summary>
    private static bool IsReadable(ReadOnlyMemory<byte> payload) =>
        ConfigurationCodec.TryDecode(payload, out var change) && CommandCodec.TryDecode(change.Context, out _, out _, out _);

    private static Message With(Message message, MessageBody body) => new(message.From, message.To, message.Term, body);
}
