// Deliberate bugs, which prove that the simulators and their checkers detect such errors. This file and all
// code that refers to it exist only in the simulation build.
namespace Kv.Core

/// A deliberate bug. Those up to `TakeLateProposals` affect the Raft core; those from `GrantRefusedVote` on
/// affect the translation for etcd members.
type Mutant =
    | None = 0
    /// A member votes for every candidate.
    | VoteTwice = 1
    /// A member votes for a candidate whose log is behind its own.
    | VoteForShorterLog = 2
    /// A vote is sent before it is durable.
    | VoteBeforeDurable = 3
    /// A restart forgets the vote.
    | ForgetVote = 4
    /// A leader counts replicas to commit entries of earlier terms.
    | CommitOldTerm = 5
    /// A follower accepts entries before they are durable.
    | AcceptBeforeDurable = 6
    /// A leader counts its own log before it is durable.
    | CountUndurable = 7
    /// A follower accepts entries even if the previous entry does not match.
    | AcceptAnywhere = 8
    /// A follower commits its whole log whenever the leader commits anything.
    | CommitWhole = 9
    /// A read does not wait for confirmation by a quorum.
    | ReadWithoutQuorum = 10
    /// A read does not wait for the leader's first commit of its term.
    | ReadBeforeFirstCommit = 11
    /// A second membership change is appended while one is pending.
    | TwoChanges = 12
    /// Other members learn of a configuration before its commit is durable.
    | ConfigurationBeforeDurable = 13
    /// A leader accepts proposals meant for the leader of another term.
    | TakeLateProposals = 14
    /// A read does not wait until its index is applied.
    | ReadBeforeApplied = 15
    /// The log is not synced.
    | SkipSync = 16
    /// At startup, data counts as durable after a successful sync, even if an earlier sync failed.
    | TrustPageCache = 17
    /// The log is reported as durable before it is synced.
    | ReportBeforeSync = 18
    /// The mark of an installed snapshot is not written.
    | LoseSnapshotMark = 19
    /// A snapshot is renamed to its final name before its content is durable.
    | NameBeforeSync = 20
    /// The directory entry of a log segment is not synced.
    | SkipDirectorySync = 21
    /// Term and vote are written only together with entries.
    | LoseHardState = 22
    /// The log is truncated further than the oldest snapshot allows.
    | ReleaseTooMuch = 23
    /// All members start their request ids at the same number.
    | SameRequestIds = 24
    /// A proposal that waited for a leader is proposed again although it was already sent.
    | ProposeTwice = 25
    /// The deadline and cancellation of a caller do not affect a proposal that waits for a leader.
    | ProposeGivenUp = 26
    /// A watcher that falls behind resumes one revision too late.
    | WatchSkipsOne = 27
    /// A watcher receives the events from its start twice.
    | WatchRepeatsStart = 28
    /// Progress notifications report the newest revision even if its events were not sent.
    | ProgressTooNew = 29
    /// A watcher is not notified that the revisions it missed were compacted.
    | WatchPastCompaction = 30
    /// A lease is renewed by a member that has not confirmed that it is still the leader.
    | RenewUnconfirmed = 31
    /// A new leader does not extend the leases.
    | LeaseForgotten = 32
    /// A member that has lost its data may rejoin.
    | LetBackIn = 33
    /// A proposal is forwarded without its deadline while the leader's clock is unknown.
    | PassUndated = 34
    /// A refused vote arrives as granted.
    | GrantRefusedVote = 35
    /// Entries lose their terms in transit and get the leader's term.
    | LoseEntryTerm = 36
    /// Contexts of heartbeats lose their trailing zeros.
    | ShortenContext = 37
    /// Etcd members receive entries that their release cannot read.
    | SendUnreadable = 38
    /// A row refers to the place of the value that was written before its own.
    | MisplaceValue = 39
    /// Files with values are deleted although rows still refer to them.
    | DeleteUsedValues = 40
    /// Files with values are deleted although a snapshot on disk still refers to them.
    | DeleteKeptValues = 41
    /// A snapshot gets its name before the values that it refers to are durable.
    | NameBeforeValues = 42
    /// Values leave the memory while their copies are still being written.
    | DropUnwrittenValues = 43
    /// A leader sends entries from its files that were replaced later.
    | SendReplacedEntries = 44

[<AbstractClass; Sealed>]
type Mutants private () =
    static let mutable active = Mutant.None

    /// The mutant that is active in this process.
    static member Active
        with get () = active
        and set (value: Mutant) = active <- value

    static member Has(mutant: Mutant) : bool = active = mutant
