using Harness;
using Xunit;

namespace Torture.Chart;

/// <summary>Kubernetes on one machine: the control plane, containerd, the kubelet, services, DNS and volumes.
/// It starts only inside run.sh, which also ends its containers.</summary>
public sealed class Machine : IAsyncLifetime
{
    /// <summary>Pods reach the tests at this address, which run.sh adds.</summary>
    public const string Address = "192.0.2.1";

    /// <summary>The name of the images in the docs. The tags current and new are the build under test, and
    /// old is 0.8.0.</summary>
    public const string Image = "registry.example/kvnode";

    /// <summary>A released volume is not used again, so each claim of the tests needs its own.</summary>
    private const int Volumes = 50;

    private const string Socket = "/run/containerd/containerd.sock";

    public ControlPlane Kubernetes { get; } = new();

    private static string Debian => Path.GetFullPath($"{Tools.Kubernetes}/../debian/usr");

    private static string[] Ctr => [$"--address={Socket}", "--namespace=k8s.io"];

    public async ValueTask InitializeAsync()
    {
        Assert.True(
            Environment.GetEnvironmentVariable("KV_MACHINE") is { Length: > 0 },
            "A kubelet would change this machine. Start these tests with Chart/run.sh.");
        await Kubernetes.InitializeAsync();
        await StartContainerdAsync();
        await ImportImagesAsync();
        await StartKubeletAsync();
        await StartNetworkAsync();
        await CreateVolumesAsync();
        Kubernetes.Start(
            $"{Tools.Kubernetes}/kube-scheduler",
            $"--kubeconfig={Kubernetes.KubeConfig}",
            "--secure-port=0",
            "--leader-elect=false");
        await Kubernetes.WaitAsync(
            async () => (await Kubernetes.Prod.TryAsync("kubectl wait node/machine --for=condition=Ready"))
                .ExitCode == 0,
            "the machine is ready");
    }

    public ValueTask DisposeAsync() => Kubernetes.DisposeAsync();

    internal static string FolderOf(string volume) => $"/var/lib/volumes/{volume}";

    /// <summary>Suspends a pod's process, so that it cannot hand anything over when it is deleted.</summary>
    internal static Task FreezeAsync(Pod pod) =>
        RunCtrAsync("tasks", "kill", "--signal=SIGSTOP", pod.ContainerId);

    private static Task<string> RunCtrAsync(params string[] arguments) =>
        Command.RunAsync($"{Debian}/bin/ctr", [.. Ctr, .. arguments]);

    private static async Task ImportImagesAsync()
    {
        var folder = $"{DocsPage.Repository}/artifacts/chart";
        Assert.True(Directory.Exists(folder), "Run tests/EndToEnd/Torture/Chart/make-images.sh first.");
        await RunCtrAsync("images", "import", $"{folder}/sandbox.tar");

        // The kubelet would try to pull an image with the tag latest.
        const string Loaded = "docker.io/library/kvnode:latest";
        await RunCtrAsync("images", "import", $"{folder}/old.tar");
        await RunCtrAsync("images", "tag", Loaded, $"{Image}:old");
        await RunCtrAsync("images", "import", $"{folder}/new.tar");
        await RunCtrAsync("images", "tag", Loaded, $"{Image}:current", $"{Image}:new");
    }

    private async Task StartContainerdAsync()
    {
        var networks = Directory.CreateDirectory($"{Kubernetes.Folder}/networks").FullName;
        await WriteAsync("networks/pods.conflist", """
            {
              "cniVersion": "1.0.0",
              "name": "pods",
              "plugins": [{
                "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
                "ipam": {"type": "host-local", "subnet": "10.244.0.0/16"}
              }]
            }
            """);
        var settings = await WriteAsync("containerd.toml", $"""
            version = 2
            # This plugin would create /opt/containerd.
            disabled_plugins = ["io.containerd.internal.v1.opt"]
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "registry.example/sandbox:1"
            # Lowering the score needs CAP_SYS_RESOURCE, which root lacks on some machines.
            restrict_oom_score_adj = true
            # A profile would be loaded for the whole machine.
            disable_apparmor = true
            [plugins."io.containerd.grpc.v1.cri".cni]
            bin_dir = "{Debian}/lib/cni"
            conf_dir = "{networks}"
            """);
        Kubernetes.Start(
            "/usr/bin/env",
            $"PATH={Debian}/bin:{Debian}/sbin:/usr/sbin:/usr/bin",
            "containerd",
            $"--config={settings}");
        await Kubernetes.WaitAsync(
            async () => (await Command.TryAsync($"{Debian}/bin/ctr", [.. Ctr, "version"])).ExitCode == 0,
            "containerd responds");
    }

    private async Task StartKubeletAsync()
    {
        var settings = await WriteAsync("kubelet.yaml", $$"""
            apiVersion: kubelet.config.k8s.io/v1beta1
            kind: KubeletConfiguration
            containerRuntimeEndpoint: unix://{{Socket}}
            # Only the tests' own network reaches this port.
            authentication: {anonymous: {enabled: true}, webhook: {enabled: false} }
            authorization: {mode: AlwaysAllow}
            clusterDomain: cluster.local
            clusterDNS: [{{Address}}]
            resolvConf: ""
            cgroupDriver: cgroupfs
            # Fail instead of changing a setting of the kernel.
            protectKernelDefaults: true
            volumePluginDir: /var/lib/kubelet/volume-plugins
            # The defaults of these two need CAP_SYS_RESOURCE.
            oomScoreAdj: 0
            maxOpenFiles: 20000
            # Other programs decide how full this machine is.
            failSwapOn: false
            imageGCHighThresholdPercent: 100
            evictionHard: {memory.available: 1Mi, nodefs.available: 1Mi, imagefs.available: 1Mi}
            # By default, a changed secret reaches the pods after a minute.
            syncFrequency: 3s
            """);
        Kubernetes.Start(
            $"{Tools.Kubernetes}/kubelet",
            $"--config={settings}",
            $"--kubeconfig={Kubernetes.KubeConfig}",
            "--hostname-override=machine",
            $"--node-ip={Address}");
    }

    private async Task StartNetworkAsync()
    {
        Kubernetes.Start(
            $"{Tools.Kubernetes}/kube-proxy",
            $"--kubeconfig={Kubernetes.KubeConfig}",
            "--hostname-override=machine",
            "--oom-score-adj=0",
            // Any other value changes the size of a table that all namespaces share.
            "--conntrack-max-per-core=0");
        var settings = await WriteAsync("Corefile", $$"""
            . {
                bind {{Address}}
                kubernetes cluster.local in-addr.arpa {
                    kubeconfig {{Kubernetes.KubeConfig}}
                }
            }
            """);
        Kubernetes.Start($"{Tools.Kubernetes}/coredns", "-conf", settings);
    }

    private async Task CreateVolumesAsync() => await Kubernetes.Prod.RunAsync($$"""
        kubectl create -f - <<END
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"} }
        provisioner: kubernetes.io/no-provisioner
        END
        for volume in volume-{1..{{Volumes}}}; do
        mkdir -p {{FolderOf("$volume")}}
        cat <<END
        ---
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: $volume}
        spec:
          storageClassName: local
          capacity: {storage: 10Gi}
          accessModes: [ReadWriteOnce, ReadWriteMany]
          local: {path: {{FolderOf("$volume")}} }
          nodeAffinity:
            required:
              nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]]
        END
        done | kubectl create -f -
        """);

    private async Task<string> WriteAsync(string name, string text)
    {
        var path = $"{Kubernetes.Folder}/{name}";
        await File.WriteAllTextAsync(path, text);
        return path;
    }
}
