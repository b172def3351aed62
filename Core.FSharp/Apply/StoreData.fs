// The replicated state inside the reducer; `StoreState` is its public wrapper.
namespace Kv.Core.Apply

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets

[<NoEquality; NoComparison>]
type internal StoreData = {
    ClusterId: uint64
    AppliedIndex: LogIndex
    AppliedTerm: Term
    Configuration: Configuration
    Space: Keyspace
    Leases: LeaseTree
    /// See `Leases.allKeyBytes`.
    LeasedKeyBytes: int64
    Cluster: ClusterState
    V2: V2State
    Auth: AuthState
    /// False until every member supports changes. Until then, there are neither records nor ids.
    HasChanges: bool
    Records: RevisionRecords
    ChangeIds: ChangeIds
    Secrets: SecretTable
} with

    /// This state with the records, ids and secrets that a reader has collected; null for none.
    member this.WithChanges(blocks: ChangeBlockReader) : StoreData =
        if isNull blocks then
            this
        else
            let records = blocks.RecordsAt this.Space.Revision

            {
                this with
                    HasChanges = true
                    Records =
                        // A backup stores the rows separately, and `StateImport.AddTo` adds them later.
                        if this.Space.History.IsEmpty then
                            records
                        else
                            RecordSweep.finish this.Space records
                    ChangeIds = blocks.Ids
                    Secrets = blocks.Secrets
            }

    /// The records, ids and secrets as blocks.
    member this.WriteChanges(blockBytes: int) : ChangeBlockWriter =
        let records = RecordSweep.finish this.Space this.Records
        ChangeBlockWriter(records, this.ChangeIds, this.Secrets, this.Space.Revision, blockBytes)

    /// This state without the records of compacted revisions. Hashes omit them, because Kv 0.7.0 drops them,
    /// so members that were upgraded at different times have different ones.
    member this.WithoutKeptRecords() : StoreData = {
        this with
            Records = {
                RevisionRecords.compact this.Space.CompactRevision this.Records with
                    Kept = KeptRuns.empty
            }
    }

    static member Create(clusterId: uint64, members: Member[]) : StoreData =
        let ids (learners: bool) =
            members
            |> Array.filter (fun m -> m.IsLearner = learners)
            |> Array.map (fun m -> m.Id)
            |> Array.sort

        {
            ClusterId = clusterId
            AppliedIndex = 0UL<index>
            AppliedTerm = 0UL<term>
            Configuration = Configuration(ids false, ids true)
            Space = Keyspace.Empty
            Leases = LeaseTree.Empty
            LeasedKeyBytes = 0L
            Cluster = ClusterState.create members
            V2 = V2State.Empty
            Auth = AuthState.Empty
            HasChanges = false
            Records = RevisionRecords.empty
            ChangeIds = ChangeIds.empty
            Secrets = SecretTable.empty
        }
