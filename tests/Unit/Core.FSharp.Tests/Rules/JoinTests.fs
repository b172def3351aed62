// Tests each decision of a join. The simulator and the exhaustive checker test their sequences.
namespace Kv.Core.Tests.Rules

open System
open Kv.Core
open Kv.Core.Tests.Raft
open Kv.Core.Apply
open Kv.Core.Mvcc
open Kv.Core.Rules
open Xunit

type HostSurveyTests() =
    let empty (name: string) =
        HostAnswer.Empty(name, name, uint64 name[0])

    let led host cluster term =
        HostAnswer.Member(host, cluster, Term term, [| "leader" |])

    let leaderless host =
        HostAnswer.Member(host, 7UL, Term 9, [||])

    let show (struct (action: 'T, answer: HostAnswer)) =
        if isNull answer then
            $"{action}"
        else
            $"{action} {answer.Host}"

    [<Fact>]
    member _.``An empty node joins the latest leader of the only cluster``() =
        let seek = HostSurvey.Seek >> show
        Assert.Equal("WaitForCluster", seek [| empty "a"; empty "b" |])
        Assert.Equal("WaitForLeader c", seek [| empty "a"; empty "b"; leaderless "c" |])
        Assert.Equal("AskLeader b", seek [| led "a" 7UL 1; led "b" 7UL 2; leaderless "c" |])
        Assert.Equal("Stop c", seek [| led "a" 8UL 1; led "b" 8UL 1; leaderless "c" |])

    [<Fact>]
    member _.``Init creates a cluster only if every host is empty``() =
        let init = HostSurvey.Init >> show
        Assert.Equal("Create a", init [| empty "b"; empty "a"; empty "c" |])

        Assert.Equal(
            "Create a",
            init [|
                empty "a"
                HostAnswer.Empty("b", "b", 1UL)
                HostAnswer.Empty("c", "a", 999UL)
            |]
        )

        Assert.Equal("WaitForHost c", init [| empty "a"; empty "b"; HostAnswer.Silent "c" |])
        Assert.Equal("WaitForHost b", init [| empty "a"; empty "b"; empty "b" |])
        Assert.Equal("Exists c", init [| empty "a"; HostAnswer.Silent "b"; leaderless "c" |])
        Assert.Equal("Stop c", init [| led "a" 8UL 1; leaderless "c" |])

    [<Fact>]
    member _.``The founder checks the request against its own hosts``() =
        let self = empty "b"

        let mayCreate answers =
            HostSurvey.MayCreate(self, self.Nonce, answers)

        Assert.True(mayCreate [| self; empty "c" |])
        Assert.True(mayCreate [| empty "c" |])
        Assert.False(mayCreate [| self; self |])
        Assert.False(mayCreate [| empty "a" |])
        Assert.False(mayCreate [| HostAnswer.Empty("copy", "b", 1UL) |])
        Assert.False(mayCreate [| leaderless "c" |])
        Assert.False(mayCreate [| HostAnswer.Silent "c" |])
        Assert.False(HostSurvey.MayCreate(self, 1UL, [| self |]))

type JoinTests() =
    let urls (host: int) = [| $"https://m{host}:2380" |]

    let voter id =
        Member(NodeId id, $"m{id}", urls id, urls id, false)

    let joining id =
        Member(NodeId id, $"m{id}", urls id, [||], true)

    let byHand id =
        Member(NodeId id, $"m{id}", urls id, urls id, true)

    let unstarted id =
        Member(NodeId id, "", urls id, [||], true)

    /// Three voters and these members.
    let store (others: Member list) =
        StoreState.Create(7UL, [| voter 1; voter 2; voter 3; yield! others |])

    let edited (edit: ClusterState -> ClusterState) =
        let data = (store []).Data

        StoreState {
            data with
                Cluster = edit data.Cluster
        }

    let connectedFor (seconds: float) (ids: int list) : ChangeConditions = {
        IsStrict = false
        LearnersMax = 1
        Self = NodeId 1
        Connected = [|
            for id in ids -> struct (NodeId id, Nullable(TimeSpan.FromSeconds seconds))
        |]
        Raft = (First.leader [ 1; 2; 3 ] []).Status
        RequestedAt = 0UL<index>
    }

    let connected = connectedFor 10.0

    let from (host: int) : JoinRequest = {
        ClusterId = 7UL
        Nonce = 99UL
        Name = $"m{host}"
        PeerUrls = urls host
        StaysLearner = false
    }

    let show (step: JoinStep) =
        let what =
            if step.Obstacle = JoinObstacle.None then
                $"{step.Action}"
            else
                $"{step.Obstacle}"

        if isNull step.Member then
            what
        else
            $"{what} {step.Member.Id}"

    /// The step for a node that responds at its address.
    let decide state leader (request: JoinRequest) =
        match JoinRules.Next(state, leader, true, request, null) with
        | step when step.Action = JoinAction.Verify ->
            JoinRules.Next(
                state,
                leader,
                true,
                request,
                AddressCheck(step.Member.Id, request.Nonce)
            )
        | step -> step

    let next others ids request =
        show (decide (store others) (connected ids) request)

    [<Fact>]
    member _.``A new node is added once, and never under a used id``() =
        let step = decide (store []) (connected [ 2; 3 ]) (from 4)

        let removed =
            edited (fun cluster -> {
                cluster with
                    Removed = [| NodeId 99 |]
            })

        Assert.Equal("AddLearner 99", show step)
        Assert.True(JoinRules.IsJoining step.Member)
        Assert.Equal("Admit 99", next [ step.Member ] [ 2; 3 ] (from 4))
        Assert.Equal("StartOver", next [ step.Member ] [ 2; 3 ] (from 5))
        Assert.Equal("StartOver", show (decide removed (connected [ 2; 3 ]) (from 4)))

    [<Fact>]
    member _.``A member is replaced only if its address leads to the sender``() =
        let after check =
            show (JoinRules.Next(store [], connected [ 2 ], true, from 3, check))

        Assert.Equal("Verify 3", after null)
        Assert.Equal("Verify 3", after (AddressCheck(NodeId 8, 99UL)))
        Assert.Equal("NotVerified 3", after (AddressCheck(NodeId 3, 98UL)))
        Assert.Equal("NotVerified 3", after (AddressCheck(NodeId 3, Nullable())))
        Assert.Equal("Remove 3", after (AddressCheck(NodeId 3, 99UL)))
        Assert.Equal("StillConnected 3", next [] [ 2; 3 ] (from 3))
        Assert.Equal("StillConnected 1", next [] [ 2; 3 ] (from 1))

        Assert.Equal(
            "Remove 3",
            next [] [ 2 ] {
                from 3 with
                    PeerUrls = [| "https://M3:2380/" |]
            }
        )

    [<Fact>]
    member _.``Joins go one at a time, and need a quorum even without strict checks``() =
        Assert.Equal("LearnerAhead 4", next [ joining 4 ] [ 2; 3 ] (from 5))
        Assert.Equal("LearnerAhead 4", next [ joining 4 ] [ 2 ] (from 3))
        Assert.Equal("TooManyLearners 4", next [ byHand 4 ] [ 2 ] (from 3))
        Assert.Equal("Remove 4", next [ joining 4 ] [ 2 ] (from 4))
        Assert.Equal("NoQuorum", next [] [] (from 3))
        Assert.Equal("NoQuorum", next [] [ 2 ] (from 4))

    [<Fact>]
    member _.``A join that another one has overtaken is refused when it is proposed``() =
        let leader = {
            connected [ 2; 3 ] with
                LearnersMax = 2
        }

        let check added =
            StoreMachine.CheckChange(store [ joining 4 ], Command.MemberAdd added, leader)

        Assert.Equal(StoreError.TooManyLearners, check (joining 5))
        Assert.Equal(StoreError.None, check (unstarted 5))

    [<Fact>]
    member _.``A learner that was added by hand returns as one``() =
        let request = { from 4 with StaysLearner = true }
        Assert.Equal("StayLearner 4", next [ byHand 4 ] [ 2 ] (from 4))
        Assert.Equal("StayLearner 4", next [ unstarted 4 ] [ 2 ] (from 4))
        Assert.Equal("Remove 4", next [ byHand 4 ] [ 2 ] request)
        Assert.False(JoinRules.IsJoining (decide (store []) (connected [ 2; 3 ]) request).Member)

    [<Fact>]
    member _.``Requests that do not fit the cluster are refused``() =
        let leader = connected [ 2; 3 ]

        let mixed =
            edited (fun cluster -> {
                cluster with
                    Etcd = EtcdRules("3.5.21", 2L)
            })

        let both = Array.append (urls 2) (urls 3)
        Assert.Equal("OtherCluster", next [] [ 2; 3 ] { from 4 with ClusterId = 8UL })
        Assert.Equal("NameInUse 3", next [] [ 2; 3 ] { from 4 with Name = "m3" })
        Assert.Equal("SeveralMembers 2", next [] [] { from 3 with PeerUrls = both })
        Assert.Equal("EtcdMembers", show (decide mixed leader (from 4)))
        Assert.Equal("NotLeader", show (decide (store []) { leader with Self = NodeId 2 } (from 4)))
        Assert.Equal("JoinsDisabled", show (JoinRules.Next(store [], leader, false, from 4, null)))

    [<Fact>]
    member _.``Only a settled learner that has caught up is promoted``() =
        let promotion others leader applied =
            show (
                JoinRules.Promotion(
                    store others,
                    leader,
                    true,
                    NodeId 4,
                    LogIndex applied,
                    LogIndex 50,
                    TimeSpan.FromSeconds 10.0
                )
            )

        Assert.Equal("Promote 4", promotion [ joining 4 ] (connected [ 2; 4 ]) 50)
        Assert.Equal("CatchingUp 4", promotion [ joining 4 ] (connected [ 2; 4 ]) 49)
        Assert.Equal("Settling 4", promotion [ joining 4 ] (connectedFor 9.9 [ 2; 4 ]) 50)
        Assert.Equal("NoQuorum", promotion [ joining 4 ] (connected [ 4 ]) 50)
        Assert.Equal("AddedByHand 4", promotion [ byHand 4 ] (connected [ 2; 4 ]) 50)
        Assert.Equal("Done 4", promotion [ voter 4 ] (connected [ 2; 4 ]) 50)
        Assert.Equal("NotMember", promotion [] (connected [ 2; 4 ]) 50)

    [<Fact>]
    member _.``Half of the voters are no quorum for a join``() =
        Assert.Equal("NoQuorum", next [ voter 4; joining 5 ] [ 2 ] (from 5))

    [<Fact>]
    member _.``A request needs a nonce, and a name that no other address has``() =
        Assert.Equal("StartOver", next [] [ 2; 3 ] { from 4 with Nonce = 0UL })
        Assert.Equal("NameInUse 2", next [] [ 2 ] { from 3 with Name = "m2" })

        Assert.Equal(
            "NameInUse 1",
            next [] [] {
                from 1 with
                    PeerUrls = Array.append (urls 2) (urls 3)
            }
        )
