using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Harness;

/// <summary>An OpenID Connect issuer that imitates GitHub Actions. It signs without the library that verifies its tokens.</summary>
internal sealed class TestIssuer : IDisposable
{
    public const string Audience = "kv-production";
    public const string Secret = "request-secret";
    public const string PullRequest = """{"event_name": "pull_request", "ref": "refs/pull/7/merge"}""";

    private readonly TcpListener _listener;
    private readonly X509Certificate2 _certificate;
    private volatile (string Id, RSA Key)[] _keys = [];

    public TestIssuer(string directory, string host = "127.0.0.1")
    {
        using var authority = new TestCertificates(directory, "issuer-ca");
        (AuthorityFile, _certificate) = (authority.AuthorityFile, authority.Issue("issuer", "issuer", [host]).Load());
        (_listener = new(IPAddress.Parse(host), Ports.FreeOne())).Start();
        Url = $"https://{_listener.LocalEndpoint}";
        Rotate();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptSocketAsync());
            }
        });
    }

    public string Url { get; }

    public string AuthorityFile { get; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>How long members accept a new token, including their allowance for clock skew.</summary>
    public int LifeSeconds { get; set; } = 3600;

    /// <summary>Changes to the claims of the tokens that jobs request.</summary>
    public string Job { get; set; } = "{}";

    /// <summary>Replaces the response for a path, unless it returns null. A response without a status never arrives.</summary>
    public Func<string, (int Status, string Body)?> Fault { get; set; } = _ => null;

    /// <summary>The heads of all requests.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    public int Downloads => Requests.Count(request => request.StartsWith("GET /.well-known", StringComparison.Ordinal));

    /// <summary>The rules of docs/pipelines.md for this issuer.</summary>
    public string Rules => File.ReadAllText($"{DocsPage.Repository}/docs/pipelines.md").Split("```yaml\n")[1].Split("```")[0]
        .Replace("https://token.actions.githubusercontent.com", $"{Url}\n    ca-file: {AuthorityFile}", StringComparison.Ordinal);

    public string KeySet => $$"""{"keys": [{{string.Join(',', _keys.Select(one =>
        $$"""{"kty": "RSA", "use": "sig", "kid": "{{one.Id}}", "e": "AQAB", "n": "{{Base64Url.EncodeToString(one.Key.ExportParameters(false).Modulus)}}"}"""))}}]}""";

    /// <summary>Returns the variables of a job. A running process cannot trust another authority, so it needs plain HTTP.</summary>
    public Dictionary<string, string> Variables(string scheme = "https") => new()
    {
        ["ACTIONS_ID_TOKEN_REQUEST_URL"] = $"{scheme}://{_listener.LocalEndpoint}/token?api-version=2.0",
        ["ACTIONS_ID_TOKEN_REQUEST_TOKEN"] = Secret,
    };

    /// <summary>Signs with a new key, and publishes only that and the previous one.</summary>
    public void Rotate() => _keys = [($"{Guid.NewGuid()}", RSA.Create(2048)), .. _keys.Take(1)];

    /// <summary>Replaces the key, but keeps its id.</summary>
    public void ReplaceKey() => _keys = [(_keys[0].Id, RSA.Create(2048))];

    /// <summary>Returns the token of a push to the main branch. The arguments replace its fields, and null removes one.</summary>
    public string Token(string claims = "{}", string header = "{}")
    {
        var (id, key) = _keys[0];
        var signed = Encode($$"""{"alg": "RS256", "typ": "JWT", "kid": "{{id}}"}""", header) + "." + Encode($$"""
            {"iss": "{{Url}}", "aud": "{{Audience}}", "exp": {{Clock.GetUtcNow().ToUnixTimeSeconds() + LifeSeconds - 60}}, "jti": "{{Guid.NewGuid()}}",
             "sub": "repo:shop/config:ref:refs/heads/main", "repository": "shop/config", "repository_id": "456789", "run_id": "4711",
             "ref": "refs/heads/main", "event_name": "push", "other_claims": "{{new string('x', 700)}}"}
            """, claims);
        var hash = header.Contains("RS512", StringComparison.Ordinal) ? HashAlgorithmName.SHA512 : HashAlgorithmName.SHA256;
        return $"{signed}.{Base64Url.EncodeToString(key.SignData(Encoding.ASCII.GetBytes(signed), hash, RSASignaturePadding.Pkcs1))}";
    }

    public void Dispose() => _listener.Dispose();

    private static string Encode(string defaults, string changes) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(new JsonObject(
        from field in JsonNode.Parse(changes)!.AsObject().UnionBy(JsonNode.Parse(defaults)!.AsObject(), field => field.Key)
        where field.Value is not null
        select KeyValuePair.Create(field.Key, field.Value?.DeepClone())).ToJsonString()));

    private (int Status, string Body) Respond(string path, string head) => Fault(path) ?? path.Split("?api-version=2.0&audience=") switch
    {
        ["/.well-known/openid-configuration"] => (200, $$"""{"issuer": "{{Url}}", "jwks_uri": "{{Url}}/keys"}"""),
        ["/keys"] => (200, KeySet),
        ["/token", var audience] when head.Contains($"Bearer {Secret}", StringComparison.Ordinal) =>
            (200, $$"""{"count": 1, "value": "{{Token(audience == Audience ? Job : $$"""{"aud": "{{audience}}"}""")}}"}"""),
        _ => (404, ""),
    };

    private async Task ServeAsync(Socket socket)
    {
        var first = new byte[1];
        await using var plain = new NetworkStream(socket, ownsSocket: true);
        await socket.ReceiveAsync(first, SocketFlags.Peek);
        await using Stream stream = first[0] == 'G' ? plain : new SslStream(plain);
        await ((stream as SslStream)?.AuthenticateAsServerAsync(_certificate) ?? Task.CompletedTask);
        using var reader = new StreamReader(stream);
        var head = "";
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head += line + "\n";
        }

        var (status, body) = Respond(head.Split(' ')[1], head);
        Requests.Enqueue(head);
        if (status > 0)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} -\r\nConnection: close\r\nLocation: /elsewhere\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
        }

        await reader.ReadToEndAsync();
    }
}
