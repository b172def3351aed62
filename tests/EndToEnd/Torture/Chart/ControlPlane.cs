using System.Security.Cryptography;
using Harness;
using Xunit;

namespace Torture.Chart;

/// <summary>A real kube-apiserver, which stores its data in a kvnode, and its controllers.</summary>
public sealed class ControlPlane : IAsyncLifetime
{
    private const string Controllers = "statefulset,job,disruption,garbagecollector,namespace,endpointslice,"
        + "persistentvolume-binder,pvc-protection,pv-protection";

    private readonly Stack<ServerProcess> _started = new();

    public string Folder { get; } = Directory.CreateTempSubdirectory("kv-chart-").FullName;

    /// <summary>The administrator's login, which all parts of Kubernetes also use.</summary>
    public string KubeConfig => $"{Folder}/kubeconfig";

    public string AuthorityFile => $"{Folder}/kubernetes.pem";

    internal HttpClient Api { get; private set; } = null!;

    /// <summary>The namespace prod.</summary>
    internal Workspace Prod { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var ports = Ports.Free(3);
        var token = RandomNumberGenerator.GetHexString(32);
        var server = $"https://127.0.0.1:{ports[0]}";
        var store = $"http://127.0.0.1:{ports[1]}";
        using var authority = new TestCertificates(Folder, "kubernetes");
        var serving = authority.IssueNode("apiserver");
        await File.WriteAllTextAsync($"{Folder}/tokens", $"{token},admin,admin,system:masters\n");
        await File.WriteAllTextAsync(KubeConfig, $$$"""
            apiVersion: v1
            kind: Config
            clusters:
              - name: test
                cluster: {server: "{{{server}}}", certificate-authority: "{{{AuthorityFile}}}"}
            users: [{name: test, user: {token: "{{{token}}}"}}]
            contexts: [{name: test, context: {cluster: test, user: test}}]
            current-context: test
            """);
        await Start(
            Tools.KvNode,
            $"--data-dir={Folder}/store",
            $"--listen-client-urls={store}",
            $"--advertise-client-urls={store}",
            $"--listen-peer-urls=http://127.0.0.1:{ports[2]}").WhenReadyAsync();
        var apiServer = Start(
            $"{Tools.Kubernetes}/kube-apiserver",
            $"--etcd-servers={store}",
            "--bind-address=127.0.0.1",
            $"--secure-port={ports[0]}",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/24",
            "--kubelet-preferred-address-types=InternalIP",
            $"--tls-cert-file={serving.Certificate}",
            $"--tls-private-key-file={serving.Key}",
            $"--token-auth-file={Folder}/tokens",
            $"--service-account-issuer={server}",
            $"--service-account-key-file={serving.Certificate}",
            $"--service-account-signing-key-file={serving.Key}",
            // The controllers that these plugins rely on do not run.
            "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition");

        Api = new HttpClient(TestCertificates.Trusting(AuthorityFile))
        {
            BaseAddress = new Uri(server),
            DefaultRequestHeaders = { Authorization = new("Bearer", token) },
        };
        await WaitAsync(() => Probe.SucceedsAsync(Api, "/readyz"), "kube-apiserver is ready");
        Start(
            $"{Tools.Kubernetes}/kube-controller-manager",
            $"--kubeconfig={KubeConfig}",
            "--secure-port=0",
            "--leader-elect=false",
            $"--flex-volume-plugin-dir={Folder}/plugins",
            $"--controllers={Controllers}");
        Prod = await Workspace.CreateAsync(this, "prod");
    }

    public ValueTask DisposeAsync()
    {
        Api?.Dispose();
        while (_started.TryPop(out var started))
        {
            started.Dispose();
        }

        Directory.Delete(Folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Starts a program that runs as long as the control plane.</summary>
    internal ServerProcess Start(string program, params string[] arguments)
    {
        var process = ServerProcess.Start(program, arguments);
        _started.Push(process);
        return process;
    }

    /// <summary>Waits for a condition, but fails with the log of a started program that has exited.</summary>
    internal Task WaitAsync(Func<Task<bool>> condition, string what) => Eventually.Holds(
        () => _started.FirstOrDefault(process => process.HasExited) is { } exited
            ? throw new InvalidOperationException(exited.Log)
            : condition(),
        what);
}
