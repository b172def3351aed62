using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Harness;

namespace Torture.Chart;

/// <summary>Runs the container of a pod as a process, with the arguments, variables, volumes and user in its manifest. Every image is
/// the kvnode under test.</summary>
internal sealed class Pod(ControlPlane kubernetes, JsonNode manifest, int host)
{
    private Task _probing = Task.CompletedTask;
    private volatile bool _isReady;

    public static string DotnetRoot { get; } = Path.GetFullPath($"{RuntimeEnvironment.GetRuntimeDirectory()}/../../..");

    public string Name { get; } = $"{manifest["metadata"]!["name"]}";

    public string Uid { get; } = UidOf(manifest);

    public int Host => host;

    public string Address => TestHosts.AddressOf(host);

    public string DnsName => $"{Name}.{Spec["subdomain"]}.prod.svc.cluster.local";

    public bool IsJob => $"{Spec["restartPolicy"]}" == "Never";

    public ServerProcess Process { get; private set; } = null!;

    /// <summary>The ids of its volume claims.</summary>
    public List<string> Claims { get; } = [];

    private JsonNode Spec => manifest["spec"]!;

    private JsonNode Container => Spec["containers"]![0]!;

    private JsonNode Security => Spec["securityContext"]!;

    private string Folder => $"{kubernetes.Home}/pods/{Uid}";

    public static string UidOf(JsonNode manifest) => $"{manifest["metadata"]!["uid"]}";

    /// <param name="hosts">The network.</param>
    /// <param name="machine">A folder with the hosts file, which the pod sees as /machine.</param>
    /// <param name="variables">Additions to the manifest's variables, as NAME=value.</param>
    public async Task StartAsync(TestHosts hosts, string machine, string[] variables)
    {
        List<string> mounts =
        [
            Path.GetDirectoryName(Tools.KvNode)!, "/app", "ro", DotnetRoot, "/dotnet", "ro", machine, "/machine", "rw", $"{machine}/hosts", "/etc/hosts", "ro",
        ];
        foreach (var mount in Items(Container["volumeMounts"]))
        {
            var volume = Items(Spec["volumes"]).Single(volume => $"{volume["name"]}" == $"{mount["name"]}");
            mounts.AddRange([await CreateVolumeAsync(volume), $"{mount["mountPath"]}", mount["readOnly"] is null ? "rw" : "ro"]);
        }

        await UpdateSecretsAsync();
        var environment = await EnvironmentAsync();
        var arguments = Items(Container["args"]).Select(
            argument => environment.Aggregate($"{argument}", (text, variable) => text.Replace($"$({variable.Key})", variable.Value, StringComparison.Ordinal)));
        Process = hosts.Start(host, "/usr/bin/unshare",
        [
            "--mount", "--uts", "/bin/sh", $"{AppContext.BaseDirectory}/Chart/container.sh", Directory.CreateDirectory($"{Folder}/root").FullName,
            Name, $"{Security["runAsUser"]}:{Security["runAsGroup"]}", .. mounts, "--",
            "/usr/bin/env", "-uTMPDIR", $"-uDOTNET_ROOT_{$"{RuntimeInformation.ProcessArchitecture}".ToUpperInvariant()}", "DOTNET_ROOT=/dotnet",
            "HOME=/home/app", .. variables, "/app/kvnode", .. arguments,
        ], environment);
    }

    /// <summary>Writes secrets and projected config maps like the kubelet: the files are links through "..data", which is replaced atomically.</summary>
    public async Task UpdateSecretsAsync()
    {
        foreach (var volume in Items(Spec["volumes"]).Where(volume => (volume["secret"] ?? volume["projected"]) is not null))
        {
            var (secret, folder, version) = (volume["secret"] ?? volume["projected"]!, $"{Folder}/{volume["name"]}", $"..{Guid.NewGuid()}");
            Directory.CreateDirectory($"{folder}/{version}");
            foreach (var map in Items(secret["sources"]).Select(source => source["configMap"]!))
            {
                var (data, item) = ((await kubernetes.GetAsync($"configmaps/{map["name"]}"))["data"]!, Items(map["items"]).Single());
                await File.WriteAllTextAsync($"{folder}/{version}/{item["path"]}", $"{data[$"{item["key"]}"]}");
            }

            foreach (var item in Items(secret["items"]))
            {
                var data = (await kubernetes.GetAsync($"secrets/{secret["secretName"]}"))["data"]!;
                await File.WriteAllBytesAsync($"{folder}/{version}/{item["path"]}", Convert.FromBase64String((string)data[$"{item["key"]}"]!));
            }

            await kubernetes.RunAsync($"""
                cd '{folder}'
                chmod {Convert.ToString((int)secret["defaultMode"]!, 8)} {version}/*
                ln -s {version} ..new
                mv -T ..new ..data
                for file in ..data/*; do [ -L "$(basename $file)" ] || ln -s $file; done
                """);
        }
    }

    /// <summary>Returns the result of the last readiness probe, and starts the next. Without a leader, a probe takes seconds.</summary>
    public bool PollReadiness()
    {
        _probing = _probing.IsCompleted ? Task.Run(async () => _isReady = await ProbeAsync("readiness")) : _probing;
        return _isReady;
    }

    /// <param name="kind">startup, liveness or readiness.</param>
    public async Task<bool> ProbeAsync(string kind) => Container[$"{kind}Probe"]?["httpGet"] is { } probe
        && await Probe.SucceedsAsync(Probe.Http, $"http://{Address}:{probe["port"]}{probe["path"]}");

    private static IEnumerable<JsonNode> Items(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];

    private async Task<string> CreateVolumeAsync(JsonNode volume)
    {
        var folder = $"{Folder}/{volume["name"]}";
        if (volume["persistentVolumeClaim"] is { } claim)
        {
            Claims.Add(UidOf(await kubernetes.GetAsync($"persistentvolumeclaims/{claim["claimName"]}")));
            folder = $"{kubernetes.Home}/volumes/{Claims[^1]}";
        }

        await Command.RunAsync("/usr/bin/install", "-d", "-m", "2770", "-g", $"{Security["fsGroup"]}", folder);
        return folder;
    }

    private async Task<Dictionary<string, string>> EnvironmentAsync()
    {
        var environment = new Dictionary<string, string> { ["ETCD_JOIN_SETTLE_TIME"] = "1s" };
        foreach (var variable in Items(Container["env"]))
        {
            environment[$"{variable["name"]}"] = (variable["valueFrom"] switch
            {
                null => variable["value"],
                var from when from["configMapKeyRef"] is { } map => (await kubernetes.GetAsync($"configmaps/{map["name"]}"))["data"]![$"{map["key"]}"],
                var from => $"{from["fieldRef"]!["fieldPath"]}".Split('.').Aggregate(manifest, (node, field) => node[field]!),
            })!.ToString();
        }

        return environment;
    }
}
