// The login tokens of users who have signed out. A signed token is valid without any state, so members can
// refuse it only if they remember it until it expires.
namespace Kv.Core.Auth

/// A token that members must refuse. `Expiry` is in seconds since 1970.
[<Sealed>]
type EndedToken(user: string, digest: string, expiry: int64) =
    member _.User = user
    member _.Digest = digest
    member _.Expiry = expiry

/// The expiry of each ended token, by user and digest.
type internal EndedTokens = Map<string, Map<string, int64>>

[<RequireQualifiedAccess>]
module internal EndedTokens =
    /// One user cannot fill the list for all others.
    [<Literal>]
    let PerUserMax = 1_000

    [<Literal>]
    let CountMax = 20_000

    /// A token stays listed for a day after its expiry, because the members' clocks and settings may differ.
    [<Literal>]
    let MarginSeconds = 86_400L

    let private ofUser (user: string) (ended: EndedTokens) : Map<string, int64> =
        defaultArg (Map.tryFind user ended) Map.empty

    let add (ended: EndedTokens) (token: EndedToken) : EndedTokens =
        Map.add token.User (Map.add token.Digest token.Expiry (ofUser token.User ended)) ended

    let withoutExpired (now: int64) (ended: EndedTokens) : EndedTokens =
        ended
        |> Map.map (fun _ -> Map.filter (fun _ expiry -> expiry >= now - MarginSeconds))
        |> Map.filter (fun _ tokens -> not tokens.IsEmpty)

    let hasSpace (user: string) (ended: EndedTokens) : bool =
        (ofUser user ended).Count < PerUserMax
        && Seq.sumBy Map.count ended.Values < CountMax

    /// Sorted by user, then by digest.
    let all (ended: EndedTokens) : EndedToken seq =
        seq {
            for KeyValue(user, tokens) in ended do
                for KeyValue(digest, expiry) in tokens do
                    EndedToken(user, digest, expiry)
        }
