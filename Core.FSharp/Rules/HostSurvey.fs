// What a node without data, and `kvnode init`, conclude from the responses of the listed hosts.
namespace Kv.Core.Rules

open Kv.Core

type HostState =
    /// No valid response. The host may have data.
    | Silent = 0
    /// A node without data that waits for a cluster.
    | Empty = 1
    | Member = 2

/// The response of one listed host.
[<Sealed; AllowNullLiteral>]
type HostAnswer
    private
    (
        host: string,
        state: HostState,
        name: string,
        nonce: uint64,
        clusterId: uint64,
        term: Term,
        leaderUrls: string[]
    ) =
    static member Silent(host: string) =
        HostAnswer(host, HostState.Silent, "", 0UL, 0UL, 0UL<term>, [||])

    static member Empty(host: string, name: string, nonce: uint64) =
        HostAnswer(host, HostState.Empty, name, nonce, 0UL, 0UL<term>, [||])

    static member Member(host: string, clusterId: uint64, term: Term, leaderUrls: string[]) =
        HostAnswer(host, HostState.Member, "", 0UL, clusterId, term, leaderUrls)

    member _.Host = host
    member _.State = state
    member _.Name = name
    /// The random number of an empty node. It is never stored, so it identifies one process.
    member _.Nonce = nonce
    member _.ClusterId = clusterId
    member _.Term = term
    /// The peer URLs of the member's leader; empty if it has none.
    member _.LeaderUrls = leaderUrls

/// What a node without data does. It never creates a cluster.
type SeekAction =
    | WaitForCluster = 0
    /// The host is a member, but no host has a leader. A partition looks the same as a lost majority.
    | WaitForLeader = 1
    /// Send a join request to the host's leader.
    | AskLeader = 2
    /// The hosts belong to different clusters.
    | Stop = 3

type InitAction =
    /// The host may have the only copy of a cluster. It has not responded, or its name leads to the same process
    /// as another host's, which outdated DNS records can cause.
    | WaitForHost = 0
    /// Create a cluster on the host.
    | Create = 1
    /// The host is a member of a cluster, which the others will join.
    | Exists = 2
    /// The hosts belong to different clusters.
    | Stop = 3

[<AbstractClass; Sealed>]
type HostSurvey private () =
    static let having (state: HostState) (answers: HostAnswer[]) =
        answers |> Array.filter (fun answer -> answer.State = state)

    static let strangerAmong (members: HostAnswer[]) =
        members |> Array.tryFind (fun other -> other.ClusterId <> members[0].ClusterId)

    /// The next action of a node without data, and the host that it refers to, if any.
    static member Seek(answers: HostAnswer[]) : struct (SeekAction * HostAnswer) =
        let members = having HostState.Member answers
        let led = members |> Array.filter (fun answer -> answer.LeaderUrls.Length > 0)

        match strangerAmong members with
        | Some stranger -> SeekAction.Stop, stranger
        | None when members.Length = 0 -> SeekAction.WaitForCluster, null
        | None when led.Length = 0 -> SeekAction.WaitForLeader, members[0]
        | None -> SeekAction.AskLeader, led |> Array.maxBy (fun answer -> answer.Term)

    /// The next action of `init`, for at least one host. The founder is chosen by the name that it reports,
    /// so that concurrent runs agree however they spell and order the hosts.
    static member Init(answers: HostAnswer[]) : struct (InitAction * HostAnswer) =
        let members = having HostState.Member answers

        let isUnknown (answer: HostAnswer) =
            let alike = answers |> Array.filter (fun other -> other.Nonce = answer.Nonce)
            answer.State = HostState.Silent || alike.Length > 1

        let unknown = Array.filter isUnknown answers

        match strangerAmong members with
        | Some stranger -> InitAction.Stop, stranger
        | None when members.Length > 0 -> InitAction.Exists, members[0]
        | None when unknown.Length > 0 -> InitAction.WaitForHost, unknown[0]
        | None ->
            let first (a: HostAnswer) (b: HostAnswer) =
                if b.Name < a.Name || (b.Name = a.Name && b.Nonce < a.Nonce) then
                    b
                else
                    a

            InitAction.Create, Array.reduce first answers

    /// True if the empty node `self` may create the cluster that `init` has requested from the process with
    /// this nonce. The request may be old or name too few hosts, so the node collects `answers` from the hosts
    /// in its own --join after the request has arrived.
    static member MayCreate(self: HostAnswer, requested: uint64, answers: HostAnswer[]) : bool =
        let isListed = answers |> Array.exists (fun answer -> answer.Nonce = self.Nonce)

        let all =
            if isListed then
                answers
            else
                Array.append [| self |] answers

        let struct (action, founder) = HostSurvey.Init all

        requested = self.Nonce
        && action = InitAction.Create
        && founder.Nonce = self.Nonce
