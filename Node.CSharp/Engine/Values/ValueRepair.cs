using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Gets the values that are damaged on this member from the others, and gives them those that they have lost.</summary>
internal sealed class ValueRepair(NodeContext node, ValueDirectory files, IPeerRequests peers, Func<StoreState> latest) : IValueSource
{
    /// <summary>The member that returned the last value, which gets the next request first.</summary>
    private ulong _source;

    public StoreState State => latest();

    public IDisposable Pin() => files.Pin();

    public Task<byte[]?> RepairAsync(Row row, CancellationToken token)
    {
        files.OnDamaged(row);
        return FindAsync(ValueReader.Lost(row).Value, token);
    }

    /// <summary>Returns a damaged value from another member; null if none has it. A member that is down may take seconds to time
    /// out, so the next one gets the request after a heartbeat interval.</summary>
    public async Task<byte[]?> FindAsync(DamagedValue damaged, CancellationToken token)
    {
        Member[] others = [.. State.Members.Where(member => member.Id != node.MemberId).OrderBy(member => member.Id != _source)];
        var (found, left) = (Promise.New<byte[]?>(), others.Length);
        foreach (var member in others.TakeWhile(_ => !found.Task.IsCompleted))
        {
            await AskAsync(member).WaitAsync(node.Options.HeartbeatInterval, node.Clock, token)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }

        return others.Length == 0 ? null : await found.Task;

        async Task AskAsync(Member member)
        {
            try
            {
                var reply = await peers.AskAsync(PeerAddress.Of(member), PeerCatalog.Value, new(damaged.Revision, damaged.SubRevision), token);
                if (reply.Value is { } value && damaged.Matches(value) && found.TrySetResult(value))
                {
                    _source = member.Id;
                    // A missing file is reported as a whole.
                    if (!Array.Exists(files.Files, file => file.IsIncomplete && file.Path == damaged.File))
                    {
                        node.Logger.ValueRestored(damaged.Revision, damaged.File, damaged.Offset, member.Name);
                    }
                }
            }
            finally
            {
                if (Interlocked.Decrement(ref left) == 0)
                {
                    found.TrySetResult(null);
                }
            }
        }
    }

    /// <summary>Reads the value of a row for another member. Returns null if this member does not have it, or only a damaged copy.</summary>
    public byte[]? Read(long revision, long subRevision) =>
        State.FindRow(revision, subRevision) is not { } row ? null : row.TryGetValue(out var value) ? value.ToArray() : files.TryLoad(row);
}
