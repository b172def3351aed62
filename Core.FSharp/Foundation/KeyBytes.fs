// Keys as stored in trees (exact arrays), keys as passed by callers (slices of their buffers), and key
// intervals in etcd's notation. Keys sort by unsigned bytes, with a prefix first.
namespace Kv.Core

open System
open System.Runtime.InteropServices

/// A key in a tree: exactly one array that never changes. It is a struct so that generic code is specialized
/// for it and its arrays need no covariance checks.
[<Struct; NoEquality; NoComparison>]
type internal KeyBytes =
    val Array: byte[]
    new(array) = { Array = array }

/// A key inside an array that belongs to a caller or a page.
[<Struct; NoEquality; NoComparison>]
type internal KeySlice =
    val Array: byte[]
    val Offset: int
    val Length: int

    new(array, offset, length) =
        {
            Array = array
            Offset = offset
            Length = length
        }

    new(array: byte[]) =
        {
            Array = array
            Offset = 0
            Length = array.Length
        }

    /// Copies the bytes of `memory` only if they are not in an array.
    static member Of(memory: ReadOnlyMemory<byte>) : KeySlice =
        let mutable segment = Unchecked.defaultof<ArraySegment<byte>>

        if MemoryMarshal.TryGetArray(memory, &segment) && not (isNull segment.Array) then
            KeySlice(segment.Array, segment.Offset, segment.Count)
        else
            KeySlice(memory.ToArray())

    member this.Span: ReadOnlySpan<byte> =
        ReadOnlySpan<byte>(this.Array, this.Offset, this.Length)

[<RequireQualifiedAccess>]
module internal KeyOrder =
    let inline compare (slice: KeySlice) (key: KeyBytes) : int =
        MemoryExtensions.SequenceCompareTo(slice.Span, ReadOnlySpan<byte>(key.Array))

    let inline compareSlices (left: KeySlice) (right: KeySlice) : int =
        MemoryExtensions.SequenceCompareTo(left.Span, right.Span)

/// A single key, or all keys from `Lower` (inclusive) to `Upper` (exclusive, if bounded).
[<Struct; NoEquality; NoComparison>]
type internal KeyRange =
    val Lower: KeySlice
    val Upper: KeySlice
    /// The range contains only the key `Lower`.
    val IsSingle: bool
    /// If false, the range has no end and `Upper` is ignored.
    val IsBounded: bool

    private new(lower, upper, isSingle, isBounded) =
        {
            Lower = lower
            Upper = upper
            IsSingle = isSingle
            IsBounded = isBounded
        }

    /// Converts etcd's notation: an empty end means the single key, and "\0" means everything from `key` on.
    /// An end that is not above `key` makes the interval empty.
    static member Of(key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>) : KeyRange =
        let lower = KeySlice.Of key

        if rangeEnd.Length = 0 then
            KeyRange(lower, lower, true, false)
        elif rangeEnd.Length = 1 && rangeEnd.Span[0] = 0uy then
            KeyRange(lower, lower, false, false)
        else
            KeyRange(lower, KeySlice.Of rangeEnd, false, true)
