using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Checking;
using Etcdserverpb;
using Grpc.Core;
using Harness;
using Torture.Workload;
using Xunit;
using Xunit.Abstractions;

namespace Torture.Chart;

/// <summary>The life of one cluster, operated with the commands from docs/containers.md. The steps share it, because each join takes
/// more than ten seconds.</summary>
internal sealed class Scenario : IDisposable
{
    private static readonly string[] Names = ["kv-0", "kv-1", "kv-2", "kv-3", "kv-4"];

    private readonly ControlPlane _kubernetes;
    private readonly Kubelet _kubelet;
    private readonly ITestOutputHelper _output;
    private readonly ServiceClients _clients;
    private readonly Endpoint[] _endpoints;

    public Scenario(ControlPlane kubernetes, Kubelet kubelet, ITestOutputHelper output)
    {
        (_kubernetes, _kubelet, _output, _clients) = (kubernetes, kubelet, output, new ServiceClients(kubernetes.Home, kubelet));
        _endpoints = [.. Names.Select(name => new Endpoint(name, _clients.To(name, "root")))];
    }

    public async Task RunAsync()
    {
        await StepAsync("install", InstallAsync);
        await StepAsync("turn on backups", BackUpAsync);
        await StepAsync("admit a pipeline", AdmitPipelineAsync);
        var history = await CheckedLoad.RunAsync(_endpoints, async () =>
        {
            foreach (var name in Names[..3])
            {
                await StepAsync($"wipe {name}, until it votes again", () => ReplaceAsync(name));
            }

            await StepAsync("rotate the key", RotateAsync);
            await StepAsync("upgrade, while strangers try to join", () => RejectStrangersAsync(during: UpgradeAsync));
            await StepAsync("grow to five", GrowAsync);
        });
        _output.WriteLine($"checked {history.Operations.Count(operation => operation.Outcome == Outcome.Ok):n0} responses");

        var last = await CheckedLoad.ReadAllAsync(_endpoints[0].Client);
        await StepAsync("wait for the backup", WaitForBackupAsync);
        await StepAsync("wipe a majority", WipeMajorityAsync);
        await StepAsync("recover from a survivor", () => RecoverAsync(last));
        await StepAsync("restore", RestoreAsync);
        await AssertRestoredAsync(last);
        await StepAsync("start a year later", SkipYearAsync);
        await AssertRestoredAsync(last);
    }

    public void Dispose() => Array.ForEach(_endpoints, endpoint => endpoint.Client.Dispose());

    /// <summary>Returns the commands below a heading, with a shared volume in place of the bucket.</summary>
    private static string Documented(string heading) => File.ReadAllText($"{DocsPage.Repository}/docs/containers.md")
        .Split($"### {heading}\n")[1].Split("```sh\n")[1].Split("```")[0]
        .Replace("s3://bucket/", "/backup/", StringComparison.Ordinal)
        .Replace("backup.credentialsSecret=", "backup.claim=backup,backup.keySecret=", StringComparison.Ordinal);

    private async Task InstallAsync()
    {
        // With a wrong list of hosts, no member becomes ready.
        var commands = Documented("Install").Split("init=true");
        await _kubernetes.RunAsync($"{commands[0]}init=true --set extraArgs={{--join=127.0.0.1:9}}");
        await AssertWaitingAsync(await Task.WhenAll(Names[..3].Select(name => StartedAsync(pod => pod.Name == name))));
        await _kubernetes.RunAsync(Regex.Replace(Documented("Correct a failed installation"), "--set image=.*", "--set-json extraArgs=[]"));
        await _kubernetes.RunAsync($"{commands[1]}kvnode cluster-key client kv.key --user root");
        await VotersAsync(3);
        using var anonymous = _clients.To("kv-0", user: null);
        await AssertRefusedAsync("user name is empty", () => anonymous.Kv.RangeAsync(MessageMapping.Of(new ReadRange(KeyRange.All))));
    }

    private async Task ReplaceAsync(string name)
    {
        var before = await VotersAsync(3);
        var pod = (await WipeAsync(name))[0];
        await Eventually.Holds(() => pod.ProbeAsync("readiness"), $"{name} is ready");
        Assert.Equal(name, Assert.Single((await VotersAsync(3)).Except(before)).Name);
    }

    /// <param name="during">Restarts the members, so that the copied one is also disconnected for a while.</param>
    private async Task RejectStrangersAsync(Func<Task> during)
    {
        var before = await VotersAsync(3);
        // The user's node trusts the members, so it is they who end the connection.
        await _kubernetes.RunAsync("""
            kubectl create secret generic wrong --from-file=kv.key=retired.key
            kvnode cluster-key client kv.key --user alice
            sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' kv.key >authorities.crt
            kubectl create secret generic user --from-file={kv.key=retired.key,alice.crt,alice.key,authorities.crt}
            """);
        var copy = await StartCopyAsync("copy", claims: "kv-1", secret: "kv");
        var wrong = await StartCopyAsync("wrong", claims: "wrong", secret: "wrong");
        var user = await StartCopyAsync(
            "user", claims: "user", secret: "user",
            "--peer-cert-file=/etc/kv/alice.crt", "--peer-key-file=/etc/kv/alice.key", "--peer-trusted-ca-file=/etc/kv/authorities.crt");

        await copy.Process.WhenLoggedAsync("is still connected");
        await wrong.Process.WhenLoggedAsync("unable to get local issuer certificate");
        await Eventually.Holds(
            () => Pods(3).All(pod => Regex.IsMatch(pod.Process.Log, $"rejected TLS connection from .*{user.Address}")), "the members reject the user's certificate");
        await during();
        await AssertWaitingAsync(copy, wrong, user);
        Assert.DoesNotContain("member of cluster", wrong.Process.Log + user.Process.Log, StringComparison.Ordinal);
        using var alice = _clients.To("kv-0", "alice");
        await AssertRefusedAsync("permission denied", () => alice.Cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = before[1].Id }));
        await _kubernetes.RunAsync("kubectl delete pod copy wrong user");
        Assert.Equal(before, await VotersAsync(3));
    }

    private async Task RotateAsync()
    {
        await _kubernetes.RunAsync("cp kv.key retired.key");
        foreach (var (step, signing) in new[] { ("add", "1=1 2=0"), ("swap", "1=0 2=1"), ("drop", "2=1") })
        {
            await _kubernetes.RunAsync($"kvnode cluster-key {step} kv.key\n{Documented("Rotate the key")}");
            foreach (var pod in Pods(3))
            {
                await pod.UpdateSecretsAsync();
                await Eventually.Holds(async () => await SigningAsync(pod) == signing, $"{pod.Name} has the pairs {signing}");
            }

            if (step == "swap")
            {
                await _kubernetes.RunAsync("kvnode cluster-key client kv.key --user root --force");
            }
        }

        static async Task<string> SigningAsync(Pod pod) => string.Join(' ', (await Probe.Http.GetStringAsync($"http://{pod.Address}:2381/metrics")).Split('\n')
            .Where(line => line.StartsWith("kv_cluster_key_signing{", StringComparison.Ordinal)).Select(line => $"{line.Split('"')[1][0]}={line[^1]}").Order());
    }

    private async Task BackUpAsync() => await _kubernetes.RunAsync($$"""
        kubectl create secret generic kv-backup --from-literal=backup.key=$(openssl rand -base64 32)
        kubectl create -f - <<END
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: backup }
        spec: { accessModes: [ReadWriteMany], resources: { requests: { storage: 1Gi } } }
        END
        {{Documented("Back up")}}
        """);

    private async Task AdmitPipelineAsync()
    {
        using var issuer = new TestIssuer(_kubernetes.Home, TestHosts.BridgeAddress);
        await File.WriteAllTextAsync($"{_kubernetes.Home}/identities.yaml", issuer.Rules.Replace(issuer.AuthorityFile, "ca.crt"));
        await _kubernetes.RunAsync($"kubectl create configmap kube-root-ca.crt --from-file=ca.crt={issuer.AuthorityFile}\n{Documented("Let pipelines and pods log in")}");
        await Retry.CallAsync(
            end => _endpoints[0].Client.Auth.UserAddAsync(new AuthUserAddRequest { Name = "deploy", Options = new() { NoPassword = true } }, deadline: end), "the user is added");
        await LogInAsync("{}");

        var pods = Pods(3);
        await _kubernetes.RunAsync($"sed -i s/push/release/ identities.yaml\n{Documented("Let pipelines and pods log in")}");
        await Task.WhenAll(pods.Select(pod => pod.UpdateSecretsAsync()));
        await LogInAsync("""{"event_name": "release"}""");
        Assert.Equal(pods, Pods(3));

        Task LogInAsync(string claims) => Task.WhenAll(Names[..3].Select(async name =>
        {
            using var client = _clients.To(name, user: null);
            await Eventually.Holds(async () => await Record.ExceptionAsync(() => client.LogInAsync("deploy", issuer.Token(claims))) is null, $"the job logs in at {name}");
        }));
    }

    private async Task UpgradeAsync()
    {
        var pods = Pods(3);
        await _kubernetes.RunAsync(Documented("Upgrade"));
        Assert.Empty(Pods(3).Intersect(pods));
    }

    private async Task GrowAsync()
    {
        var (voters, pods) = (await VotersAsync(3), Pods(3));
        await _kubernetes.RunAsync(Documented("Add members"));
        Assert.Equal(voters, (await VotersAsync(5))[..3]);
        Assert.Equal(pods, Pods(3));
        await _kubernetes.RunAsync("kubectl wait pdb/kv --for=jsonpath={.status.desiredHealthy}=4 --timeout=2m");
    }

    private async Task WaitForBackupAsync()
    {
        var now = DateTimeOffset.UtcNow;
        using var http = _clients.Http("kv-0");
        await Eventually.Holds(async () => (DateTimeOffset?)JsonNode.Parse(await http.GetStringAsync("/kv/backup"))!["latest"] > now, "the backup has all writes");
    }

    /// <summary>Even the init job must not create a cluster, although the first host is empty.</summary>
    private async Task WipeMajorityAsync()
    {
        var wiped = await WipeAsync(Names[..3]);
        await Task.WhenAll(wiped.Select(pod => pod.Process.WhenLoggedAsync("--force-new-cluster")));
        await _kubernetes.RunAsync("helm upgrade kv ./deploy/helm/kv --reuse-values --set init=true");
        await (await StartedAsync(pod => pod.IsJob)).Process.WhenLoggedAsync("without a leader");
        await AssertWaitingAsync(Pods(5));
        await _kubernetes.RunAsync("helm upgrade kv ./deploy/helm/kv --reuse-values --set init=false");
    }

    private async Task RecoverAsync(ReadReply expected)
    {
        await _kubernetes.RunAsync(Documented("Recover from a lost majority").Replace("kv-2", "kv-3", StringComparison.Ordinal));
        await VotersAsync(5);
        Assert.Equal(expected.Rows.Where(row => row.Lease == 0), (await CheckedLoad.ReadAllAsync(_endpoints[0].Client)).Rows.Where(row => row.Lease == 0));

        // Three members are enough for the remaining steps.
        await _kubernetes.RunAsync("helm upgrade kv ./deploy/helm/kv --reuse-values --set replicas=3");
    }

    private async Task RestoreAsync()
    {
        var refused = await _kubernetes.TryAsync("helm template kv ./deploy/helm/kv --dry-run=server --set image=kvnode,secret=kv,restore.from=s3://b/kv");
        Assert.Contains("the claim data-kv-0 still exists", refused.Error, StringComparison.Ordinal);
        await _kubernetes.RunAsync(Documented("Restore a backup"));
    }

    private async Task SkipYearAsync()
    {
        await _kubernetes.RunAsync("kubectl scale statefulset/kv --replicas=0");
        await Eventually.Holds(() => _kubelet.Pods.Count == 0, "all pods have stopped");
        await _kubelet.ShiftClocksAsync(_clients.ClockOffset = TimeSpan.FromDays(366));
        await _kubernetes.RunAsync("kubectl scale statefulset/kv --replicas=3 && kubectl rollout status statefulset/kv");
    }

    /// <summary>Each member accepts the root password, and has all keys that cannot expire.</summary>
    private async Task AssertRestoredAsync(ReadReply expected)
    {
        var password = (await File.ReadAllLinesAsync($"{_kubernetes.Home}/root-password"))[0];
        foreach (var name in Names[..3])
        {
            using var client = _clients.To(name, user: null);
            await Eventually.Holds(async () => await Record.ExceptionAsync(() => client.LogInAsync("root", password)) is null, $"root logs in at {name}");
            var found = await CheckedLoad.ReadAllAsync(client);
            Assert.Equal(expected.Rows.Where(row => row.Lease == 0), found.Rows.Where(row => row.Lease == 0));
            Assert.True(found.Revision >= expected.Revision + 1_000_000_000);
        }
    }

    private static Task AssertWaitingAsync(params Pod[] pods) => Task.WhenAll(pods.Select(async pod =>
    {
        await Eventually.Holds(async () => await pod.ProbeAsync("startup") && await pod.ProbeAsync("liveness"), $"{pod.Name} is alive");
        Assert.False(await pod.ProbeAsync("readiness"), $"{pod.Name} is ready");
    }));

    private static async Task AssertRefusedAsync<T>(string error, Func<AsyncUnaryCall<T>> call)
    {
        Status status = default;
        await Eventually.Holds(
            async () => (status = (await Assert.ThrowsAsync<RpcException>(() => call().ResponseAsync)).Status).StatusCode != StatusCode.Unavailable, "the member responds");
        Assert.Equal($"etcdserver: {error}", status.Detail);
    }

    private async Task<Pod[]> WipeAsync(params string[] names)
    {
        var old = _kubelet.Pods;
        await _kubernetes.RunAsync(Regex.Replace(Documented("Replace a volume"), "(data-)?kv-1", string.Join(' ', names.Select(name => "${1}" + name))));
        return await Task.WhenAll(names.Select(name => StartedAsync(pod => pod.Name == name && !old.Contains(pod))));
    }

    /// <summary>Starts a copy of a member's pod that has no data, and claims to be the host with a given name.</summary>
    private async Task<Pod> StartCopyAsync(string name, string claims, string secret, params string[] flags)
    {
        var pod = await _kubernetes.GetAsync("pods/kv-1");
        var (container, volumes) = (pod["spec"]!["containers"]![0]!, pod["spec"]!["volumes"]!);
        var files = (await _kubernetes.GetAsync($"secrets/{secret}"))["data"]!.AsObject();
        pod["metadata"] = new JsonObject { ["name"] = name };
        container["env"]![0] = new JsonObject { ["name"] = "POD", ["value"] = claims };
        Array.ForEach(flags, container["args"]!.AsArray().Add);
        volumes[0] = new JsonObject { ["name"] = "data", ["emptyDir"] = new JsonObject() };
        volumes[1]!["secret"]!["secretName"] = secret;
        volumes[1]!["secret"]!["items"] = new JsonArray([.. files.Select(file => new JsonObject { ["key"] = file.Key, ["path"] = file.Key })]);
        await _kubernetes.RunAsync($"kubectl create -f - <<'END'\n{pod}\nEND");
        return await StartedAsync(started => started.Name == name);
    }

    private async Task<Pod> StartedAsync(Func<Pod, bool> matches)
    {
        await Eventually.Holds(() => _kubelet.Pods.Any(matches), "the pod starts");
        return _kubelet.Pods.Single(matches);
    }

    private Pod[] Pods(int count) => [.. Names[..count].Select(name => _kubelet.Find(name)!)];

    /// <summary>Asserts that exactly the first pods are members, and that all of them vote.</summary>
    private async Task<(string Name, ulong Id)[]> VotersAsync(int count)
    {
        var list = await Retry.CallAsync(
            end => _endpoints[0].Client.Cluster.MemberListAsync(new MemberListRequest { Linearizable = true }, deadline: end), "the members are listed");
        Assert.DoesNotContain(list.Members, member => member.IsLearner);
        Assert.Equal(Names[..count], list.Members.Select(member => member.Name).Order());
        return [.. list.Members.Select(member => (member.Name, member.ID)).Order()];
    }

    private async Task StepAsync(string name, Func<Task> step)
    {
        var time = Stopwatch.StartNew();
        await step();
        _output.WriteLine($"{time.Elapsed.TotalSeconds,5:f1} s  {name}");
    }
}
