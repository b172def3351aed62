using System.Buffers;
using System.Text;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Api.Kv;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;

namespace Kv.Node.Tests.Grpc;

public sealed class NestedTxnCostTests
{
    [Fact]
    public void Ten_times_the_nested_transactions_read_their_keys_less_than_twenty_times_as_often() =>
        Assert.InRange(KeyReads(2_000), 1, 20 * KeyReads(200));

    private static long KeyReads(int count)
    {
        var keys = Enumerable.Range(0, count).Select(i => new CountedKey($"d{i:d5}")).ToList();
        var nested = keys.Select((key, i) => new RequestOp
        {
            RequestTxn = Then(
                new() { RequestDeleteRange = new() { Key = UnsafeByteOperations.UnsafeWrap(key.Memory) } },
                Put($"p{i}")),
        });
        TxnMessages.ToCore(new TxnRequest { Success = { nested } }, operationsMax: int.MaxValue);
        return keys.Sum(key => key.Reads);
    }

    private sealed class CountedKey(string text) : MemoryManager<byte>
    {
        private readonly byte[] _bytes = Encoding.ASCII.GetBytes(text);

        public long Reads { get; private set; }

        public override Span<byte> GetSpan()
        {
            Reads++;
            return _bytes;
        }

        public override System.Buffers.MemoryHandle Pin(int elementIndex = 0) =>
            throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
        }
    }
}
