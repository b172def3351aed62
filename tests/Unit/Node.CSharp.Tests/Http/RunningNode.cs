using Grpc.Net.Client;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Hosting;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Values;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Http;

/// <summary>A complete node in this process, with free ports and its own directory.</summary>
internal sealed class RunningNode : IAsyncDisposable
{
    public static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    /// <summary>All values move to small files immediately, so that every test of the API also reads from disk.</summary>
    private static readonly ValueOptions ValuesOnDisk = new()
    {
        LargeBytes = 1,
        FreshBytes = 0,
        StepBytes = 1,
        FileBytes = 100_000,
        WasteBytes = 400_000,
        ReleaseInterval = TimeSpan.FromSeconds(1),
    };

    private readonly DirectoryInfo _directory;
    private readonly NodeParts _parts;

    private RunningNode(DirectoryInfo directory, NodeParts parts)
    {
        _directory = directory;
        _parts = parts;
        var url = new Uri(parts.ClientAddresses);
        Http = new HttpClient { BaseAddress = url, Timeout = TimeLimit };
        Channel = GrpcChannel.ForAddress(url, new GrpcChannelOptions { MaxReceiveMessageSize = null });
    }

    public HttpClient Http { get; }

    public GrpcChannel Channel { get; }

    public NodeEngine Engine => _parts.Engine;

    public string DataDirectory => _directory.FullName;

    /// <param name="hasQuorum">False for one member of a cluster of three without the others, so that there is no leader.</param>
    /// <param name="configure">Changes the options.</param>
    /// <param name="beforeClients">Called with the address for metrics before the client port opens.</param>
    public static async Task<RunningNode> StartAsync(
        bool hasQuorum = true, Func<NodeOptions, NodeOptions>? configure = null,
        Func<string, Task>? beforeClients = null, IBackupStore? backup = null,
        IDisk? disk = null)
    {
        var directory = Directory.CreateTempSubdirectory("kv-api-");
        var names = hasQuorum ? new[] { "n1" } : ["n1", "n2", "n3"];
        var options = new NodeOptions
        {
            Name = "n1",
            DataDir = directory.FullName,
            ListenClientUrls = [new("http://127.0.0.1:0")],
            ListenPeerUrls = [new("http://127.0.0.1:0")],
            InitialAdvertisePeerUrls = [new("http://127.0.0.1:1")],
            InitialCluster = [.. names.Select((name, i) => new InitialMember(name, [new($"http://127.0.0.1:{i + 1}")]))],
            HeartbeatInterval = TimeSpan.FromMilliseconds(20),
            ElectionTimeout = TimeSpan.FromMilliseconds(200),
        };
        options = configure?.Invoke(options) ?? options;
        var storage = await NodeStorage.OpenAsync(
            options, new NoClusters(), disk ?? new PhysicalDisk(), HostServices.OfProcess,
            NullLogger.Instance, CancellationToken.None, values: ValuesOnDisk);
        storage.Backup = backup;
        var parts = new NodeParts(options, NodeTls.None, storage, new NodeMetrics(), NullLoggerFactory.Instance);
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        await parts.StartPeersAsync(timeLimit.Token);
        parts.Engine.Start();
        if (hasQuorum)
        {
            await parts.Engine.PublishAsync(timeLimit.Token);
        }

        if (beforeClients is not null)
        {
            await parts.StartMonitoringAsync(timeLimit.Token);
            await beforeClients(parts.MonitoringAddresses.Single());
        }

        await parts.StartClientsAsync(timeLimit.Token);
        return new RunningNode(directory, parts);
    }

    /// <summary>Posts JSON.</summary>
    /// <returns>The status and the body.</returns>
    public async Task<(int Status, string Body)> PostAsync(string path, string json)
    {
        using var content = new StringContent(json);
        using var response = await Http.PostAsync(new Uri(path, UriKind.Relative), content);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async Task<(int Status, string Body)> GetAsync(string path)
    {
        using var response = await Http.GetAsync(new Uri(path, UriKind.Relative));
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public Task StopClientsAsync() => _parts.StopClientsAsync(new CancellationTokenSource(TimeLimit).Token);

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        Http.Dispose();
        await _parts.DisposeAsync().AsTask().WaitAsync(TimeLimit);
        _directory.Delete(recursive: true);
    }
}

/// <summary>One node for all tests of a class.</summary>
public sealed class NodeFixture : IAsyncLifetime
{
    internal RunningNode Node { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Node = await RunningNode.StartAsync();

    public ValueTask DisposeAsync() => Node.DisposeAsync();
}
