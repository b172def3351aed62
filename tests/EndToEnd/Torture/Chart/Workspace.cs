using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace Torture.Chart;

/// <summary>An operator's shell for one namespace of Kubernetes.</summary>
internal sealed class Workspace(ControlPlane kubernetes, string name)
{
    private static readonly string DotnetRoot =
        Path.GetFullPath($"{RuntimeEnvironment.GetRuntimeDirectory()}/../../..");

    public string Name => name;

    /// <summary>The working directory of commands, with a link to the repository's deploy folder.</summary>
    public string Home { get; } = $"{kubernetes.Folder}/{name}";

    /// <summary>Creates a namespace that accepts only pods with the given security level.</summary>
    public static async Task<Workspace> CreateAsync(
        ControlPlane kubernetes, string name, string level = "restricted")
    {
        var workspace = new Workspace(kubernetes, name);
        Directory.CreateDirectory(workspace.Home);
        Directory.CreateSymbolicLink($"{workspace.Home}/deploy", $"{DocsPage.Repository}/deploy");
        File.Copy(kubernetes.KubeConfig, $"{workspace.Home}/kubeconfig");
        await workspace.RunAsync($$"""
            kubectl config set-context --current --namespace={{name}}
            kubectl create namespace {{name}}
            kubectl label namespace {{name}} pod-security.kubernetes.io/{enforce,warn}={{level}}
            """);
        return workspace;
    }

    /// <summary>Runs shell commands. The environment is empty, so that no variable can select another
    /// cluster.</summary>
    public Task<CommandResult> TryAsync(string commands) => Command.TryAsync(
        "/usr/bin/env",
        [
            "-i", "-C", Home, $"HOME={Home}", $"KUBECONFIG={Home}/kubeconfig", $"DOTNET_ROOT={DotnetRoot}",
            $"PATH={Tools.Kubernetes}:{Path.GetDirectoryName(Tools.KvNode)}:/usr/bin:/bin",
            "timeout", "5m", "bash", "-euo", "pipefail", "-c", commands,
        ]);

    public async Task<string> RunAsync(string commands)
    {
        var result = await TryAsync(commands);
        Assert.True(
            result.ExitCode == 0, $"{result.Error}{result.Output}exit code {result.ExitCode} of: {commands}");
        return result.Output;
    }

    public async Task<JsonNode> GetAsync(string path) =>
        JsonNode.Parse(await kubernetes.Api.GetStringAsync($"/api/v1/namespaces/{name}/{path}"))!;

    public ServerProcess FollowLog(string pod) => ServerProcess.Start(
        $"{Tools.Kubernetes}/kubectl",
        [$"--kubeconfig={Home}/kubeconfig", $"--cache-dir={Home}/.kube/cache", "logs", "--follow", pod]);
}
