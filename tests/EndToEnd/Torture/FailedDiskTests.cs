// Tests the errors that clients receive when a node exits because of a disk failure.
using System.Collections.Concurrent;
using Etcdserverpb;
using Grpc.Core;
using Harness;
using Torture.Hosts;
using Torture.Workload;
using Xunit;

namespace Torture;

public sealed class FailedDiskTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-failed-disk-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_node_whose_sync_failed_breaks_off_its_calls_and_answers_none_with_an_error_of_its_own()
    {
        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        using var system = new Interposer(await Interposer.BuildAsync(_directory), Path.Combine(_directory, "orders"));
        using var node = ServerProcess.Start(
            Tools.KvNode,
            [
                "--data-dir", Path.Combine(_directory, "data"), "--listen-client-urls", url, "--advertise-client-urls", url,
                "--listen-peer-urls", $"http://127.0.0.1:{ports[1]}",
            ],
            system.Environment);
        await node.WhenReadyAsync();
        using var client = new Client(url);

        // Many parallel calls, including slow first ones, so that some are pending when the node exits. All syncs fail from here
        // on, because a single failure may affect the creation of the next segment, which is only retried.
        system.SyncsToFail = 1_000;
        node.Pause();
        var errors = new ConcurrentQueue<Status>();
        var putting = Enumerable.Range(0, 300).Select(_ => PutUntilItEndsAsync()).ToArray();
        node.Resume();
        Assert.Equal(1, await node.WhenExitedAsync());
        Assert.Contains("Input/output error", node.Log, StringComparison.Ordinal);
        // The stack trace names its methods, also in the native build.
        Assert.Matches(@" at Kv\.Node\.[\w.]+\(", node.Log);
        await Task.WhenAll(putting);
        Assert.NotEmpty(errors);
        Assert.DoesNotContain(errors, status => status.StatusCode == StatusCode.Unknown);

        async Task PutUntilItEndsAsync()
        {
            while (!node.HasExited)
            {
                try
                {
                    await client.Kv.PutAsync(new PutRequest { Key = MessageMapping.Bytes("k") }, deadline: Caller.Deadline);
                }
                catch (RpcException e)
                {
                    errors.Enqueue(e.Status);
                }
            }
        }
    }
}
