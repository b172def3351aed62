// Fixed limits of the core, each with the reason for its value. Settings that operators can change are in
// `RaftOptions` and in the host.
namespace Kv.Core

[<RequireQualifiedAccess>]
module internal Limits =
    /// Overhead of an entry in memory and on the wire, in addition to its data. It keeps messages with very
    /// many tiny entries within the maximum message size.
    let entryOverheadBytes = 16

    /// Maximum number of reads that wait for an index on one member. Further reads are refused with a request
    /// to retry: a leader without a quorum must not collect an unlimited number of them.
    let readsWaitingMax = 65_536

    /// Larger terms, indexes and revisions are invalid. No cluster lives long enough to reach this value, and
    /// sums of valid numbers cannot overflow.
    let countMax = 1UL <<< 62

    /// While a follower catches up, the log tail may grow to this multiple of its byte limit. This keeps the
    /// entries after the follower's snapshot; without them it would need one snapshot after another.
    let catchUpBytesFactor = 4

    /// The same multiple for the number of entries. Small entries arrive fast: a snapshot transfer may take
    /// as long as 200,000 of them.
    let catchUpEntriesFactor = 50

    /// Removed entries may stay in memory, in chunks that they share with later entries, until they exceed
    /// the size of the remaining ones by this much. Freeing them copies the remaining entries.
    let droppedBytesMax = 4L <<< 20

    /// A stalled member accepts no more entries once this many bytes are not applied. That is twice what a
    /// leader keeps in flight, so a disk that is only slow causes no repeated appends.
    let stalledBytesMax = 32L <<< 20

    /// The same limit for unfinished writes. Even an empty append adds one, which holds the response.
    let stalledWritesMax = 16_384UL

    /// An entry of this size takes noticeable time to write and to apply. Ordinary requests are smaller.
    let largeEntryBytes = 2L <<< 20

    /// A larger probe is repeated without its entries. The first one may still be on its way, and a copy per
    /// heartbeat would fill a thin link.
    let repeatedProbeBytesMax = 4L <<< 10
