// The ids of the latest changes, by which a repeated request is recognized.
namespace Kv.Core.Changes

open System
open Kv.Core

[<NoEquality; NoComparison>]
type internal ChangeIds = {
    /// The revision that each change reported.
    Revisions: Map<Guid, Revision>
    /// The same ids, oldest first.
    Order: Fifo<Guid>
    /// The revision of the newest id that was dropped; 0 if none was.
    Forgotten: Revision
}

[<RequireQualifiedAccess>]
module internal ChangeIds =
    /// A client repeats a change within seconds, and every snapshot contains all ids.
    [<Literal>]
    let CountMax = 4_096

    let empty: ChangeIds = {
        Revisions = Map.empty
        Order = Fifo<Guid>.Empty
        Forgotten = 0L
    }

    /// The revision of the change with this id; 0 if it is not known.
    let find (id: Guid) (ids: ChangeIds) : Revision =
        defaultArg (ids.Revisions.TryFind id) 0L

    /// For a change whose id is not known: true if its first attempt may be among the dropped ids.
    let mayHaveForgotten (request: ChangeRequest) (ids: ChangeIds) : bool =
        request.Id <> Guid.Empty
        && request.AfterRevision > 0L
        && request.AfterRevision < ids.Forgotten

    /// Adds an id that is not known, and drops the oldest one if there are too many.
    let add (id: Guid) (revision: Revision) (ids: ChangeIds) : ChangeIds =
        let revisions = ids.Revisions.Add(id, revision)
        let order = ids.Order.Enqueue id

        if order.Count <= CountMax then
            {
                ids with
                    Revisions = revisions
                    Order = order
            }
        else
            {
                Revisions = revisions.Remove order.Oldest
                Order = order.Dequeue()
                Forgotten = revisions[order.Oldest]
            }
