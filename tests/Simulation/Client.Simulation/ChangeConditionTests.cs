using Kv.Client.Core.Changes;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Xunit;

namespace Kv.ClientSimulation;

/// <summary>Checks the conditions of a folder's change for every small folder and every write that another
/// client can make in between.</summary>
public sealed class ChangeConditionTests
{
    private const int Keys = 5;
    private const long Planned = 10;

    private enum State
    {
        Absent,
        Permanent,
        Expiring,

        /// <summary>Permanent, but not compared, like the record of a task.</summary>
        Ignored,
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_conditions_fail_for_each_change_of_a_compared_key_but_not_for_a_heartbeat(bool isForKv)
    {
        for (var number = 0; number < 1 << (2 * Keys); number++)
        {
            State[] states = [.. Enumerable.Range(0, Keys).Select(at => (State)((number >> (2 * at)) & 3))];
            var rows = Rows(states, changed: -1);
            var compared = new ComparedKeys([KeyRanges.OfPrefix([1])], [], rows, Planned, IsCompared);
            var (txn, counts) = new KeyChange([]) { Compared = compared }.ToRequest(isForKv);
            Assert.True(isForKv || counts.Length == 0);
            Assert.True(Conditions.Hold(txn, counts, rows), $"unchanged: {string.Join(' ', states)}");
            for (var at = 0; at < Keys; at++)
            {
                foreach (var next in new[] { State.Absent, State.Permanent, State.Expiring })
                {
                    State[] after = [.. states[..at], next, .. states[(at + 1)..]];
                    var holds = Conditions.Hold(txn, counts, Rows(after, at));
                    var text = $"{string.Join(' ', states)} to {string.Join(' ', after)}, written: {at}";
                    if (states[at] == State.Ignored || (states[at], next) is (State.Expiring, State.Expiring))
                    {
                        Assert.True(holds, text);
                    }
                    else if (states[at] == State.Permanent || next == State.Permanent)
                    {
                        Assert.False(holds, text);
                    }
                }
            }

            bool IsCompared(KeyValue row) => row.Lease == 0 && states[row.Key[1]] != State.Ignored;
        }
    }

    private static List<KeyValue> Rows(State[] states, int changed) =>
    [
        .. Enumerable.Range(0, Keys).Where(at => states[at] != State.Absent).Select(at => new KeyValue
        {
            Key = [1, (byte)at],
            Lease = states[at] == State.Expiring ? 7 : 0,
            ModRevision = at == changed ? Planned + 1 : Planned,
        }),
    ];
}
