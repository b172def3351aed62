// The view of a member that checkers have. It is complete but read-only, so checkers cannot affect a run.
namespace Kv.Core.Simulation.Checkers

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<AllowNullLiteral>]
type IObserved =
    abstract Id: NodeId
    /// The log in memory: everything the core asked to persist, durable or not.
    abstract Log: MemberLog
    /// The data that would survive a crash.
    abstract Disk: VirtualDisk
    /// Null while the member is down.
    abstract Status: RaftStatus
