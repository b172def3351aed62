// Records each step of a batch for the observers: the roles, commit indexes and configurations of a member
// before its effects are executed.
namespace Kv.Core.Simulation

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft

/// A step of a batch advanced the commit index.
[<Struct; NoComparison; NoEquality>]
type CommitNote = {
    First: LogIndex
    Last: LogIndex
    Term: Term
    IsLeader: bool
}

/// The changes since the effects were last executed.
[<Sealed>]
type BatchNotes() =
    let commits = List<CommitNote>()
    let configurations = List<Configuration>()
    let mutable leaderTerm = 0UL<term>
    let mutable committedBefore = 0UL<index>

    /// The changes to the commit index, in order.
    member _.Commits = commits
    /// The configurations in force, oldest first.
    member _.Configurations = configurations
    /// The term in which the member was leader during the whole batch; 0 if it was not.
    member _.LeaderTerm = leaderTerm

    member _.CommittedBefore = committedBefore

    /// Starts a new batch from this status.
    member _.Begin(status: RaftStatus) =
        commits.Clear()
        configurations.Clear()
        configurations.Add status.Configuration
        committedBefore <- status.Commit
        leaderTerm <- if status.Role = Role.Leader then status.Term else 0UL<term>

    member _.OnStep(before: RaftStatus, after: RaftStatus) =
        if after.Role <> Role.Leader || after.Term <> leaderTerm then
            leaderTerm <- 0UL<term>

        if not (obj.ReferenceEquals(before.Configuration, after.Configuration)) then
            configurations.Add after.Configuration

        if after.Commit > before.Commit then
            commits.Add {
                First = before.Commit + 1UL<index>
                Last = after.Commit
                Term = after.Term
                IsLeader = (before.Role = Role.Leader && after.Term = before.Term)
            }
