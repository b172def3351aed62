using System.Net;
using System.Text.Json.Nodes;
using Harness;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Xunit;

namespace ServerTests;

/// <summary>A node keeps serving when its backup or tracing fails, and reports the failure.</summary>
[Trait("Tier", "interop")]
public sealed class AuxiliaryFailureTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.Plan(1);
    private readonly HttpClient _http = new();
    private readonly WebApplication _server;
    private string _list = "";
    private byte[]? _stored;

    public AuxiliaryFailureTests()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(ServeAsync);
    }

    private Node Node => _cluster.Nodes[0];

    private string ServerUrl => _server.Urls.First();

    private string AwsConfig => Path.Combine(_cluster.Directory, "aws-config");

    public async ValueTask InitializeAsync()
    {
        await _server.StartAsync();
        Node.Launcher = [.. ObjectStore.Isolated(_cluster.Directory, ServerUrl), $"AWS_CONFIG_FILE={AwsConfig}"];
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _http.Dispose();
        _cluster.Dispose();
    }

    [Fact]
    public async Task A_failing_credential_process_is_reported()
    {
        await File.WriteAllTextAsync(AwsConfig, "[default]\ncredential_process = /bin/false\n");
        await AssertBackupFailsAsync("cannot read");
    }

    [Fact]
    public Task A_missing_web_identity_file_is_reported() => AssertBackupFailsAsync(
        "cannot read", $"AWS_WEB_IDENTITY_TOKEN_FILE={_cluster.Directory}/missing", "AWS_ROLE_ARN=arn:aws:iam::000000000000:role/test", "AWS_REGION=us-east-1");

    [Theory]
    [InlineData("<!doctype html><html><body>Sign in<br></body></html>")]
    [InlineData("<html><body>Sign in</body></html>")]
    [InlineData("<ListBucketResult><Name>bucket</Name><IsTruncated>true</IsTruncated></ListBucketResult>")]
    public Task An_invalid_list_of_objects_is_reported(string response)
    {
        _list = response;
        return AssertBackupFailsAsync("cannot list", "AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=test");
    }

    [Theory]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "no-value", "tracing failed")]
    [InlineData("OTEL_BSP_SCHEDULE_DELAY", "100", "cannot send traces to")]
    public async Task Tracing_that_cannot_start_or_export_is_reported(string variable, string value, string message)
    {
        Node.Environment[variable] = value;
        await Node.Start("--enable-distributed-tracing", "--distributed-tracing-address", ServerUrl, "--distributed-tracing-sampling-rate=1000000")
            .WhenReadyAsync();
        await EtcdCtl.RunAsync(Node.ClientUrl, "put", "traced", "call");

        await Node.Process!.WhenLoggedAsync(message);
        await AssertSurvivesAsync("tracing");
    }

    private async Task AssertBackupFailsAsync(string problem, params string[] variables)
    {
        Node.Launcher = [.. Node.Launcher, .. variables];
        await Node.Start("--backup-to", $"s3://bucket/kv?endpoint={ServerUrl}").WhenReadyAsync();

        await Node.Process!.WhenLoggedAsync($"backup failed, trying again: {problem}");
        Assert.NotEmpty((string)JsonNode.Parse(await _http.GetStringAsync($"{Node.ClientUrl}/kv/backup"))!["problem"]!);
        await AssertSurvivesAsync("backup");
    }

    private async Task AssertSurvivesAsync(string component)
    {
        await EtcdCtl.RunAsync(Node.ClientUrl, "put", "k", "v");
        Assert.Matches($$"""kv_auxiliary_failures_total\{component="{{component}}"\} [1-9]""", await _http.GetStringAsync($"{Node.ClientUrl}/metrics"));
        Node.Process!.Terminate();
        Assert.Equal(0, await Node.Process.WhenExitedAsync());
    }

    /// <summary>An object store with room for one object, which is enough to reach the first list request.</summary>
    private async Task ServeAsync(HttpContext context)
    {
        if (context.Request.Query.ContainsKey("list-type"))
        {
            await context.Response.WriteAsync(_list);
        }
        else if (HttpMethods.IsPut(context.Request.Method))
        {
            using var content = new MemoryStream();
            await context.Request.Body.CopyToAsync(content);
            _stored = content.ToArray();
        }
        else if (_stored is { } stored)
        {
            context.Response.ContentLength = stored.Length;
            await context.Response.Body.WriteAsync(stored);
        }
        else
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            await context.Response.WriteAsync("<Error><Code>NoSuchKey</Code></Error>");
        }
    }
}
