using System.Diagnostics;
using System.Text.Json;

namespace Kv.Client.Tests.Rules;

/// <summary>A PowerShell process with one session for each user. A session inside the test's process would
/// lack PowerShell's own cmdlets, such as Remove-Item.</summary>
internal sealed class ScriptHost(string url) : IDisposable
{
    private readonly Process _process = Command.Begin("dotnet", new Dictionary<string, string>(), [
        "pwsh", "-NoProfile", "-NonInteractive", "-File",
        Path.Combine(DocsPage.Repository, "tests/EndToEnd/Client.Tests/Rules/host.ps1"),
        Path.Combine(DocsPage.Repository, "artifacts/Kv/Kv.psd1"), url, RuleCluster.Password]);

    public async Task<Reply> RunAsync(string user, string script, Dictionary<string, object> variables)
    {
        var request = new { User = user, Script = script, Variables = variables };
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(request));
        var line = await _process.StandardOutput.ReadLineAsync().WaitAsync(Eventually.TimeLimit)
            ?? throw new InvalidOperationException(await _process.StandardError.ReadToEndAsync());
        return JsonSerializer.Deserialize<Reply>(line)!;
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }
}
