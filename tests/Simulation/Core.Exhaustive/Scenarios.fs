// The deep scenarios. docs/testing.md describes the bounds that all of them share.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Scenarios

open Kv.Core.Raft
open Kv.Core.Exhaustive

let private everyone = [ 1; 2; 3 ]
let private at id action = At([ id ], action)
let private crash ids = At(ids, Crash 0)
let private stall id = at id (Stalled(Stall.Log, 0))

let private addVoter id =
    Change(ConfigurationOperation.AddVoter, id)

let private addLearner id =
    Change(ConfigurationOperation.AddLearner, id)

let private remove id =
    Change(ConfigurationOperation.Remove, id)

/// Member 1 leads, and all members have applied its first entry.
let private led = [ Do(1, Timeout); Settle [ 1; 2; 3; 4 ] ]

let private leased = led @ [ Do(1, GrantLease); Settle everyone ]

/// Member 3 has missed two writes.
let private lagging =
    led
    @ [
        Do(1, Write 1)
        Do(1, Write 2)
        Settle [ 1; 2 ]
        Do(1, Heartbeat)
        Pass(1, 2)
        Pass(2, 1)
    ]

let private three = {
    Name = ""
    Voters = 3
    Learners = 0
    Newcomers = 0
    PreVote = true
    TrimsLog = false
    SendsLog = false
    Start = led
    Chances = []
    InFlight = 2
    SlowDisks = []
    SlowStores = []
    HungDisks = []
    Goals = []
}

let private oneVoter = {
    three with
        Name = "one-voter"
        Voters = 1
        Start = []
        Chances = [
            at 1 Timeout
            at 1 Timeout
            at 1 (Write 1)
            at 1 (Write 2)
            at 1 Read
            at 1 TakeSnapshot
            crash [ 1 ]
            crash [ 1 ]
        ]
        SlowDisks = [ 1 ]
        SlowStores = [ 1 ]
        Goals = [ Election; Commit; ServedRead ]
}

let private learner = {
    three with
        Name = "learner"
        Voters = 1
        Learners = 1
        Chances = [ At([ 1; 2 ], Write 1); At([ 1; 2 ], Read); crash [ 1; 2 ]; at 1 Timeout ]
        SlowDisks = [ 1; 2 ]
        SlowStores = [ 1; 2 ]
        Goals = [ Election; Commit; ServedRead ]
}

let private election = {
    three with
        Name = "election"
        Start = []
        Chances = [ at 1 Timeout; at 2 Timeout; crash [ 3 ] ]
        InFlight = 3
        SlowDisks = everyone
        Goals = [ Election; Commit ]
}

let private replication = {
    three with
        Name = "replication"
        Chances = [ at 1 (Write 1); at 1 (Write 2); crash [ 1; 2 ]; at 1 (Disconnect 2) ]
        SlowDisks = [ 1; 2 ]
        Goals = [ Commit ]
}

let private failover = {
    three with
        Name = "failover"
        Chances = [ At([ 1; 3 ], Write 1); at 2 Timeout; At(everyone, Read) ]
        InFlight = 3
        Goals = [ Election; ReplacedEntry; ServedRead ]
}

/// Members 1 and 2 have led terms 1 and 2, and each has two entries that no other member has. The restarts
/// make the members forget their leader.
let private divergedLogs = {
    three with
        Name = "diverged-logs"
        PreVote = false
        Start =
            led
            @ [ Do(1, Write 1); Do(1, Write 2); Do(1, Crash 0); Do(3, Crash 0); Settle [] ]
            @ [
                Do(2, Timeout)
                Pass(2, 1)
                Pass(2, 3)
                Pass(3, 2)
                Do(2, Write 3)
                Settle []
            ]
        Chances = [ at 1 Timeout; at 2 Timeout; at 2 Timeout ]
        Goals = [ Election; Commit; ReplacedEntry ]
}

let private reads = {
    three with
        Name = "reads"
        Chances = [ at 1 (Write 1); at 2 Read; At([ 1; 2 ], Read); at 2 GiveUp; Duplicate ]
        SlowStores = [ 1; 2 ]
        Goals = [ Commit; ServedRead ]
}

/// The confirmations of a finished round must not count for the next one.
let private secondRead = {
    three with
        Name = "second-read"
        PreVote = false
        Start = led @ [ Do(1, Read); Settle everyone; Do(3, Crash 0) ]
        Chances = [ at 1 Read; at 1 Read; at 2 Timeout ]
        InFlight = 1
        Goals = [ Election; ServedRead ]
}

/// A heartbeat response from a finished round arrives during the next round, after the leader was replaced.
/// The delayed response takes one place in the network, and the election needs another.
let private lateHeartbeat = {
    three with
        Name = "late-heartbeat"
        PreVote = false
        Chances = [ at 1 Read; at 1 Read; at 2 Timeout ]
        Goals = [ Election; ServedRead ]
}

/// Member 1 leads again in term 2, and numbers its rounds from 1 again. The heartbeat of its first round in
/// term 1 is still on its way to member 3.
let private reelected = {
    three with
        Name = "reelected"
        PreVote = false
        Start =
            led
            @ [ Do(1, Read); Pass(1, 2); Pass(2, 1) ]
            @ [ Do(1, Crash 0); Do(2, Crash 0); Do(1, Timeout) ]
            @ List.concat (List.replicate 3 [ Pass(1, 2); Pass(2, 1) ])
        Chances = [ at 1 Read; at 2 Timeout ]
        Goals = [ Election; ServedRead ]
}

/// The leader loses an entry in a crash, and writes another one at that index in its next term. A follower's
/// confirmation of the lost entry is still on its way.
let private lateAcceptance = {
    three with
        Name = "late-acceptance"
        PreVote = false
        Chances = [ at 1 (Write 1); crash [ 1 ]; at 1 Timeout ]
        SlowDisks = [ 1 ]
        Goals = [ Election; Commit ]
}

/// The response to an abandoned round must not release a later reader.
let private lateResponse = {
    three with
        Name = "late-response"
        Voters = 1
        Learners = 1
        Chances = [
            at 2 Read
            at 2 Read
            at 2 GiveUp
            at 1 (Write 1)
            crash [ 2 ]
            at 1 Heartbeat
        ]
        Goals = [ Commit; ServedRead ]
}

/// A second read arrives during a round, or meets a copy of the first one's response.
let private twoReads = {
    three with
        Name = "two-reads"
        Voters = 2
        Chances = [ At([ 1; 2 ], Read); At([ 1; 2 ], Read); at 1 (Write 1); Duplicate ]
        SlowStores = [ 1 ]
        Goals = [ Commit; ServedRead ]
}

let private blockedLeader = {
    three with
        Name = "blocked-leader"
        Chances = [ at 1 (Write 1); at 1 Blocked; at 1 Read ]
        Goals = [ Election; Commit; ServedRead ]
}

let private transfer = {
    three with
        Name = "transfer"
        Chances = [ at 1 (Transfer 2); at 1 (Write 1); At([ 1; 2 ], Read) ]
        InFlight = 3
        Goals = [ Election; Commit; ServedRead ]
}

/// The leader cancels a transfer and commits a write, while the target may still start its election.
let private lateTransfer = {
    three with
        Name = "late-transfer"
        Chances = [ at 1 (Transfer 2); at 1 Timeout; at 1 (Write 1) ]
        Goals = [ Election; Commit ]
}

/// The leader hands over to member 3, while member 2 requests the leadership for itself.
let private priorities = {
    three with
        Name = "priorities"
        Chances = [ at 1 ComparePriorities; at 2 (Transfer 2); at 1 (Write 1); at 1 Read ]
        InFlight = 2
        Goals = [ Election; Commit; ServedRead ]
}

let private addMember = {
    three with
        Name = "add-member"
        Voters = 2
        Newcomers = 1
        Chances = [ at 1 (addLearner 3); at 1 (addVoter 3); at 1 Heartbeat; crash [ 3 ] ]
        SlowDisks = [ 3 ]
        Goals = [ NewMembers; RestoredSnapshot ]
}

let private promote = {
    three with
        Name = "promote"
        Voters = 1
        Learners = 2
        Chances = [ at 1 (addVoter 2); at 1 (addVoter 3); at 2 Timeout; at 1 Read ]
        SlowDisks = [ 1 ]
        Goals = [ NewMembers; Election; ServedRead ]
}

let private removeOfTwo = {
    three with
        Name = "remove-of-two"
        Voters = 2
        Chances = [
            at 2 (Write 1)
            at 1 (remove 2)
            At([ 1; 2 ], Read)
            crash [ 1 ]
            at 1 Timeout
        ]
        SlowDisks = [ 1 ]
        SlowStores = [ 1 ]
        Goals = [ NewMembers; Election; ServedRead ]
}

/// Two leaders may remove each other.
let private removeOfThree = {
    three with
        Name = "remove-of-three"
        PreVote = false
        Chances = [ at 1 (remove 2); at 2 (remove 1); at 2 Timeout; at 1 Timeout ]
        Goals = [ NewMembers; Election; ReplacedEntry ]
}

/// Before the wipe, the request is that of a copied configuration.
let private replace = {
    three with
        Name = "replace"
        PreVote = false
        Chances = [
            at 1 (Write 1)
            at 3 Wipe
            At([ 1; 2 ], Join 13)
            at 2 Timeout
            crash [ 1; 3 ]
        ]
        Goals = [ NewMembers; Election ]
}

/// A wiped learner restarts during its join, so the requests of two processes compete.
let private rejoin = {
    three with
        Name = "rejoin"
        Voters = 1
        Learners = 1
        Start = led @ [ Do(2, Wipe) ]
        Chances =
            List.replicate 2 (at 1 (Join 12))
            @ List.replicate 3 (at 1 (Join 22))
            @ [ crash [ 2 ]; at 1 Heartbeat; at 2 RequestPromotion ]
        SlowDisks = [ 1 ]
        SlowStores = [ 1 ]
        Goals = [ RestoredSnapshot; Promotion ]
}

/// Member 3 has been wiped and removed. The leader changes at any point of its return.
let private joinFailover = {
    replace with
        Name = "join-failover"
        Start = led @ [ Do(3, Wipe); Do(1, Join 13); Settle everyone ]
        Chances = [
            At([ 1; 2 ], Join 13)
            At([ 1; 2 ], Join 13)
            at 1 (Transfer 2)
            at 3 RequestPromotion
            crash everyone
        ]
        InFlight = 3
        Goals = [ Election; RestoredSnapshot; Promotion ]
}

let private snapshot = {
    three with
        Name = "snapshot"
        TrimsLog = true
        Start = lagging
        Chances = [ at 3 Read; crash [ 3 ]; Duplicate ]
        InFlight = 4
        SlowDisks = [ 3 ]
        SlowStores = [ 3 ]
        Goals = [ RestoredSnapshot; ServedRead ]
}

let private catchUp = {
    snapshot with
        Name = "catch-up"
        SendsLog = true
        Start = lagging @ [ Do(1, TakeSnapshot); Settle everyone ]
        Chances = [
            at 3 ReportPosition
            at 3 ReportPosition
            at 1 (Write 3)
            at 1 TakeSnapshot
            crash [ 3 ]
        ]
        Goals = [ SentLog; RestoredSnapshot ]
}

let private leases = {
    three with
        Name = "leases"
        PreVote = false
        Start = leased
        Chances = [ at 1 RenewLease; At([ 1; 2 ], CheckLease); at 2 Timeout; Wait 1; Wait 3 ]
        Goals = [ Election; RenewedLease; ExpiredLease ]
}

let private checkpoints = {
    leases with
        Name = "checkpoints"
        Voters = 2
        Chances = [
            at 1 StoreLease
            at 1 RenewLease
            at 2 RenewLease
            at 1 GiveUp
            at 1 (Transfer 2)
            At([ 1; 2 ], CheckLease)
            Wait 2
            Wait 2
        ]
        InFlight = 4
        SlowStores = [ 1 ]
}

/// A second checkpoint follows the entry that clears the first one.
let private lateCheckpoint = {
    leases with
        Name = "late-checkpoint"
        Voters = 1
        Chances =
            List.collect (List.replicate 2) [ at 1 StoreLease; at 1 RenewLease; Wait 2 ]
            @ [ Wait 1; crash [ 1 ]; at 1 Timeout; at 1 CheckLease ]
        SlowStores = [ 1 ]
}

/// A renewal must also clear the checkpoint of an earlier leader.
let private oldCheckpoint = {
    leases with
        Name = "old-checkpoint"
        Voters = 1
        Chances =
            List.collect (List.replicate 2) [ crash [ 1 ]; at 1 Timeout; Wait 2 ]
            @ [ at 1 StoreLease; at 1 RenewLease; at 1 CheckLease ]
}

/// Renewals arrive while the revocation is not committed.
let private lateRenewal = {
    leases with
        Name = "late-renewal"
        Voters = 2
        Chances = [ at 1 RenewLease; at 1 RenewLease; at 1 CheckLease; at 1 Heartbeat; Wait 3 ]
        Goals = [ RenewedLease; ExpiredLease ]
}

let private hungDisk = {
    three with
        Name = "hung-disk"
        Start = leased
        Chances = [ at 1 (Write 1); at 1 RenewLease; at 1 CheckLease; Wait 3 ]
        HungDisks = [ 1 ]
        InFlight = 3
        Goals = [ RenewedLease; ExpiredLease ]
}

let private stalledLeader = {
    hungDisk with
        Name = "stalled-leader"
        Chances = [ at 1 (Write 1); stall 1; at 1 Read ]
        Goals = [ Election; ServedRead ]
}

let short = [
    oneVoter
    learner
    election
    replication
    failover
    divergedLogs
    reads
    secondRead
    lateHeartbeat
    reelected
    lateAcceptance
    lateResponse
    twoReads
    transfer
    lateTransfer
    priorities
    addMember
    promote
    removeOfTwo
    removeOfThree
    replace
    rejoin
    joinFailover
    snapshot
    catchUp
    leases
    checkpoints
    lateCheckpoint
    oldCheckpoint
    lateRenewal
    hungDisk
    stalledLeader
    blockedLeader
]

let private extend (inFlight: int) (chances: Chance list) (scenario: Scenario) = {
    scenario with
        Name = scenario.Name + "-long"
        InFlight = inFlight
        Chances = scenario.Chances @ chances
}

let private fourthVoter = {
    three with
        Name = "fourth-voter"
        Newcomers = 1
        PreVote = false
        Chances = [ at 1 (addVoter 4); at 2 Timeout; at 2 (remove 1); at 1 Heartbeat ]
        Goals = [ NewMembers; Election; RestoredSnapshot ]
}

let long = [
    extend 3 [] learner
    extend 2 [ Duplicate ] replication
    extend 2 [ crash everyone ] { failover with SlowDisks = [ 2 ] }
    extend 3 [] divergedLogs
    extend 2 [ crash [ 2 ] ] reads
    extend 2 [ at 1 Timeout ] transfer
    extend 2 [ crash everyone ] promote
    extend 3 [] removeOfTwo
    extend 2 [ crash everyone ] { removeOfThree with SlowDisks = [ 2 ] }
    extend 2 [ at 1 (Write 3) ] snapshot
    extend 2 [ at 2 Timeout ] catchUp
    extend 2 [ at 1 StoreLease ] leases
    extend 2 [ stall 1; at 2 CheckLease ] hungDisk
    fourthVoter
]

/// The scenarios that `--long` adds to the short ones and to the first round of generated ones.
let onlyInLongRuns () =
    List.collect Generated.round [ 2..10 ] @ long

let tryNamed (name: string) =
    short @ long
    |> List.tryFind (fun scenario -> scenario.Name = name)
    |> Option.orElseWith (fun () -> Generated.tryNamed name)

let named (name: string) = (tryNamed name).Value
