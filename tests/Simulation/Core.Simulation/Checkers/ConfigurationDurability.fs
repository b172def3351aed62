// A member may announce a configuration only if a crash cannot make the member forget it. Otherwise it could
// depend on members that are gone, such as the removed member of a pair.
namespace Kv.Core.Simulation.Checkers

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<Sealed>]
type ConfigurationDurability() =
    /// The commit index that the member's disk proves. A configuration is appended only after the previous
    /// one is committed.
    let remembered (disk: VirtualDisk) =
        let changes =
            disk.Log.After disk.Log.BaseIndex
            |> Array.filter (fun entry -> entry.Kind = EntryKind.Configuration)

        let proven =
            if changes.Length > 1 then
                changes[changes.Length - 2].Index
            else
                0UL<index>

        max (max disk.HardState.Commit disk.Snapshot.Index) proven

    let check (sender: IObserved) (commit: LogIndex) =
        let last = min commit sender.Log.LastIndex
        let first = max sender.Disk.HardState.Commit sender.Log.BaseIndex + 1UL<index>

        for index in first .. 1UL<index> .. last do
            let isChange = sender.Log[index].Kind = EntryKind.Configuration

            if isChange && index > remembered sender.Disk then
                violated
                    "configuration-durability"
                    $"member {sender.Id} announced configuration {index}, but could forget it"

    member _.OnSend(sender: IObserved, message: Message) =
        match message.Body with
        | MessageBody.Append(_, _, _, commit)
        | MessageBody.Heartbeat(commit, _) -> check sender commit
        | MessageBody.CommitKnown(index, _) -> check sender index
        | _ -> ()
