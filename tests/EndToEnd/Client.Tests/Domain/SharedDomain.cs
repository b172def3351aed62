using System.Management.Automation;
using System.Net;
using System.Net.Security;
using System.Text.Json;
using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests.Domain;

/// <summary>Three members in the domain, and the ways to log in at them.</summary>
public sealed class SharedDomain : IAsyncLifetime
{
    internal DomainCluster Cluster { get; } = new(3, "--log-level=debug", "--cors=*");

    public async ValueTask InitializeAsync() => await Cluster.StartAsync();

    public ValueTask DisposeAsync()
    {
        Cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns the Authorization header with which a browser would log in.</summary>
    internal static string NewHeader(string host = "kv1.corp.example")
    {
        using var context = new NegotiateAuthentication(
            new NegotiateAuthenticationClientOptions { TargetName = $"HTTP/{host}" });
        var token = context.GetOutgoingBlob((string?)null, out var status);
        return $"Negotiate {token ?? throw new InvalidOperationException($"{status}")}";
    }

    /// <summary>Posts to the route of logins, and returns the token or the error.</summary>
    internal static async Task<(HttpStatusCode Status, string Text)> PostAsync(
        string url, string? authorization, Action<HttpRequestMessage>? change = null)
    {
        using var http = DomainCluster.NewHttp();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{url}/kv/kerberos");
        request.Headers.TryAddWithoutValidation("Authorization", authorization ?? "");
        change?.Invoke(request);
        using var response = await http.SendAsync(request);
        Assert.False(response.Headers.Contains("Access-Control-Allow-Origin"));
        Assert.Equal(
            response.StatusCode == HttpStatusCode.Unauthorized || response.IsSuccessStatusCode,
            response.Headers.WwwAuthenticate.Count > 0);
        var body = JsonElement.Parse(await response.Content.ReadAsStringAsync());
        return (
            response.StatusCode,
            body.GetProperty(response.IsSuccessStatusCode ? "token" : "message").ToString());
    }

    /// <summary>Writes a key with each client, and returns the error of each; empty after a
    /// success.</summary>
    /// <param name="user">The user to ask for; null to let the rules choose.</param>
    /// <param name="seconds">The time for which a client retries a temporary failure.</param>
    internal async Task<string[]> WriteWithAllAsync(
        string url, string key, string? user = null, int seconds = 120)
    {
        var authority = Cluster.AuthorityFile;
        return await Task.WhenAll(Task.Run(LibraryAsync), Task.Run(KvctlAsync), Task.Run(ModuleAsync));

        async Task<string> LibraryAsync() => (await Record.ExceptionAsync(async () =>
        {
            var login = user is null ? "Identity=kerberos" : $"Identity=kerberos;User={user}";
            using var client = new KvClient($"Endpoints={url};CaFile={authority};Timeout={seconds};{login}");
            await client.PutAsync(key, "library");
        }))?.Message ?? "";

        async Task<string> KvctlAsync() => (await KvCtl.TryAsync(
        [
            $"--endpoints={url}", $"--cacert={authority}", $"--command-timeout={seconds}s",
            $"--dial-timeout={seconds}s", "--identity", "kerberos",
            .. user is null ? (string[])[] : ["--user", user], "put", key, "kvctl",
        ])) is { ExitCode: not 0 } failure ? failure.Error : "";

        Task<string> ModuleAsync() => RunAsync(
            $"$null = Connect-KvCluster {url} -CACertificateFile {authority} -UseDefaultCredentials "
            + $"-OperationTimeoutSeconds {seconds} {(user is null ? "" : $"-User {user}")}; "
            + $"$null = Set-KvKey {key} module; ''");
    }

    /// <summary>Runs a script in a new session with the module, and returns its output or its
    /// error.</summary>
    internal static async Task<string> RunAsync(string script)
    {
        using PowerShell shell = ModuleDriver.Open();
        return await ModuleDriver.RunAsync(
            shell,
            $"$ErrorActionPreference = 'Stop'; try {{ {script} }} catch {{ \"$_\" }} "
            + "finally { Get-KvConnection | Disconnect-KvCluster }");
    }
}
