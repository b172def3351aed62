// Measures allocations, for tests that limit them.
module Kv.Core.Tests.Allocations

open System

let private Tries = 5

/// Bytes allocated by an action. A garbage collection during the action also counts the unused part of the
/// thread's 8 KiB allocation buffer, so this returns the minimum of several attempts.
let ofAction (action: unit -> unit) : int64 =
    let measure _ =
        let before = GC.GetAllocatedBytesForCurrentThread()
        action ()
        GC.GetAllocatedBytesForCurrentThread() - before

    Seq.init Tries measure |> Seq.min
