using System.Text.Json.Nodes;
using Harness;

namespace Torture.Chart;

/// <summary>A pod whose container has started. A later pod with the same name is another object.</summary>
internal sealed class Pod(JsonNode manifest, ServerProcess output)
{
    public string Name { get; } = $"{manifest["metadata"]!["name"]}";

    public string Address { get; } = $"{manifest["status"]!["podIP"]}";

    public string ContainerId { get; } = $"{StatusOf(manifest)!["containerID"]}".Split("://")[1];

    public bool IsJob { get; } = $"{manifest["spec"]!["restartPolicy"]}" == "Never";

    /// <summary>The kubectl that follows the container's log.</summary>
    public ServerProcess Output => output;

    /// <summary>Returns the status of a pod's only container; null until the kubelet reports it.</summary>
    public static JsonNode? StatusOf(JsonNode manifest) => manifest["status"]!["containerStatuses"]?[0];

    /// <summary>Sends the request of a probe, without waiting for the kubelet's next one.</summary>
    /// <param name="kind">startup, liveness or readiness.</param>
    public Task<bool> ProbeAsync(string kind)
    {
        var probe = manifest["spec"]!["containers"]![0]![$"{kind}Probe"]!["httpGet"]!;
        return Probe.SucceedsAsync(Probe.Http, $"http://{Address}:{probe["port"]}{probe["path"]}");
    }
}
