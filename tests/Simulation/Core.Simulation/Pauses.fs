// Pauses a leader for so long that the other members can replace it. The responses to its last messages wait
// in the network, and reach it after the pause, when newer reads are waiting. Partitions do not have this
// effect, because they lose the responses.
namespace Kv.Core.Simulation

open Kv.Core
open Kv.Core.Raft

[<Sealed>]
type Pauses(world: World) =
    let options = world.Options
    let rng = world.Fork()
    let faultsEnd = int64 options.SafetyTicks * Time.unitsPerTick
    /// The member that no longer receives messages, and stops completely at the next tick.
    let mutable stopping: Member option = None
    let mutable until = 0L

    let stopReceiving (leader: Member) =
        world.Trace.Event(world.Queue.Now, leader.Id, TraceKind.Fault, 4UL, uint64 until, 0UL)
        stopping <- Some leader

        for peer in world.Members do
            world.Network.Clog(peer.Id, leader.Id, until)

    let stop (leader: Member) =
        stopping <- None
        leader.StopTicks until

        for peer in world.Members do
            world.Network.Clog(leader.Id, peer.Id, until)

    let start () =
        let ticks = rng.Between(2 * options.ElectionTicks, 5 * options.ElectionTicks)
        let ending = world.Queue.Now + int64 ticks * Time.unitsPerTick

        let leaders =
            world.Running() |> Array.filter (fun found -> found.Status.Role = Role.Leader)

        // Healing does not speed up messages that are already delayed, so a pause must end before it.
        if leaders.Length > 0 && ending < faultsEnd then
            until <- ending
            stopReceiving (rng.Pick leaders)

    /// Starts or continues a pause.
    member _.Tick() =
        match stopping with
        | Some leader -> stop leader
        | None when world.Queue.Now > until && rng.Chance options.PausePermille -> start ()
        | None -> ()
