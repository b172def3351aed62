using Harness;

namespace Bench.Scenarios;

/// <summary>A running kvnode under load, with its own process and directory.</summary>
internal sealed class LoadNode : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Plan(1, "--log-level", "warn");
    private readonly HttpClient _http = new();
    private readonly ServerProcess _process;

    private LoadNode() => _process = _cluster.Nodes[0].Start();

    public string Url => _cluster.Nodes[0].ClientUrl;

    public string PeerUrl => _cluster.Nodes[0].PeerUrl;

    public long ResidentBytes => _process.ResidentBytes;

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
        _cluster.Dispose();
        _http.Dispose();
    }
}
