// Decides from the replicated state alone whether all members support a feature. So a member that is down
// delays nothing, also after a restart of the others.
namespace Kv.Core.Rules

open System
open Kv.Core.Apply

[<AbstractClass; Sealed>]
type ReleaseRules private () =
    /// A cluster upgrades only from this release.
    static member val Previous = Version(0, 8, 0)

    /// The first release that can read the releases in the log and in snapshots, and also the readers of
    /// secrets and the options of roles.
    static member val FirstRecorded = Version(0, 9, 0)

    /// The oldest release of Kv that may take part in this cluster. Members refuse older ones.
    static member OldestAllowed(state: StoreState) : Version =
        if state.HasReleases then
            ReleaseRules.FirstRecorded
        else
            ReleaseRules.Previous

    /// A member that may run a release before `needed`; null if there is none. Without a report, a member
    /// counts as the oldest allowed release. The cluster must have no etcd members.
    static member FindOlder(state: StoreState, needed: Version) : Member =
        let isOlder (known: Member) =
            match state.ReleaseOf known.Id with
            | null -> ReleaseRules.OldestAllowed state < needed
            | release -> release < needed

        state.Members |> Seq.tryFind isOlder |> Option.toObj
