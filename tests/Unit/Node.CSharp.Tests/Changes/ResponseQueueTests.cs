using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Changes;

public sealed class ResponseQueueTests
{
    [Fact]
    public async Task A_full_queue_of_disk_reads_does_not_invite_clients_to_repeat_a_write()
    {
        var disk = new TaskCompletionSource<int>();
        var threads = new ProcessThreads();
        List<Task> reads = [];

        var refusal = Assert.Throws<EtcdException>(FillQueue);

        disk.SetResult(0);
        await Task.WhenAll(reads);
        Assert.Equal(EtcdErrors.ResponseQueueFull.Message, refusal.Message);

        void FillQueue()
        {
            while (true)
            {
                reads.Add(threads.ReadAsync(disk.Task.GetAwaiter().GetResult));
            }
        }
    }
}
