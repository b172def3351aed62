using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace Torture.Chart;

/// <summary>A real kube-apiserver, which stores its data in a kvnode, and the controllers that create pods.</summary>
public sealed class ControlPlane : IAsyncLifetime, IDisposable
{
    private readonly Stack<ServerProcess> _started = new();
    private HttpClient _api = null!;

    /// <summary>The working directory of commands. It has a link to the repository's deploy folder.</summary>
    public string Home { get; } = Directory.CreateTempSubdirectory("kv-chart-").FullName;

    public async Task InitializeAsync()
    {
        var (ports, token) = (Ports.Free(3), RandomNumberGenerator.GetHexString(32));
        var (server, store) = ($"https://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        using var authority = new TestCertificates(Home, "kubernetes");
        var serving = authority.IssueNode("apiserver");
        Directory.CreateSymbolicLink($"{Home}/deploy", $"{DocsPage.Repository}/deploy");
        await File.WriteAllTextAsync($"{Home}/tokens", $"{token},admin,admin,system:masters\n");
        await File.WriteAllTextAsync($"{Home}/kubeconfig", $$$"""
            apiVersion: v1
            kind: Config
            clusters: [{name: test, cluster: {server: "{{{server}}}", certificate-authority: "{{{authority.AuthorityFile}}}"}}]
            users: [{name: test, user: {token: "{{{token}}}"}}]
            contexts: [{name: test, context: {cluster: test, user: test, namespace: prod}}]
            current-context: test
            """);
        await Start(
            Tools.KvNode, $"--data-dir={Home}/store", $"--listen-client-urls={store}", $"--advertise-client-urls={store}",
            $"--listen-peer-urls=http://127.0.0.1:{ports[2]}").WhenReadyAsync();
        var apiServer = Start(
            $"{Tools.Kubernetes}/kube-apiserver", $"--etcd-servers={store}", "--bind-address=127.0.0.1", $"--secure-port={ports[0]}",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
            $"--tls-cert-file={serving.Certificate}", $"--tls-private-key-file={serving.Key}", $"--token-auth-file={Home}/tokens",
            $"--service-account-issuer={server}", $"--service-account-key-file={serving.Certificate}", $"--service-account-signing-key-file={serving.Key}",
            "--disable-admission-plugins=ServiceAccount,StorageObjectInUseProtection");

        _api = new HttpClient(TestCertificates.Trusting(authority.AuthorityFile))
        {
            BaseAddress = new Uri($"{server}/api/v1/namespaces/prod/"),
            DefaultRequestHeaders = { Authorization = new("Bearer", token) },
        };
        await Eventually.Holds(
            () => apiServer.HasExited ? throw new InvalidOperationException(apiServer.Log) : Probe.SucceedsAsync(_api, "/readyz"), "kube-apiserver is ready");
        Start(
            $"{Tools.Kubernetes}/kube-controller-manager", $"--kubeconfig={Home}/kubeconfig", "--secure-port=0", "--leader-elect=false",
            "--controllers=statefulset,job,disruption,garbagecollector");
        await RunAsync("kubectl create namespace prod && kubectl label namespace prod pod-security.kubernetes.io/{enforce,warn}=restricted");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _api?.Dispose();
        while (_started.TryPop(out var started))
        {
            started.Dispose();
        }

        Directory.Delete(Home, recursive: true);
    }

    /// <summary>Runs shell commands. The environment is empty, so that no variable can select another cluster.</summary>
    internal Task<CommandResult> TryAsync(string commands) => Command.TryAsync(
        "/usr/bin/env", "-i", "-C", Home, $"HOME={Home}", $"KUBECONFIG={Home}/kubeconfig", $"DOTNET_ROOT={Pod.DotnetRoot}",
        $"PATH={Tools.Kubernetes}:{Path.GetDirectoryName(Tools.KvNode)}:/usr/bin:/bin", "timeout", "5m", "bash", "-euo", "pipefail", "-c", commands);

    internal async Task<string> RunAsync(string commands)
    {
        var result = await TryAsync(commands);
        Assert.True(result.ExitCode == 0, $"{result.Error}{result.Output}exit code {result.ExitCode} of: {commands}");
        return result.Output;
    }

    internal async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await _api.GetStringAsync(path))!;

    internal async Task<JsonNode[]> ListAsync(string kind) => [.. (await GetAsync(kind))["items"]!.AsArray()!];

    internal async Task PatchAsync(string path, string patch)
    {
        using var content = new StringContent(patch, Encoding.UTF8, "application/merge-patch+json");
        using var response = await _api.PatchAsync(path, content);
        response.EnsureSuccessStatusCode();
    }

    private ServerProcess Start(string program, params string[] arguments)
    {
        var process = ServerProcess.Start(program, arguments);
        _started.Push(process);
        return process;
    }
}
