using System.Threading.Channels;
using Kv.Node.Engine.Leases;
using Kv.Node.Platform.Threads;
using Xunit;

namespace Kv.Node.Tests.Leases;

public sealed class RenewalBatchesTests
{
    [Fact]
    public async Task A_renewal_does_not_take_the_response_to_an_earlier_renewal_of_the_same_lease()
    {
        var responses = Channel.CreateUnbounded<long[]>();
        var batches =
            new RenewalBatches(ProcessThreads.Instance, _ => responses.Reader.ReadAsync().AsTask(), () => 10);
        var (earlier, later) = (batches.RenewAsync(5), batches.RenewAsync(5));

        await responses.Writer.WriteAsync([60]);
        await responses.Writer.WriteAsync([0]);

        Assert.Equal(60, await earlier.WaitAsync(Eventually.TimeLimit));
        Assert.Equal(0, await later.WaitAsync(Eventually.TimeLimit));
    }
}
