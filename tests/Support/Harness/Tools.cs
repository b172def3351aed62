namespace Harness;

/// <summary>Finds the programs under test and the clients of other projects. If one is missing, the test is not skipped but
/// fails, with an error that explains how to install the program.</summary>
internal static class Tools
{
    private const string JavaPackages = "/usr/share/java";

    private static readonly string Extension = OperatingSystem.IsWindows() ? ".exe" : "";
    private static readonly string Root = FindRoot();

    /// <summary>The folder with the scripts.</summary>
    public static string Scripts { get; } = Path.Combine(Root, "scripts");

    /// <summary>The node under test.</summary>
    public static string KvNode => Find(
        "KVNODE", Path.Combine(Root, "artifacts/kvnode/kvnode" + Extension), "run scripts/build.sh");

    /// <summary>The folder of the portable build, whichever node is under test.</summary>
    public static string Portable { get; } = Path.Combine(Root, "artifacts/kvnode");

    /// <summary>The kvctl next to the node.</summary>
    public static string KvCtl => Path.Combine(Path.GetDirectoryName(KvNode)!, "kvctl" + Extension);

    /// <summary>Debian 12's etcdctl (3.4).</summary>
    public static string EtcdCtl => Find(
        "ETCDCTL", Path.Combine(Root, "artifacts/etcd34/etcdctl"), "run scripts/dev/install.sh etcd");

    /// <summary>Debian 13's etcdctl (3.5), for commands that 3.4 does not support.</summary>
    public static string NewEtcdCtl => Path.Combine(Path.GetDirectoryName(Etcd)!, "etcdctl");

    /// <summary>Debian 13's etcd (3.5), the reference server.</summary>
    public static string Etcd => Find(
        "ETCD", Path.Combine(Root, "artifacts/etcd/etcd"), "run scripts/dev/install.sh etcd");

    /// <summary>Debian 12's etcd (3.4).</summary>
    public static string OldEtcd => Path.Combine(Path.GetDirectoryName(EtcdCtl)!, "etcd");

    /// <summary>The Python interpreter that can use Debian's packages, such as python3-etcd.</summary>
    public static string Python => Find("PYTHON", "/usr/bin/python3", "apt-get install python3-etcd");

    /// <summary>The test program for python3-etcd.</summary>
    public static string PythonProgram { get; } = Path.Combine(Root, "tests/EndToEnd/Server.Tests/OtherClients/PythonEtcd/walk.py");

    /// <summary>The test program for npm's node-etcd, next to its packages.</summary>
    public static string NodeEtcdProgram { get; } = Path.Combine(Root, "tests/EndToEnd/Server.Tests/OtherClients/NodeEtcd/walk.js");

    /// <summary>Debian 13's etcdutl (3.5), which reads and restores snapshots.</summary>
    public static string EtcdUtl => Find(
        "ETCDUTL", Path.Combine(Root, "artifacts/etcd/etcdutl"), "run scripts/dev/install.sh etcd");

    /// <summary>The test programs for npm's etcd3, next to its packages.</summary>
    public static string NpmPrograms { get; } = Path.Combine(Root, "tests/EndToEnd/Server.Tests/OtherClients/NpmEtcd3");

    /// <summary>Test programs for gRPC clients that do not need npm packages.</summary>
    public static string GrpcClients { get; } = Path.Combine(Root, "tests/EndToEnd/Server.Tests/OtherClients/GrpcClients");

    /// <summary>The class path of Debian's grpc-java and its dependencies.</summary>
    public static string GrpcJavaPackages => string.Join(
        Path.PathSeparator,
        [.. Directory.GetFiles(JavaPackages, "grpc-*.jar"), .. Directory.GetFiles(JavaPackages, "netty-*.jar"), $"{JavaPackages}/guava.jar", $"{JavaPackages}/perfmark-api.jar"]);

    public static string NodeJs => Find(
        "NODE",
        FindInPath("node") ?? "/usr/bin/node",
        "apt-get install nodejs npm");

    public static string Chromium => Find(
        "CHROMIUM",
        FindInPath("chromium-headless-shell") ?? FindInPath("google-chrome") ?? FindInPath("chromium") ?? "chromium",
        "run scripts/dev/install.sh clients");

    /// <summary>Debian 12's HAProxy.</summary>
    public static string HaProxy => Find(
        "HAPROXY", Path.Combine(Root, "artifacts/haproxy/usr/sbin/haproxy"), "run scripts/dev/install.sh clients");

    /// <summary>A server with Amazon's S3 API.</summary>
    public static string SeaweedFs => Find(
        "SEAWEEDFS", Path.Combine(Root, "artifacts/conda/bin/weed"), "run scripts/dev/install.sh conda");

    public static string Vault => Find(
        "VAULT", Path.Combine(Root, "artifacts/vault/bin/vault"), "run scripts/dev/install.sh vault");

    /// <summary>The folder with Helm, kubectl and the control plane of Kubernetes.</summary>
    public static string Kubernetes => Path.GetDirectoryName(Find(
        "KUBE_APISERVER", Path.Combine(Root, "artifacts/kubernetes/bin/kube-apiserver"), "run scripts/dev/install.sh kubernetes"))!;

    private static string? FindInPath(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(File.Exists);

    private static string Find(string variable, string path, string remedy)
    {
        var chosen = Environment.GetEnvironmentVariable(variable) is { Length: > 0 } named ? named : path;
        return File.Exists(chosen)
            ? chosen
            : throw new FileNotFoundException($"{chosen} is missing: {remedy}, or set {variable}");
    }

    private static string FindRoot()
    {
        for (var d = new DirectoryInfo(AppContext.BaseDirectory); d is not null; d = d.Parent)
        {
            if (File.Exists(Path.Combine(d.FullName, "Mixed.sln")))
            {
                return d.FullName;
            }
        }

        throw new DirectoryNotFoundException("Mixed.sln was not found above the test assembly");
    }
}
