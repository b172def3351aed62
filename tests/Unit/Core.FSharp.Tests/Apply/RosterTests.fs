module Kv.Core.Tests.Apply.RosterTests

open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Apply

let private nodes (ids: int list) : NodeId[] = [| for id in ids -> uint64 id * 1UL<node> |]

let private rosterOf (ids: int list) : Roster =
    nodes ids
    |> Array.fold (fun (roster: Roster) id -> roster.With(id, 7UL)) Roster.Empty

[<Theory>]
[<InlineData("none", "none", RosterVerdict.Compatible)>]
[<InlineData("none", "2=b,3=c", RosterVerdict.Compatible)>]
[<InlineData("1=a,3=c", "none", RosterVerdict.Compatible)>]
[<InlineData("1=a,2=b", "2=b,4=d", RosterVerdict.Compatible)>]
[<InlineData("none", "1=a,2=b", RosterVerdict.OwnDataLost)>]
[<InlineData("1=a,2=b", "none", RosterVerdict.PeerDataLost)>]
[<InlineData("1=a,2=b", "2=f", RosterVerdict.OtherHistory)>]
[<InlineData("1=f", "1=a,2=b", RosterVerdict.OtherHistory)>]
[<InlineData("1=a,3=c", "2=b,3=f", RosterVerdict.OtherHistory)>]
let ``member 1 rejects member 2 only after a loss of data``
    (own: string, theirs: string, verdict: RosterVerdict)
    =
    Assert.Equal(verdict, Roster.Parse(own).Judge(1UL<node>, 2UL<node>, Roster.Parse theirs))

[<Fact>]
let ``only a majority of the voters outvotes a member`` () =
    let configuration = Configuration(nodes [ 1..4 ], nodes [ 5 ])
    Assert.False(Roster.IsOutvoted(configuration, nodes [ 3..9 ]))
    Assert.True(Roster.IsOutvoted(configuration, nodes [ 2..4 ]))

[<Fact>]
let ``removed members stay until the roster is full`` () =
    let removed = nodes [ 1..63 ]
    let full = (rosterOf [ 1 ]).Merge(1UL<node>, rosterOf [ 2..65 ], removed)
    Assert.Equal((rosterOf [ 1..65 ]).Text, Roster.Parse(full.Text).Text)

    Assert.Equal(
        (rosterOf [ 1; 64; 65; 66 ]).Text,
        full.Merge(1UL<node>, rosterOf [ 66 ], removed).Text
    )

    Assert.Same(full, full.Merge(1UL<node>, rosterOf [ 66 ], nodes []))

[<Fact>]
let ``malformed and oversized rosters are rejected`` () =
    for text in [ ""; "1"; "1=x"; "1=a,"; "1=a,1=b"; "1=a=b"; (rosterOf [ 1..66 ]).Text ] do
        Assert.Null(Roster.Parse text)
