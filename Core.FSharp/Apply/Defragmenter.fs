// Compacts the memory of a state in small steps, which the garbage collector can do only with all threads
// stopped. A write replaces a leaf of each tree, and leaves a few objects that live much longer. In a large
// store, those separate the dead leaves into gaps that are too small to be used again. Copying the trees
// brings these objects together and lets the gaps merge.
namespace Kv.Core.Apply

open Kv.Core
open Kv.Core.Mvcc

/// Copies the changed parts of the trees, round after round. Readers cannot tell the result from the state
/// before. Use it on one thread.
[<Sealed>]
type Defragmenter() =
    /// A round over n rows takes n / 16 changes at most, each of which leaves about 750 bytes of garbage.
    [<Literal>]
    static let ItemsPerChange = 16L

    let keys = CopyCursor()
    let history = CopyCursor()
    let mutable seen = 0L

    /// Ignores the changes up to this state.
    member _.Skip(state: StoreState) : unit = seen <- state.Data.Space.Pages.Changes

    /// Copies in proportion to the rows that were added, moved or removed since the last call.
    member this.Step(state: StoreState) : StoreState =
        let space = state.Data.Space
        let credit = ItemsPerChange * max 0L (space.Pages.Changes - seen)
        this.Skip state
        keys.Credit <- keys.Credit + credit
        history.Credit <- history.Credit + credit

        if keys.Credit <= 0L && history.Credit <= 0L then
            state
        else
            let token = EditToken()

            StoreState {
                state.Data with
                    Space = {
                        space with
                            Keys = space.Keys.Copy(token, keys, Versions.copy)
                            History = space.History.Copy(token, history, id)
                    }
            }
