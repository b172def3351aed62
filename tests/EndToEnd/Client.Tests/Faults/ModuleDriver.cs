using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Net;

namespace Kv.Client.Tests.Faults;

/// <summary>Writes, lock and watch have their own sessions, so that none benefits from the failover of another.</summary>
internal sealed class ModuleDriver(Access access) : Driver("module")
{
    private static readonly Lock Opening = new();

    private readonly PowerShell _writer = Connect(access);
    private readonly PowerShell _holder = Connect(access);
    private readonly PowerShell _watcher = Connect(access);

    public override async Task<Outcome> PutAsync(string key) =>
        await RunAsync(_writer, $"try {{ Set-KvKey {key} x; 'applied' }} catch {{ \"$($_.FullyQualifiedErrorId) $_\" }}") switch
        {
            "applied" => Outcome.Applied,
            var error when error.Contains("unknown whether") => Outcome.Unknown,
            var error when error.Split(',')[0] is "KvEndpointUnavailable" or "KvNoLeader" or "KvTimeout" =>
                Outcome.NotApplied,
            var error => throw new InvalidOperationException(error),
        };

    public override Task<string> LockAsync(string name) => RunAsync(_holder, $"($lock = Lock-KvResource {name} -TimeToLive {LockSeconds}s).LockKey");

    public override async Task<bool> IsHeldAsync() => bool.Parse(await RunAsync(_holder, "$lock.IsHeld"));

    public override void Dispose()
    {
        foreach (var shell in new[] { _writer, _holder, _watcher })
        {
            shell.Stop();
            shell.Commands.Clear();
            shell.AddScript("Disconnect-KvCluster").Invoke();
            shell.Dispose();
        }
    }

    protected override Task<string> WatchAsync(string prefix, long from)
    {
        _watcher.Runspace.SessionStateProxy.SetVariable("seen", Seen);
        return RunAsync(_watcher, $"try {{ Watch-KvKey {prefix} -Prefix -FromRevision {from} | ForEach-Object {{ $seen.Enqueue($_.Key) }} }} catch {{ \"$_\" }}");
    }

    internal static PowerShell Open()
    {
        // PowerShell cannot open its first sessions concurrently.
        lock (Opening)
        {
            var state = InitialSessionState.CreateDefault2();
            state.ImportPSModule(Path.Combine(DocsPage.Repository, "artifacts/Kv/Kv.psd1"));
            return PowerShell.Create(state);
        }
    }

    internal static PowerShell Connect(Access access, bool waits = true)
    {
        lock (Opening)
        {
            var shell = Open();
            var tls = access.Identity is var (certificate, key, _) ? $" -CACertificateFile '{access.Authority}' -CertificateFile '{certificate}' -KeyFile '{key}'" : "";
            var login = access.Source is null ? "-Credential $args[1]" : $"-User deploy -Identity {access.Source} -Audience {TestIssuer.Audience} -CACertificateFile '{access.Authority}'";
            shell.AddScript($"$ErrorActionPreference = 'Stop'; Connect-KvCluster $args[0] {login} {(waits ? "-WaitSec" : "-OperationTimeoutSeconds")} 120{tls}")
                .AddArgument(access.Profile ?? (object)access.Urls)
                .AddArgument(new PSCredential("root", new NetworkCredential("", "pw").SecurePassword)).Invoke();
            return shell;
        }
    }

    internal static async Task<string> RunAsync(PowerShell shell, string script)
    {
        shell.Commands.Clear();
        return Assert.Single(await shell.AddScript(script).InvokeAsync()).ToString();
    }
}
