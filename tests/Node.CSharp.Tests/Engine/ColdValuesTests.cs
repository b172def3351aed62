using Kv.Core.Mvcc;
using Kv.Node.Api.Kv;
using Kv.Node.Platform.Threads;
using Kv.Node.Protos;
using Xunit;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests responses whose values the operating system does not have in memory.</summary>
public sealed class ColdValuesTests
{
    [Fact]
    public async Task A_streamed_range_requests_all_cold_values_of_a_message_before_it_waits_for_one()
    {
        var file = new ColdFile(cachedOffset: 20);
        Row[] rows = [RowAt(file, 30), RowAt(file, 20), RowAt(file, 10)];
        var chunks = new RangeChunks(new RangeReply(2, rows, rows.Length, false), new ResponseHeader(), keysOnly: false, ProcessThreads.Instance);

        var chunk = await chunks.TryTakeAsync();

        Assert.Equal<byte>([30, 20, 10], chunk!.Kvs.SelectMany(row => row.Value));
        Assert.Equal(["prefetch 30", "prefetch 10", "read 30", "read 10"], file.Calls);
    }

    private static Row RowAt(ColdFile file, long offset) =>
        new Row(new byte[1], new byte[1], 2, 2, 0, 1, 0, isTombstone: false).MovedTo(new DiskValue(file, offset, 0));

    /// <summary>Each value consists of its offset.</summary>
    private sealed class ColdFile(long cachedOffset) : IValueFile
    {
        public List<string> Calls { get; } = [];

        public long Number => 1;

        public void Prefetch(long offset, int length) => Calls.Add($"prefetch {offset}");

        public void Read(long offset, uint crc, long revision, long subRevision, Span<byte> into)
        {
            Calls.Add($"read {offset}");
            into.Fill((byte)offset);
        }

        public bool TryRead(long offset, uint crc, Span<byte> into, bool waits)
        {
            into.Fill(offset == cachedOffset ? (byte)offset : default);
            return offset == cachedOffset;
        }
    }
}
