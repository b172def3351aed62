using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Checking;
using Etcdserverpb;
using Grpc.Core;
using Harness;
using Torture.Hosts;
using Torture.Workload;
using Xunit;
using static Torture.Chart.Release;

namespace Torture.Chart;

/// <summary>The life of one cluster, operated with the commands from docs/containers.md. The steps share it, because each join takes
/// more than ten seconds.</summary>
internal sealed class Scenario(Release release)
{
    private readonly Workspace _shell = release.Shell;
    private readonly PodMonitor _pods = release.Pods;
    private readonly ServiceClients _clients = release.Clients;
    private readonly Endpoint[] _endpoints = release.Endpoints;

    private static string SecretCommand =>
        """kubectl exec -i kv-0 -- kvctl --user "root:$(head -1 root-password)" secret""";

    public async Task RunAsync()
    {
        await release.StepAsync("install", InstallAsync);
        await release.StepAsync("run kvctl in a pod", RunKvctlAsync);
        await release.StepAsync("turn on backups", BackUpAsync);
        await release.StepAsync("admit a pipeline", AdmitPipelineAsync);
        await release.UnderLoadAsync(5, async () =>
        {
            await release.StepAsync("delete a pod", DeletePodAsync);
            await release.StepAsync("replace the volume of kv-0", () => ReplaceAsync("kv-0", isDead: false));
            foreach (var name in Names[1..3])
            {
                await release.StepAsync($"lose {name} and its data", () => ReplaceAsync(name, isDead: true));
            }

            await release.StepAsync("rotate the key", RotateAsync);
            await release.StepAsync(
                "upgrade, while strangers try to join",
                () => RejectStrangersAsync(during: release.UpgradeAsync));
            await release.StepAsync("grow to five", GrowAsync);
        });

        await _shell.RunAsync($"echo hunter2 | {SecretCommand} put password");
        var last = await CheckedLoad.ReadAllAsync(_endpoints[0].Client);
        await release.StepAsync("wait for the backup", WaitForBackupAsync);
        await release.StepAsync("wipe a majority", WipeMajorityAsync);
        await release.StepAsync("recover from a survivor", () => RecoverAsync(last));
        await release.StepAsync("restore", RestoreAsync);
        await AssertRestoredAsync(last);
        await AssertSecretAsync();
        await release.StepAsync("start a year later", SkipYearAsync);
        await AssertRestoredAsync(last);
    }

    private async Task InstallAsync()
    {
        // With a wrong list of hosts, no member becomes ready.
        var commands = Documented("Install").Split("init=true");
        await _shell.RunAsync(
            $"{commands[0]}init=true {SmallMachine} --set extraArgs={{--join=127.0.0.1:9}}");
        var pods = await Task.WhenAll(Names[..3].Select(name => _pods.StartedAsync(pod => pod.Name == name)));
        await AssertWaitingAsync(pods);
        await _shell.RunAsync(Regex.Replace(
            Documented("Correct a failed installation"), "--set image=.*", "--set-json extraArgs=[]"));
        await _shell.RunAsync($"{commands[1]}kvnode cluster-key client kv.key --user root");
        await release.VotersAsync(3);
        using var anonymous = _clients.To("kv-0", user: null);
        await AssertRefusedAsync("user name is empty", () => anonymous.Kv.RangeAsync(MessageMapping.Of(new ReadRange(KeyRange.All))));
    }

    private async Task RunKvctlAsync()
    {
        Assert.StartsWith(
            "127.0.0.1:2379 is healthy", await _shell.RunAsync(Documented("Run kvctl in a pod")));
        var members = await _shell.RunAsync(Documented("Run kvctl in a pod", block: 2));
        Assert.All(Names[..3], name => Assert.Contains($", started, {name}, ", members));
        var anonymous = await _shell.TryAsync("kubectl exec kv-0 -- etcdctl get greeting");
        Assert.Contains("user name is empty", anonymous.Error);

        // These flags replace the pod's settings. The request goes through DNS and the service.
        Assert.StartsWith("https://kv:2379 is healthy", await _shell.RunAsync("""
            kubectl exec -i kv-0 -- sh -c 'cat >/tmp/ca.crt &&
              etcdctl --endpoints https://kv:2379 --cacert /tmp/ca.crt endpoint health' <ca.crt
            """));
    }

    private async Task DeletePodAsync()
    {
        var voters = await release.VotersAsync(3);
        var old = (await release.MembersAsync(3))[1];

        // kubectl can mistake the next pod with this name for the deleted one, and would wait forever.
        await _shell.RunAsync($"kubectl delete pod {old.Name} --wait=false");
        var pod = await _pods.StartedAsync(started => started.Name == old.Name && started != old);
        await _shell.RunAsync($"kubectl wait pod/{pod.Name} --for=condition=Ready --timeout=2m");
        Assert.Equal(voters, await release.VotersAsync(3));
    }

    private async Task ReplaceAsync(string name, bool isDead)
    {
        var before = await release.VotersAsync(3);
        var pod = (await WipeAsync([name], isDead))[0];
        await _shell.RunAsync($"kubectl wait pod/{pod.Name} --for=condition=Ready --timeout=2m");
        Assert.Equal(name, Assert.Single((await release.VotersAsync(3)).Except(before)).Name);
    }

    /// <param name="during">Restarts the members, so that the copied one is also disconnected for a while.</param>
    private async Task RejectStrangersAsync(Func<Task> during)
    {
        var before = await release.VotersAsync(3);
        // The user's node trusts the members, so it is they who end the connection.
        await _shell.RunAsync("""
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

        await copy.Output.WhenLoggedAsync("is still connected");
        await wrong.Output.WhenLoggedAsync("unable to get local issuer certificate");
        var members = await release.MembersAsync(3);
        var rejection = $@"rejected TLS connection from .*{user.Address}\b";
        await Eventually.Holds(
            () => members.All(pod => Regex.IsMatch(pod.Output.Log, rejection)),
            "the members reject the user's certificate");
        await during();
        await AssertWaitingAsync(copy, wrong, user);
        Assert.DoesNotContain("member of cluster", wrong.Output.Log + user.Output.Log);
        using var alice = _clients.To("kv-0", "alice");
        await AssertRefusedAsync("permission denied", () => alice.Cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = before[1].Id }));
        await _shell.RunAsync("kubectl delete pod copy wrong user");
        Assert.Equal(before, await release.VotersAsync(3));
    }

    private async Task RotateAsync()
    {
        await _shell.RunAsync("cp kv.key retired.key");
        foreach (var (step, signing) in new[] { ("add", "1=1 2=0"), ("swap", "1=0 2=1"), ("drop", "2=1") })
        {
            await _shell.RunAsync($"kvnode cluster-key {step} kv.key\n{Documented("Rotate the key")}");
            foreach (var pod in await release.MembersAsync(3))
            {
                await Eventually.Holds(async () => await SigningAsync(pod) == signing, $"{pod.Name} has the pairs {signing}");
            }

            if (step == "swap")
            {
                await _shell.RunAsync("kvnode cluster-key client kv.key --user root --force");
            }
        }

        static async Task<string> SigningAsync(Pod pod) => string.Join(' ', (await Probe.Http.GetStringAsync($"http://{pod.Address}:2381/metrics")).Split('\n')
            .Where(line => line.StartsWith("kv_cluster_key_signing{", StringComparison.Ordinal)).Select(line => $"{line.Split('"')[1][0]}={line[^1]}").Order());
    }

    private async Task BackUpAsync() => await _shell.RunAsync($$"""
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
        using var issuer = new TestIssuer(_shell.Home, Machine.Address);
        await File.WriteAllTextAsync(
            $"{_shell.Home}/identities.yaml", issuer.Rules.Replace(issuer.AuthorityFile, "ca.crt"));
        await _shell.RunAsync($"""
            kubectl create configmap kube-root-ca.crt --from-file=ca.crt={issuer.AuthorityFile}
            {Documented("Let pipelines and pods log in")}
            """);
        await Retry.CallAsync(
            end => _endpoints[0].Client.Auth.UserAddAsync(new AuthUserAddRequest { Name = "deploy", Options = new() { NoPassword = true } }, deadline: end), "the user is added");
        await LogInAsync("{}");

        var pods = await release.MembersAsync(3);
        await _shell.RunAsync(
            $"sed -i s/push/release/ identities.yaml\n{Documented("Let pipelines and pods log in")}");
        await LogInAsync("""{"event_name": "release"}""");
        Assert.Equal(pods, await release.MembersAsync(3));

        Task LogInAsync(string claims) => Task.WhenAll(Names[..3].Select(async name =>
        {
            using var client = _clients.To(name, user: null);
            await Eventually.Holds(async () => await Record.ExceptionAsync(() => client.LogInAsync("deploy", issuer.Token(claims))) is null, $"the job logs in at {name}");
        }));
    }

    private async Task GrowAsync()
    {
        var (voters, pods) = (await release.VotersAsync(3), await release.MembersAsync(3));
        await _shell.RunAsync(Documented("Add members"));
        Assert.Equal(voters, (await release.VotersAsync(5))[..3]);
        Assert.Equal(pods, await release.MembersAsync(3));
        await _shell.RunAsync("kubectl wait pdb/kv --for=jsonpath={.status.desiredHealthy}=4 --timeout=2m");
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
        var wiped = await WipeAsync(Names[..3], isDead: true);
        await Task.WhenAll(wiped.Select(pod => pod.Output.WhenLoggedAsync("--force-new-cluster")));
        await _shell.RunAsync("helm upgrade kv ./deploy/helm/kv --reuse-values --set init=true");
        await (await _pods.StartedAsync(pod => pod.IsJob)).Output.WhenLoggedAsync("without a leader");
        await AssertWaitingAsync(await release.MembersAsync(5));
        await _shell.RunAsync("helm upgrade kv ./deploy/helm/kv --reuse-values --set init=false");
    }

    private async Task RecoverAsync(ReadReply expected)
    {
        await _shell.RunAsync(
            Documented("Recover from a lost majority").Replace("kv-2", "kv-3", StringComparison.Ordinal));
        await release.VotersAsync(5);
        var found = await CheckedLoad.ReadAllAsync(_endpoints[0].Client);
        Assert.Equal(expected.Rows.Where(row => row.Lease == 0), found.Rows.Where(row => row.Lease == 0));
        Assert.True(found.Revision >= expected.Revision + 1_000_000_000);
        await AssertSecretAsync();

        // Three members are enough for the remaining steps.
        await _shell.RunAsync("helm upgrade kv ./deploy/helm/kv --reuse-values --set replicas=3");
    }

    private async Task RestoreAsync()
    {
        var refused = await _shell.TryAsync("""
            helm template kv ./deploy/helm/kv --dry-run=server \
              --set image=kvnode,secret=kv,restore.from=s3://b/kv
            """);
        Assert.Contains("the claim data-kv-0 still exists", refused.Error, StringComparison.Ordinal);
        await _shell.RunAsync(Documented("Restore a backup"));
    }

    private async Task SkipYearAsync()
    {
        await _shell.RunAsync("kubectl scale statefulset/kv --replicas=0");
        await Eventually.Holds(async () => await _pods.ListAsync() is [], "all pods have stopped");

        // The library that shifts the clock reaches the pods through the volume that they share.
        var volume = (await _shell.GetAsync("persistentvolumeclaims/backup"))["spec"]!["volumeName"];
        var folder = Machine.FolderOf($"{volume}");
        using var interposer = new Interposer(await Interposer.BuildAsync(folder), $"{folder}/orders");
        interposer.ClockOffset = _clients.ClockOffset = TimeSpan.FromDays(366);
        var variables = interposer.Environment.Select(
            variable => $"{variable.Key}=/backup/{Path.GetFileName(variable.Value)}");
        await _shell.RunAsync($"""
            chmod a+rw {folder}/orders {folder}/interposer.so
            kubectl set env statefulset/kv {string.Join(' ', variables)}
            kubectl scale statefulset/kv --replicas=3
            kubectl rollout status statefulset/kv
            """);
        Assert.True(interposer.WrongTimes > 0, "the pods have not read the shifted clock");
    }

    /// <summary>Each member accepts the root password, and has all keys that cannot expire.</summary>
    private async Task AssertRestoredAsync(ReadReply expected)
    {
        var password = (await File.ReadAllLinesAsync($"{_shell.Home}/root-password"))[0];
        foreach (var name in Names[..3])
        {
            using var client = _clients.To(name, user: null);
            await Eventually.Holds(async () => await Record.ExceptionAsync(() => client.LogInAsync("root", password)) is null, $"root logs in at {name}");
            var found = await CheckedLoad.ReadAllAsync(client);
            Assert.Equal(expected.Rows.Where(row => row.Lease == 0), found.Rows.Where(row => row.Lease == 0));
            Assert.True(found.Revision >= expected.Revision + 1_000_000_000);
        }
    }

    private async Task AssertSecretAsync() =>
        Assert.Equal("hunter2", await _shell.RunAsync($"{SecretCommand} get password </dev/null"));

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

    /// <param name="names">The pods that lose their volumes.</param>
    /// <param name="isDead">Whether the members stop without notice, as on a dead machine.</param>
    private async Task<Pod[]> WipeAsync(string[] names, bool isDead)
    {
        var old = await _pods.ListAsync();
        var replacement = string.Join(' ', names.Select(name => "${1}" + name));
        var commands = Regex.Replace(Documented("Replace a volume"), "(data-)?kv-1", replacement);
        if (isDead)
        {
            await Task.WhenAll(old.Where(pod => names.Contains(pod.Name)).Select(Machine.FreezeAsync));
            commands = commands.Replace("delete pod", "delete pod --grace-period=1");
        }

        await _shell.RunAsync(commands);
        return await Task.WhenAll(
            names.Select(name => _pods.StartedAsync(pod => pod.Name == name && !old.Contains(pod))));
    }

    /// <summary>Starts a copy of a member's pod that has no data, and claims to be the host with a given name.</summary>
    private async Task<Pod> StartCopyAsync(string name, string claims, string secret, params string[] flags)
    {
        var pod = await _shell.GetAsync("pods/kv-1");
        var (container, volumes) = (pod["spec"]!["containers"]![0]!, pod["spec"]!["volumes"]!);
        var files = (await _shell.GetAsync($"secrets/{secret}"))["data"]!.AsObject();
        pod["metadata"] = new JsonObject { ["name"] = name };
        // With these, the copy's hosts file would resolve the name of kv-1 to the copy.
        pod["spec"]!["hostname"] = pod["spec"]!["subdomain"] = null;
        container["env"]![0] = new JsonObject { ["name"] = "POD", ["value"] = claims };
        Array.ForEach(flags, container["args"]!.AsArray().Add);
        volumes[0] = new JsonObject { ["name"] = "data", ["emptyDir"] = new JsonObject() };
        volumes[1]!["secret"]!["secretName"] = secret;
        volumes[1]!["secret"]!["items"] = new JsonArray([.. files.Select(file => new JsonObject { ["key"] = file.Key, ["path"] = file.Key })]);
        await _shell.RunAsync($"kubectl create -f - <<'END'\n{pod}\nEND");
        return await _pods.StartedAsync(started => started.Name == name);
    }
}
