// The replicated state inside the reducer; `StoreState` is its public wrapper.
namespace Kv.Core.Apply

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth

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
} with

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
        }
