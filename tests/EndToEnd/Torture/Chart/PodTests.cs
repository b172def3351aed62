using Harness;
using Xunit;

namespace Torture.Chart;

/// <summary>Runs the shipped image in real pods. These tests need make-images.sh and run.sh.</summary>
[Trait("Tier", "chart")]
[Collection(nameof(TestHosts))]
public sealed class PodTests(Machine machine, ITestOutputHelper output) : IClassFixture<Machine>
{
    [Fact]
    public Task A_cluster_keeps_its_data_through_the_documented_operations() =>
        InNamespaceAsync("life", "restricted", release => new Scenario(release).RunAsync());

    [Fact]
    public Task An_upgrade_from_0_7_0_loses_no_write() =>
        InNamespaceAsync("upgrade", "restricted", UpgradeAsync);

    [Fact]
    public Task The_manifest_without_Helm_runs_a_cluster() =>
        InNamespaceAsync("plain", "baseline", release => ApplyManifestAsync(release.Shell));

    private static async Task UpgradeAsync(Release release)
    {
        var shell = release.Shell;
        var install = Release.Documented("Install")
            .Replace("./deploy", $"{DocsPage.Repository}/artifacts/old-chart/deploy")
            .Replace(":current", $":old {Release.SmallMachine}");
        await release.StepAsync("install 0.8.0", () => shell.RunAsync(install));
        await shell.RunAsync("kvnode cluster-key client kv.key --user root");
        var voters = await release.VotersAsync(3);
        await AssertVersionAsync(shell, "0.8.0");

        await release.UnderLoadAsync(3, () => release.StepAsync("upgrade", release.UpgradeAsync));

        await AssertVersionAsync(shell, typeof(PodTests).Assembly.GetName().Version!.ToString(3));
        Assert.Equal(voters, await release.VotersAsync(3));
        Assert.Contains("is healthy", await shell.RunAsync(Release.Documented("Run kvctl in a pod")));
    }

    private static async Task ApplyManifestAsync(Workspace shell)
    {
        // All members must fit on one small machine.
        await shell.RunAsync($$"""
            sed -e 's|{{Machine.Image}}|&:current|' -e '/^ *affinity:/,/matchLabels/d' \
              -e 's|requests: {cpu.*|requests: {cpu: 200m, memory: 256Mi}|' deploy/kubernetes.yaml |
              kubectl apply -f -
            kubectl rollout status statefulset/kv
            kubectl exec kv-0 -- etcdctl put greeting hello
            """);

        Assert.Equal("greeting\nhello\n", await shell.RunAsync("kubectl exec kv-2 -- etcdctl get greeting"));
        Assert.Contains("is healthy", await shell.RunAsync("kubectl exec kv-1 -- etcdctl endpoint health"));
    }

    private static async Task AssertVersionAsync(Workspace shell, string version)
    {
        foreach (var name in Release.Names[..3])
        {
            var printed = await shell.RunAsync($"kubectl exec {name} -- kvnode --version");
            Assert.Contains($"kvnode Version: {version}", printed);
        }
    }

    private async Task InNamespaceAsync(string name, string securityLevel, Func<Release, Task> test)
    {
        var shell = await Workspace.CreateAsync(machine.Kubernetes, name, securityLevel);
        using var release = new Release(shell, output);
        try
        {
            await release.Pods.WatchAsync(() => test(release));
        }
        catch
        {
            var state = await shell.TryAsync("kubectl get pods,pvc -o wide; kubectl events --types=Warning");
            output.WriteLine(state.Output);
            throw;
        }
        finally
        {
            // The next test needs the machine's processors.
            await shell.RunAsync($"kubectl delete namespace {name}");
        }
    }
}
