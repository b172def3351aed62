// Lets the host share long work between two threads. The result does not depend on whether it does.
namespace Kv.Core

open System
open System.Collections.Generic

/// May start work on another thread. The work is complete once the returned action has been called and has returned.
type Fork = delegate of work: Action -> Action

[<RequireQualifiedAccess>]
module internal Forks =
    /// Leaves all work to the calling thread.
    let inTurn () = Fork id

/// Passes items to a consumer, which processes one batch while the next is being filled.
[<Sealed>]
type internal Pipeline<'T>(fork: Fork, consume: Action<List<'T>>) =
    /// A batch takes about a millisecond, and stays in the processor's cache.
    [<Literal>]
    let BatchSize = 8_192

    let mutable filling = List<'T>()
    let mutable passed = List<'T>()
    let mutable join = Action ignore

    member _.Add(item: 'T) : unit =
        filling.Add item

        if filling.Count = BatchSize then
            join.Invoke()
            let full = filling
            filling <- passed
            filling.Clear()
            passed <- full
            join <- fork.Invoke(Action(fun () -> consume.Invoke full))

    /// Returns when all items have been consumed.
    member _.Drain() : unit =
        join.Invoke()
        join <- Action ignore
        consume.Invoke filling
        filling.Clear()
