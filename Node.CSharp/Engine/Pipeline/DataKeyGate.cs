using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Keeps entries and snapshots from Raft until their data keys are on this member's disk. So every
/// member that has a secret can also decrypt it, and a secret is as durable as any other write.</summary>
internal sealed class DataKeyGate(NodeContext node, DataKeyRing ring)
{
    private readonly Func<ulong, bool> _hasKey = id => ring.Keys.ContainsKey(id);

    /// <summary>False if the message must be dropped. The leader repeats its entries.</summary>
    public bool Admits(Message message) => DataKeyRules.Admits(message, _hasKey);

    /// <summary>Waits until the other members have sent the keys for a snapshot.</summary>
    /// <exception cref="InvalidDataException">A key has not arrived in time.</exception>
    public async Task RequireAsync(StoreState snapshot, CancellationToken token)
    {
        var started = node.Clock.GetTimestamp();
        while (ring.MissingFor(snapshot) is [var missing, ..])
        {
            if (node.Clock.GetElapsedTime(started) >= node.RequestTimeout)
            {
                var name = DataKeyText.NameOf(missing);
                throw new InvalidDataException($"no member has sent the data key {name} of its secrets");
            }

            await node.PauseAsync(token);
        }
    }
}
