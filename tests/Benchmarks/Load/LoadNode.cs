using System.Globalization;
using Harness;

namespace Load;

/// <summary>A running kvnode under load, with its own process and directory.</summary>
internal sealed class LoadNode : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-load-");
    private readonly HttpClient _http = new();
    private readonly ServerProcess _process;

    private LoadNode()
    {
        var ports = Ports.Free(2);
        Url = $"http://127.0.0.1:{ports[0]}";
        PeerUrl = $"http://127.0.0.1:{ports[1]}";
        _process = ServerProcess.Start(Tools.KvNode,
        [
            "--data-dir", Path.Combine(_directory.FullName, "data"), "--log-level", "warn",
            "--listen-client-urls", Url, "--advertise-client-urls", Url,
            "--listen-peer-urls", PeerUrl,
        ]);
    }

    public string Url { get; }

    public string PeerUrl { get; }

    /// <summary>The current resident memory in bytes.</summary>
    public long ResidentBytes => long.Parse(
        File.ReadLines($"/proc/{_process.Pid}/status").First(line => line.StartsWith("VmRSS:", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) * 1024;

    public TimeSpan ProcessorTime => _process.ProcessorTime;

    /// <summary>The number of log syncs that took longer than 16 ms, which depends on the disk.</summary>
    public async Task<double> SlowSyncsAsync()
    {
        var scrape = await Scrape.OfAsync(_http, Url);
        return scrape["etcd_disk_wal_fsync_duration_seconds_count"] - scrape["etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.016\"}"];
    }

    public static async Task<LoadNode> StartAsync()
    {
        var node = new LoadNode();
        for (var i = 0; i < 300; i++)
        {
            try
            {
                if ((await node._http.GetAsync(node.Url + "/health")).IsSuccessStatusCode)
                {
                    return node;
                }
            }
            catch (HttpRequestException)
            {
                // The node is not ready yet.
            }

            await Task.Delay(100);
        }

        node.Dispose();
        throw new InvalidOperationException($"the node did not start:\n{node._process.Log}");
    }

    public async Task<double> MetricAsync(string name) => (await Scrape.OfAsync(_http, Url))[name];

    public void Dispose()
    {
        _process.Dispose();
        _http.Dispose();
        _directory.Delete(recursive: true);
    }
}
