using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ServerTests.Backups;

/// <summary>An S3 store with the restrictions of several real ones: one region, a checksum with each upload, and no batch deletion. It
/// also issues its credentials, like STS and SSO.</summary>
internal sealed class StrictStore : IAsyncDisposable
{
    public const string Region = "eu-north-1";

    private readonly ConcurrentDictionary<string, byte[]> _objects = [];
    private readonly WebApplication _server;

    public StrictStore()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(async context => await (await ServeAsync(context.Request)).ExecuteAsync(context));
    }

    public string Url => _server.Urls.First();

    public ICollection<string> Names => _objects.Keys;

    /// <summary>The objects that are in an archive class until they are written again.</summary>
    public ConcurrentDictionary<string, bool> Archived { get; } = [];

    /// <summary>The objects whose next download ends in the middle.</summary>
    public ConcurrentDictionary<string, bool> Cut { get; } = [];

    /// <summary>The objects whose downloads fail with status 500.</summary>
    public ConcurrentDictionary<string, bool> Failing { get; } = [];

    public Task StartAsync() => _server.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static IResult Error(int status, string code) => Results.Text($"<Error><Code>{code}</Code></Error>", "text/xml", statusCode: status);

    [SuppressMessage("Security", "CA5351", Justification = "The protocol's checksum.")]
    private async Task<IResult> ServeAsync(HttpRequest request)
    {
        var (name, expires) = (request.Path.Value!.Replace("/bucket/", "", StringComparison.Ordinal), DateTimeOffset.UtcNow.AddHours(1));
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        switch (request.Method)
        {
            case "GET" when name == "/federation/credentials":
                return Results.Json(new { roleCredentials = new { accessKeyId = "issued", secretAccessKey = "s", sessionToken = "t", expiration = expires.ToUnixTimeMilliseconds() } });
            case "POST" when name == "/":
                return Results.Text($"""
                    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                    <AccessKeyId>issued</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>{expires:s}Z</Expiration>
                    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                    """, "text/xml");
            case var _ when request.Headers.Authorization.ToString().Split('=', '/') is not [_, "issued", _, Region, ..]:
                return Error(403, "AccessDenied");
            case "GET" when request.Query.ContainsKey("list-type"):
                return List(request.Query["prefix"].ToString());
            case "GET" when Archived.ContainsKey(name):
                return Error(403, "InvalidObjectState");
            case "GET" when Failing.ContainsKey(name):
                return Error(500, "InternalError");
            case "GET" when Cut.TryRemove(name, out _):
                request.HttpContext.Response.ContentLength = _objects[name].Length;
                await request.HttpContext.Response.Body.WriteAsync(_objects[name].AsMemory(0, _objects[name].Length / 2));
                return Results.Empty;
            case "GET" or "HEAD":
                return _objects.TryGetValue(name, out var content) ? Results.Bytes(content) : Error(404, "NoSuchKey");
            case "PUT" when request.Headers.ContentMD5 == Convert.ToBase64String(MD5.HashData(body.ToArray())):
                _objects[name] = body.ToArray();
                Archived.TryRemove(name, out _);
                return Results.Ok();
            case "DELETE":
                return _objects.TryRemove(name, out _) ? Results.NoContent() : Error(404, "NoSuchKey");
            default:
                return Error(400, "InvalidRequest");
        }
    }

    private IResult List(string prefix)
    {
        var entries = Names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Select(name => name.IndexOf('/', prefix.Length) is > 0 and var end
            ? $"<CommonPrefixes><Prefix>{name[..(end + 1)]}</Prefix></CommonPrefixes>"
            : $"<Contents><Key>{name}</Key></Contents>");
        return Results.Text($"<ListBucketResult><Name>bucket</Name>{string.Concat(entries.Distinct())}</ListBucketResult>", "text/xml");
    }
}
