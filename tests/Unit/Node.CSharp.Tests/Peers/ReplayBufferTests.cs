using Kv.Node.Peers;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class ReplayBufferTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(100_000)]
    [InlineData(128 << 10)]
    public async Task The_kept_bytes_can_be_read_again_wherever_the_stream_stands(int keptBytes)
    {
        var (random, content) = (new Random(Harness.TestSeed.Value), new byte[1_000_000]);
        random.NextBytes(content);
        var buffer = new ReplayBuffer(new MemoryStream(content), keptBytes);
        while (!(await buffer.ReadAsync(buffer.Length, default)).IsEmpty)
        {
            var oldest = Math.Max(0, buffer.Length - keptBytes);
            Assert.Equal(
                (false, true, false),
                (buffer.Has(oldest - 1), buffer.Has(oldest), buffer.Has(buffer.Length + 1)));
            for (var at = oldest; at < buffer.Length;)
            {
                var piece = await buffer.ReadAsync(at, default);
                Assert.True(piece.Span.SequenceEqual(content.AsSpan((int)at, piece.Length)), $"at {at}");
                at += piece.Length;
            }
        }

        Assert.Equal(content.Length, buffer.Length);
    }
}
