using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Harness;
using Torture.Hosts;
using Xunit;

namespace Torture.Chart;

/// <summary>Stands in for the kubelet and DNS: starts and stops the pods that the API server lists, and reports their status. Each new
/// pod gets another address. A container that fails is not restarted, but fails the test.</summary>
internal sealed class Kubelet(ControlPlane kubernetes, TestHosts hosts) : IDisposable
{
    public const int Addresses = 10;

    private readonly ConcurrentDictionary<string, Pod> _pods = new();
    private readonly Queue<int> _free = new(Enumerable.Range(0, Addresses));
    private readonly string _machine = Directory.CreateDirectory($"{kubernetes.Home}/machine").FullName;
    private string[] _variables = [];

    public IReadOnlyList<Pod> Pods => [.. _pods.Values];

    public Pod? Find(string name) => _pods.GetValueOrDefault(name);

    public async Task RunAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var manifests = await kubernetes.ListAsync("pods");
            foreach (var stopped in await Task.WhenAll(Pods.ExceptBy(manifests.Select(Pod.UidOf), pod => pod.Uid).Select(StopAsync)))
            {
                _free.Enqueue(stopped.Host);
            }

            foreach (var manifest in manifests)
            {
                await UpdateAsync(manifest);
            }

            await Task.Delay(500, CancellationToken.None);
        }
    }

    /// <summary>Shifts the wall clock of all pods that start from now on.</summary>
    public async Task ShiftClocksAsync(TimeSpan offset)
    {
        using var interposer = new Interposer(await Interposer.BuildAsync(_machine), $"{_machine}/orders") { ClockOffset = offset };
        await Command.RunAsync("/usr/bin/chmod", "666", $"{_machine}/orders");
        _variables = [.. interposer.Environment.Select(variable => $"{variable.Key}=/machine/{Path.GetFileName(variable.Value)}")];
    }

    public void Dispose()
    {
        foreach (var pod in Pods)
        {
            pod.Process.Dispose();
        }
    }

    private async Task UpdateAsync(JsonNode manifest)
    {
        var pod = Find($"{manifest["metadata"]!["name"]}") ?? await StartAsync(manifest);
        var hasExited = pod.Process.HasExited;
        if (hasExited && (!pod.IsJob || await pod.Process.WhenExitedAsync() != 0))
        {
            Assert.Fail($"{pod.Name} has exited:\n{pod.Process.Log}");
        }

        var (phase, ready) = (hasExited ? "Succeeded" : "Running", $"{pod.PollReadiness()}");
        if ((phase, ready) == ($"{manifest["status"]!["phase"]}", $"{manifest["status"]!["conditions"]?[0]!["status"]}"))
        {
            return;
        }

        try
        {
            await kubernetes.PatchAsync($"pods/{pod.Name}/status", $$"""
                { "metadata": { "resourceVersion": "{{manifest["metadata"]!["resourceVersion"]}}" },
                  "status": { "phase": "{{phase}}", "conditions": [{ "type": "Ready", "status": "{{ready}}" }] } }
                """);
        }
        catch (HttpRequestException e) when (e.StatusCode is System.Net.HttpStatusCode.NotFound or System.Net.HttpStatusCode.Conflict)
        {
            // The pod has changed since it was listed.
        }
    }

    private async Task<Pod> StartAsync(JsonNode manifest)
    {
        var pod = new Pod(kubernetes, manifest, _free.Dequeue());
        await File.WriteAllLinesAsync($"{_machine}/hosts", Pods.Append(pod).Select(named => $"{named.Address} {named.DnsName}").Append("127.0.0.1 localhost"));
        await pod.StartAsync(hosts, _machine, _variables);
        return _pods[pod.Name] = pod;
    }

    /// <summary>A pod whose claim is gone is killed, like one on a dead machine.</summary>
    private async Task<Pod> StopAsync(Pod pod)
    {
        var claims = await kubernetes.ListAsync("persistentvolumeclaims");
        if (!pod.Process.HasExited && !pod.Claims.Except(claims.Select(Pod.UidOf)).Any())
        {
            pod.Process.Terminate();
            await pod.Process.WhenExitedAsync();
        }

        _pods.TryRemove(pod.Name, out _);
        pod.Process.Dispose();
        return pod;
    }
}
