// Small scenarios that nobody chose. A family is a shape with a prepared state. Each round deals all events
// into new pairs for each family, and draws the settings of each pair.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Generated

open System
open Kv.Core.Raft
open Kv.Core.Exhaustive

/// Voters, learners and members without any state.
let private shapes = [ 1, 1, 0; 2, 0, 0; 2, 1, 0; 2, 0, 1; 3, 0, 0; 3, 1, 0; 4, 0, 0 ]

let private starts (voters: int) (last: int) = [
    let all, others = [ 1..last ], [ 2..voters ]
    let led = [ Do(1, Timeout); Settle all; Do(1, GrantLease); Settle all ]
    let written = led @ [ Do(1, Write 1) ]

    "new", []
    "campaigning", Do(1, Timeout) :: [ for id in others -> Pass(1, id) ]
    "led", led
    "writing", written
    "reading", led @ [ Do(last, Read); Pass(last, 1) ]
    "lagging", written @ [ Settle [ 1 .. last - 1 ]; Do(1, Heartbeat) ]
    "removing", led @ [ Do(1, Change(ConfigurationOperation.Remove, 2)); Pass(1, 2) ]

    if voters > 2 then
        // The restarts make the members forget their leader.
        let replaced =
            [ for id in others -> Do(id, Crash 0) ] @ [ Do(2, Timeout); Settle others ]

        "deposed", led @ replaced
        "diverged", written @ replaced @ [ Do(2, Heartbeat) ]
]

let private events (voters: int) (last: int) =
    let anywhere action = At([ 1..last ], action)
    // Only these lead in a prepared state.
    let atLeader action = At([ 1; 2 ], action)

    [
        "timeout", [ At([ 1 ], Timeout) ]
        "campaign", [ At([ max 2 voters ], Timeout) ]
        "heartbeat", [ atLeader Heartbeat ]
        "write", [ atLeader (Write 2) ]
        "read", [ anywhere Read ]
        "reread", [ At([ last ], GiveUp); At([ last ], Read) ]
        "crash", [ anywhere (Crash 0) ]
        "duplicate", [ Duplicate ]
        "disconnect", [ atLeader (Disconnect last) ]
        "transfer", [ atLeader (Transfer last) ]
        "promote", [ atLeader (Change(ConfigurationOperation.AddVoter, last)) ]
        "remove", [ atLeader (Change(ConfigurationOperation.Remove, 1)) ]
        "expiry", [ At([ 1 ], RenewLease); Wait 4; atLeader CheckLease ]
        "checkpoint", [ Wait 2; atLeader StoreLease; atLeader CheckLease ]
    ]

/// The scenarios of a round, which is also their seed.
let round (number: int) : Scenario list = [
    let random = Random number
    let toss () = random.Next 2 = 0

    for voters, learners, newcomers in shapes do
        let last = voters + learners + newcomers

        for start, steps in starts voters last do
            for pair in events voters last |> List.randomShuffleWith random |> List.chunkBySize 2 do
                let names = pair |> List.map fst |> String.concat "+"
                let chances = List.collect snd pair
                let lag, slow = random.Next 3, 1 + random.Next last

                {
                    Name = $"{number}/{voters}v{learners}l{newcomers}n/{start}/{names}"
                    Voters = voters
                    Learners = learners
                    Newcomers = newcomers
                    PreVote = toss ()
                    TrimsLog = toss ()
                    SendsLog = false
                    Start = steps
                    Chances = chances
                    InFlight = max 1 (7 - last - chances.Length)
                    SlowDisks = [
                        if lag = 1 then
                            slow
                    ]
                    SlowStores = [
                        if lag = 2 then
                            slow
                    ]
                    HungDisks = []
                    Goals = []
                }
]

/// The round that the tests run.
let first = round 1

let tryNamed (name: string) : Scenario option =
    match Int32.TryParse(name.Split('/')[0]) with
    | true, number ->
        (if number = 1 then first else round number)
        |> List.tryFind (fun one -> one.Name = name)
    | false, _ -> None
