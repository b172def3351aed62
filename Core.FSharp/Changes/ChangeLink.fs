// How a revision relates to others. A link is stored at the end of its record's comment, after a zero
// character, so that every member that knows records can store it.
namespace Kv.Core.Changes

open System
open System.Globalization
open Kv.Core

[<Struct; NoComparison>]
type ChangeLink = {
    /// The first revision of the same command; 0 if this is the first.
    Continues: Revision
    /// The revision that this one reverts; 0 if it is not an undo.
    Undoes: Revision
    /// The command may have other revisions, which its client could not link.
    IsFragment: bool
}

[<RequireQualifiedAccess>]
module ChangeLinks =
    [<Literal>]
    let private Mark = '\000'

    /// All three fields with the largest revisions.
    [<Literal>]
    let private LengthMax = 65

    let private none = {
        Continues = 0L
        Undoes = 0L
        IsFragment = false
    }

    let private revisionIn (text: string) : Revision option =
        match Int64.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture) with
        | true, revision when revision > 0L -> Some revision
        | _ -> None

    let private addField (field: string) (link: ChangeLink) : ChangeLink option =
        match field.Split '=' with
        | [| "continues"; text |] ->
            revisionIn text |> Option.map (fun first -> { link with Continues = first })
        | [| "undoes"; text |] ->
            revisionIn text |> Option.map (fun undone -> { link with Undoes = undone })
        | [| "fragment" |] -> Some { link with IsFragment = true }
        | _ -> None

    /// Reads a text such as "continues=12,undoes=7".
    let private parse (text: string) : ChangeLink option =
        if text.Length > LengthMax then
            None
        else
            text.Split ','
            |> Array.fold (fun link field -> Option.bind (addField field) link) (Some none)

    let isValid (text: string) : bool = (parse text).IsSome

    /// Returns what a record stores for a comment and the valid text of a link.
    let attach (comment: string) (text: string) : string = $"{comment}{Mark}{text}"

    /// Returns the user's comment and the link of a record.
    let split (author: Author) : struct (string * ChangeLink) =
        let stored = author.Comment
        let mark = stored.LastIndexOf Mark

        let link =
            if mark < 0 then
                None
            else
                parse (stored.Substring(mark + 1))

        match link with
        | Some found -> struct (stored.Substring(0, mark), found)
        | None -> struct (stored, none)

    /// The first revision of the command that has made a revision.
    let firstOf (revision: Revision) (author: Author) : Revision =
        let struct (_, link) = split author
        if link.Continues > 0L then link.Continues else revision
