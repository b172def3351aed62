// The commands that a log entry can carry. Tags are explicit and never reused, because an entry written by an
// old release must keep its meaning forever.
namespace Kv.Core.Apply

open System
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets

/// A cluster member in the replicated state.
[<Sealed; AllowNullLiteral>]
type Member(id: NodeId, name: string, peerUrls: string[], clientUrls: string[], isLearner: bool) =
    member _.Id = id
    /// Empty until the member has started and published its name.
    member _.Name = name
    member _.PeerUrls = peerUrls
    member _.ClientUrls = clientUrls
    member _.IsLearner = isLearner

/// A lease. When it ends, the keys attached to it are deleted. Only the leader tracks time.
[<Sealed; AllowNullLiteral>]
type Lease(id: LeaseId, ttl: int64, remainingTtl: int64) =
    member _.Id = id
    /// Granted time to live in seconds.
    member _.Ttl = ttl
    /// Seconds left at the last checkpoint; 0 if there was none.
    member _.RemainingTtl = remainingTtl

type AlarmKind =
    | None = 0
    | NoSpace = 1
    | Corrupt = 2

/// A change to the replicated state.
[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type Command =
    | Put of Request: PutRequest
    | DeleteRange of Request: DeleteRequest
    | Txn of Request: TxnRequest
    | Compact of Revision: Revision
    | LeaseGrant of Id: LeaseId * Ttl: int64
    | LeaseRevoke of Id: LeaseId
    /// The remaining time of leases in seconds, as tracked by the leader.
    | LeaseCheckpoint of Ids: LeaseId[] * RemainingTtls: int64[]
    /// Leases that have expired according to the leader. Each one is revoked in a revision of its own; leases
    /// that no longer exist are skipped.
    | LeaseExpire of Ids: LeaseId[]
    /// A member publishes its name and client URLs after it has started.
    | MemberPublish of Id: NodeId * Name: string * ClientUrls: string[]
    /// Part of a configuration entry.
    | MemberAdd of Member: Member
    | MemberRemove of Id: NodeId
    | MemberPromote of Id: NodeId
    | MemberUpdate of Id: NodeId * PeerUrls: string[]
    | ClusterVersion of Version: string
    | AlarmRaise of Member: NodeId * Kind: AlarmKind
    | AlarmClear of Member: NodeId * Kind: AlarmKind
    | V2Write of Request: V2Request
    /// Expires nodes of the v2 tree, using the leader's clock in nanoseconds since 1970.
    | V2Expire of NowNs: int64
    /// Starts a downgrade to a version, or cancels it if `Target` is empty.
    | Downgrade of Target: string
    | Auth of Change: AuthChange
    /// The password of a user was verified against the users at `Revision`. A caller that presents a token
    /// with this digest is that user.
    | TokenIssue of User: string * Revision: uint64 * Digest: byte[]
    /// An entry that an etcd member wrote only for its own response, such as a read.
    | Nothing
    /// The etcd members were upgraded in place. From here on, entries are applied by the rules of this
    /// release.
    | FollowEtcd of Release: string
    /// The last etcd member has left. From here on, the cluster uses its own rules.
    | LeaveEtcd
    /// Every member supports changes and records. From here on, the log and snapshots contain them.
    | EnableChanges
    | Change of Request: ChangeRequest
    /// Skips the revisions up to this one, which lost members may have used. Only a member that removes all
    /// others writes it, so none of them has to support it.
    | RaiseRevision of Revision: Revision
    /// A user has signed out. `Now` is the proposer's clock in seconds since 1970. Needs `EnableChanges`.
    | TokenEnd of Token: EndedToken * Now: int64
    /// Needs `EnableChanges`.
    | Secret of Change: SecretChange
    /// The releases of Kv that these members run. The first such command needs `ReleaseRules.FirstRecorded`
    /// on every member.
    | MemberReleases of Releases: Map<NodeId, Version>
