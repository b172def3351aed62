// A network that drops packets reports no error, so members must detect it themselves, and quickly: a connection that was
// interrupted for long takes as long to recover.
using Harness;
using Torture.Hosts;
using Xunit;

namespace Torture;

[Collection(nameof(TestHosts))]
public sealed class PartitionTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-partition-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_stream_that_is_cut_off_in_the_middle_is_given_up()
    {
        using var hosts = await TestHosts.MakeAsync(2);
        using var filter = new PacketFilter(hosts, _directory);
        using var first = Start(hosts, 0);
        using var second = Start(hosts, 1);
        await first.WhenReadyAsync();
        await second.WhenReadyAsync();
        var before = first.Log.Length;

        await filter.BlockAsync(0, 1);
        await filter.BlockAsync(1, 0);

        await Eventually.Holds(() => first.Log[before..].Contains("is unreachable", StringComparison.Ordinal), "the other member is considered unreachable");
    }

    private ServerProcess Start(TestHosts hosts, int host) => hosts.Start(host, Tools.KvNode,
    [
        "--name", $"n{host}", "--data-dir", Path.Combine(_directory, $"n{host}"),
        "--listen-client-urls", Url(host, 2379), "--advertise-client-urls", Url(host, 2379),
        "--listen-peer-urls", Url(host, 2380), "--initial-advertise-peer-urls", Url(host, 2380),
        "--initial-cluster", $"n0={Url(0, 2380)},n1={Url(1, 2380)}",
    ]);

    private static string Url(int host, int port) => $"http://{TestHosts.AddressOf(host)}:{port}";
}
