using System.Buffers;
using System.IO.Pipelines;

namespace Fuzz.Parsers;

/// <summary>Splits bytes like a network does. The first byte of an input determines where.</summary>
internal static class Pieces
{
    private const int PiecesMax = 100;

    /// <summary>Splits bytes in a way that depends only on the seed.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Cut(ReadOnlyMemory<byte> bytes, byte seed)
    {
        // Limit the number of parts, since many parts of a long input would take most of the time.
        var random = new Random(seed);
        var most = 1 + (seed % 5 * 40) + (bytes.Length / PiecesMax);
        while (!bytes.IsEmpty)
        {
            var length = Math.Min(random.Next(1, most + 1), bytes.Length);
            yield return bytes[..length];
            bytes = bytes[length..];
        }
    }

    /// <summary>Joins all parts to a sequence of segments.</summary>
    public static ReadOnlySequence<byte> Sequence(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        Segment? first = null;
        Segment? last = null;
        foreach (var piece in pieces)
        {
            last = new Segment(piece, last);
            first ??= last;
        }

        return first is null ? ReadOnlySequence<byte>.Empty : new ReadOnlySequence<byte>(first, 0, last!, last!.Memory.Length);
    }

    /// <summary>Creates a pipe that returns one more part with each read.</summary>
    public static PipeReader Reader(IEnumerable<ReadOnlyMemory<byte>> pieces) => new PieceReader(pieces);

    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public Segment(ReadOnlyMemory<byte> memory, Segment? before)
        {
            Memory = memory;
            if (before is not null)
            {
                before.Next = this;
                RunningIndex = before.RunningIndex + before.Memory.Length;
            }
        }
    }

    private sealed class PieceReader(IEnumerable<ReadOnlyMemory<byte>> pieces) : PipeReader
    {
        private readonly Queue<ReadOnlyMemory<byte>> _coming = new(pieces);
        private readonly List<ReadOnlyMemory<byte>> _waiting = [];
        private ReadOnlySequence<byte> _given;
        private bool _isMoreWanted = true;

        public override bool TryRead(out ReadResult result)
        {
            if (_isMoreWanted && _coming.TryDequeue(out var piece))
            {
                _waiting.Add(piece);
            }

            _given = Sequence(_waiting);
            result = new ReadResult(_given, isCanceled: false, isCompleted: _coming.Count == 0);
            return true;
        }

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            TryRead(out var result);
            return new(result);
        }

        public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
        {
            _isMoreWanted = _given.Slice(examined).IsEmpty;
            var left = _given.Slice(consumed);
            _waiting.Clear();
            foreach (var memory in left)
            {
                _waiting.Add(memory);
            }
        }

        public override void CancelPendingRead()
        {
        }

        public override void Complete(Exception? exception = null)
        {
        }
    }
}
