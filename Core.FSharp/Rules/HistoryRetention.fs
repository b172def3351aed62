// How much history the automatic retention keeps. Settings change rarely, so their history is small,
// and last week's mistake can be undone without a backup.
namespace Kv.Core.Rules

open System
open Kv.Core.Apply

[<AbstractClass; Sealed>]
type HistoryRetention private () =
    [<Literal>]
    static let SmallBytes = 67_108_864L

    /// A history that takes this fraction of the store's limit is not small.
    [<Literal>]
    static let LimitShare = 10L

    static member Shortest = TimeSpan.FromHours 24.0
    static member Longest = TimeSpan.FromDays 30.0

    /// The period to keep in this state. `limitBytes` is the limit of the store; 0 if it has none.
    static member For(state: StoreState, limitBytes: int64) : TimeSpan =
        let small =
            if limitBytes > 0L then
                min SmallBytes (limitBytes / LimitShare)
            else
                SmallBytes

        // Compacted rows count until they are removed, and must not cost the remaining history.
        if state.RowBytes - state.LiveBytes < small || not state.IsSwept then
            HistoryRetention.Longest
        else
            HistoryRetention.Shortest
