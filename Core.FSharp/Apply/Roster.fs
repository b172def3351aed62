// Recognizes different histories under one cluster id. A second history needs a majority, so it includes a
// member of the first one that has lost its data. That member's data directory then has another id.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open System.Globalization
open Kv.Core
open Kv.Core.Raft

/// The result of comparing this member's roster with a peer's.
type RosterVerdict =
    | Compatible = 0
    /// This member has served from a directory that it no longer has.
    | OwnDataLost = 1
    /// The same for the peer, unless its roster was delayed until after it chose its id; see `IsChosenBy`.
    | PeerDataLost = 2
    /// Some member has served from two directories, and each side knows another one.
    | OtherHistory = 3

/// The random id of each member's data directory, as far as it is known. A member chooses its id once, after
/// it has published itself, and reveals it only when it is durable. So rosters may be incomplete, but they
/// contradict each other only after a loss of data.
[<Sealed; AllowNullLiteral>]
type Roster private (directories: Map<NodeId, uint64>) =
    /// Maximum number of other members. A roster must fit in an HTTP header.
    [<Literal>]
    static let OthersMax = 64

    [<Literal>]
    static let NoMembers = "none"

    let text =
        let hex (id: uint64) =
            id.ToString("x", CultureInfo.InvariantCulture)

        if directories.IsEmpty then
            NoMembers
        else
            directories
            |> Seq.map (fun pair -> hex (uint64 pair.Key) + "=" + hex pair.Value)
            |> String.concat ","

    static member Empty = Roster Map.empty

    /// Reads `Text`. Returns null if it is malformed.
    static member Parse(text: string) : Roster =
        let number (digits: string) =
            UInt64.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)

        let pair (word: string) =
            match Array.map number (word.Split('=', 2)) with
            | [| (true, id); (true, directory) |] -> Some(id * 1UL<node>, directory)
            | _ -> None

        let roster =
            Roster(text.Split(',', OthersMax + 1) |> Array.choose pair |> Map.ofArray)

        if roster.Text = text then roster else null

    /// True if a majority of the voters has another history, so this member can never reach a quorum.
    static member IsOutvoted(configuration: Configuration, strangers: NodeId[]) : bool =
        let against =
            configuration.Voters |> Array.filter (fun id -> Array.contains id strangers)

        against.Length > configuration.Voters.Length / 2

    member private _.Directories = directories

    /// `MEMBER=DIRECTORY,...` in hexadecimal. Equal rosters have the same text.
    member _.Text: string = text

    member _.Contains(id: NodeId) : bool = directories.ContainsKey id

    /// True if this process of a member has chosen the id of its directory, which is that of the process. Its
    /// earlier requests lack the id, and may still be on their way, but it has not lost its data.
    member _.IsChosenBy(id: NodeId, processId: uint64) : bool =
        directories.TryFind id = Some processId

    member _.With(id: NodeId, directory: uint64) : Roster = Roster(directories.Add(id, directory))

    /// The members whose directories differ between the rosters.
    member _.Conflicts(theirs: Roster) : NodeId[] =
        directories.Keys
        |> Seq.filter (fun id -> theirs.Contains id && theirs.Directories[id] <> directories[id])
        |> Seq.toArray

    /// Decides whether the member `self`, which has this roster, may accept anything from a peer.
    member this.Judge(self: NodeId, peer: NodeId, theirs: Roster) : RosterVerdict =
        if theirs.Contains self && not (this.Contains self) then
            RosterVerdict.OwnDataLost
        elif this.Conflicts(theirs).Length > 0 then
            RosterVerdict.OtherHistory
        elif this.Contains peer && not (theirs.Contains peer) then
            RosterVerdict.PeerDataLost
        else
            RosterVerdict.Compatible

    /// Adds the members of a compatible roster. Removed members still identify the history, so they stay
    /// until the roster is full. Returns this roster if dropping them does not make enough room.
    member this.Merge(self: NodeId, theirs: Roster, removed: IReadOnlyList<NodeId>) : Roster =
        let fits (known: Map<NodeId, uint64>) = known.Remove(self).Count <= OthersMax
        let all = Map.foldBack Map.add directories theirs.Directories

        if fits all then
            Roster all
        else
            let current =
                all |> Map.filter (fun id _ -> id = self || not (Seq.contains id removed))

            if fits current then Roster current else this
