// A follower waits one more election timeout for a leader whose messages were late recently. Such a leader is
// more likely overloaded than dead, and an election would only add to the delay.
namespace Kv.Core.Raft

open Kv.Core

[<RequireQualifiedAccess>]
module internal SlowLeader =
    /// For how many election timeouts a late message counts.
    let private memoryTimeouts = 60

    let isTracked (waits: Waits) =
        waits.SilentTicks > 0 || waits.SlowTicksLeft > 0

    /// The leader has changed, or its connection has closed.
    let forget (waits: Waits) = {
        waits with
            SilentTicks = 0
            SlowTicksLeft = 0
    }

    let heard (options: RaftOptions) (waits: Waits) = {
        waits with
            SilentTicks = 0
            SlowTicksLeft =
                if options.LateTicks > 0 && waits.SilentTicks >= options.LateTicks then
                    memoryTimeouts * options.ElectionTicks
                else
                    waits.SlowTicksLeft
    }

    let tick (state: NodeState) (waits: Waits) =
        let options = state.Options

        if options.LateTicks > 0 && state.Role = Role.Follower && state.Leader <> 0UL<node> then
            {
                waits with
                    SilentTicks =
                        min (waits.SilentTicks + 1) (options.LateTicks + options.ElectionTicks)
                    SlowTicksLeft = max (waits.SlowTicksLeft - 1) 0
            }
        else
            waits

    /// True if the last tick does not count towards the election timeout.
    let isExcused (options: RaftOptions) (waits: Waits) =
        waits.SlowTicksLeft > 0
        && waits.SilentTicks >= options.LateTicks
        && waits.SilentTicks < options.LateTicks + options.ElectionTicks
