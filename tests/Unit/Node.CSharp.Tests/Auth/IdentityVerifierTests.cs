using System.Security.Authentication;
using Grpc.Core;
using Harness;
using Kv.Node.Api.Identity;
using Kv.Node.Diagnostics;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Auth;

/// <summary>Verifies the tokens of an issuer over HTTPS, by a clock that the test moves.</summary>
[Trait("Needs", "linux")]
[Trait("Tier", "extended")]
public sealed class IdentityVerifierTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kv-identity-").FullName;
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.FromUnixTimeSeconds(1_000_000));
    private readonly CapturingLogger _log = new();
    private readonly NodeMetrics _metrics = new();
    private readonly TestIssuer _issuer;
    private readonly IdentityFile _file;
    private readonly IdentityVerifier _verifier;

    public IdentityVerifierTests()
    {
        _issuer = new TestIssuer(_folder) { Clock = _clock, LifeSeconds = 1_000_000 };
        _file = new IdentityFile($"{_folder}/rules.yaml", _metrics, _clock, _log);
        _verifier = new IdentityVerifier(_file, _clock);
    }

    public void Dispose()
    {
        _verifier.Dispose();
        _file.Dispose();
        _issuer.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("""{"aud": ["other", "kv-production"], "event_name": "workflow_dispatch", "repository_id": 456789}""", null)]
    [InlineData("""{"exp": 999941, "nbf": 999000}""", null)]
    [InlineData("""{"nbf": 1000060}""", null)]
    [InlineData("""{"exp": 999940}""", "the token expired at 1970-01-12 13:45:40Z")]
    [InlineData("""{"nbf": 1000061}""", "the token is not valid before 1970-01-12 13:47:41Z; check the clocks")]
    [InlineData("""{"exp": null}""", "exp is missing")]
    [InlineData("""{"aud": "kv-production/"}""", "aud is \"kv-production/\"")]
    [InlineData("""{"aud": ["a", "b"]}""", "aud is \"a, b\"")]
    [InlineData("""{"aud": null}""", "aud is \"\"")]
    [InlineData("""{"repository_id": "4567890"}""", "no rule matches: repository_id is \"4567890\"")]
    [InlineData("""{"ref": "refs/heads/Main"}""", "no rule matches: ref is \"refs/heads/Main\"")]
    [InlineData("""{"ref": "a\nb"}""", "no rule matches: ref is \"a?b\"")]
    [InlineData("""{"ref": ["a", "refs/heads/main"]}""", null)]
    [InlineData("""{"ref": ["a", 1, ["refs/heads/main"]]}""", "no rule matches: ref is \"a, 1\"")]
    [InlineData("""{"ref": null}""", "no rule matches: ref is (none)")]
    public async Task Claims_must_match_exactly(string claims, string? refusal)
    {
        await LoadAsync(_issuer.Rules);
        Assert.Equal(refusal, await RefusalAsync(_issuer.Token(claims)));
    }

    [Fact]
    public async Task A_token_does_not_decide_how_it_is_verified()
    {
        await LoadAsync(_issuer.Rules);
        foreach (var algorithm in new[] { "none", "HS256", "RS512" })
        {
            Assert.Contains("not RS256 or ES256", await RefusalAsync(_issuer.Token(header: $$"""{"alg": "{{algorithm}}"}""")));
        }

        using var stranger = new TestIssuer(Directory.CreateDirectory($"{_folder}/stranger").FullName) { Clock = _clock };
        var ownKeys = $$"""{"kid": null, "jku": "{{stranger.Url}}/keys", "x5u": "{{stranger.Url}}/keys", "jwk": {{stranger.KeySet.Split('[', ']')[1]}} }""";
        Assert.Equal("the signature is invalid", await RefusalAsync(stranger.Token($$"""{"iss": "{{_issuer.Url}}"}""", ownKeys)));
        Assert.Equal("the signature is invalid", await RefusalAsync(string.Join('.', _issuer.Token().Split('.')[..2]) + "."));
        Assert.EndsWith("which is not configured", await RefusalAsync(stranger.Token()));
        Assert.Equal("the token exceeds 16 KiB", await RefusalAsync(_issuer.Token($$"""{"more": "{{new string('x', 12_000)}}"}""")));
        Assert.Empty(stranger.Requests);
    }

    [Fact]
    public async Task Damaged_tokens_are_refused()
    {
        await LoadAsync(_issuer.Rules);
        var (random, token) = (new Random(1), _issuer.Token("""{"other_claims": null}"""));
        string[] damaged =
        [
            "", "..", "a.b.c.d.e", .. Enumerable.Range(0, 300).Select(_ => token.Insert(random.Next(token.Length - 2), random.GetString("aZ09.-ä", random.Next(1, 5)))),
            .. from value in (string[])["1e99", "{}", "[[]]", "true"]
               from name in (string[])["alg", "kid", "iss", "aud", "exp", "nbf", "sub"]
               let fields = $$"""{"{{name}}": {{value}}, "ref": "other"}"""
               select _issuer.Token(fields, fields),
        ];
        await Assert.AllAsync(damaged, text => Assert.ThrowsAsync<AuthenticationException>(() => VerifyAsync(text)));
    }

    [Fact]
    public async Task Keys_are_refreshed_hourly_and_at_most_twice_a_minute_for_unknown_ones()
    {
        await LoadAsync(_issuer.Rules);
        var login = await VerifyAsync(_issuer.Token());
        _issuer.Rotate();
        await VerifyAsync(_issuer.Token());
        _issuer.Rotate();
        await PassAsync(29);
        await AssertUnavailableAsync(VerifyAsync(_issuer.Token()));
        Assert.Equal(2, _issuer.Downloads);

        await PassAsync(1);
        Assert.EndsWith("not among the issuer's keys", await RefusalAsync(_issuer.Token(header: """{"kid": "invented"}""")));
        await VerifyAsync(_issuer.Token());
        Assert.False(login.IsCurrent());
        await PassAsync(3569);
        Assert.Equal(3, _issuer.Downloads);
        await PassAsync(1);
        Assert.Equal(4, _issuer.Downloads);
    }

    [Theory]
    [InlineData("/keys", 503, "", "HTTP 503")]
    [InlineData("/keys", 302, "", "HTTP 302")]
    [InlineData("/keys", 200, "<html>", "expected a JSON Web Key Set")]
    [InlineData("/keys", 200, """{"keys": [{"kty": "oct", "k": "AAAA"}]}""", "expected a JSON Web Key Set")]
    [InlineData("/keys", 200, "LARGE", "1048576")]
    [InlineData("/.well", 200, "<html>", "not JSON")]
    [InlineData("/.well", 200, """{"issuer": "other", "jwks_uri": "URL/keys"}""", "has the issuer \"other\"")]
    [InlineData("/.well", 200, """{"issuer": "URL", "jwks_uri": "PLAIN/keys"}""", "no https URL")]
    public async Task The_keys_of_a_failing_issuer_last_a_day(string path, int status, string body, string problem)
    {
        await LoadAsync(_issuer.Rules);
        body = body.Replace("URL", _issuer.Url).Replace("PLAIN", _issuer.Url.Replace("https", "http")).Replace("LARGE", _issuer.KeySet.PadRight(2 << 20));
        _issuer.Fault = asked => asked.StartsWith(path, StringComparison.Ordinal) ? (status, body) : null;
        await PassAsync(86_399);
        await LoadAsync(_issuer.Rules + "# edited");
        var login = await VerifyAsync(_issuer.Token());
        Assert.Contains(problem, Assert.Single(_log.Messages));
        Assert.Equal(1, _metrics.IdentityProblems.Value);

        await PassAsync(1);
        Assert.False(login.IsCurrent());
        await AssertUnavailableAsync(VerifyAsync(_issuer.Token()));
        _issuer.Fault = _ => null;
        await PassAsync(29);
        await VerifyAsync(_issuer.Token());
    }

    [Fact]
    public async Task A_key_that_is_replaced_under_its_id_works_at_once()
    {
        await LoadAsync(_issuer.Rules);
        var old = await VerifyAsync(_issuer.Token());
        _issuer.ReplaceKey();
        Assert.Null(await RefusalAsync(_issuer.Token()));
        Assert.False(old.IsCurrent());
    }

    [Theory]
    [InlineData("kv-staging")]
    [InlineData(TestIssuer.Audience)]
    public async Task Entries_with_one_url_share_neither_keys_nor_users(string audience)
    {
        await File.WriteAllTextAsync($"{_folder}/staging.json", _issuer.KeySet);
        var staging = _issuer.Token($$"""{"aud": ["kv-staging", "{{TestIssuer.Audience}}"]}""");
        _issuer.ReplaceKey();
        await LoadAsync(_issuer.Rules + $$"""
              - url: {{_issuer.Url}}
                audience: {{audience}}
                keys-file: staging.json
                users: {staging: {repository_id: 456789} }
            """);

        Assert.Equal("staging", (await _verifier.VerifyAsync("staging", staging, default)).User);
        Assert.Equal("the signature is invalid", await RefusalAsync(staging));
        Assert.Null(await RefusalAsync(_issuer.Token()));
        await Assert.ThrowsAsync<AuthenticationException>(
            () => _verifier.VerifyAsync("staging", _issuer.Token(), default));
    }

    [Fact]
    public async Task A_silent_issuer_delays_only_tokens_with_unknown_keys()
    {
        await LoadAsync(_issuer.Rules);
        _issuer.Fault = _ => (0, "");
        var keys = _file.Issuers![0].Keys;
        var waiting = keys.DemandAsync(default);
        await Eventually.Holds(() => _issuer.Downloads == 2, "the request arrives");
        await VerifyAsync(_issuer.Token());
        _clock.Advance(IssuerKeys.WaitMax);
        Assert.False(await waiting);
        await PassAsync(7);
        Assert.EndsWith("no response within 10 s", Assert.Single(_log.Messages));
    }

    [Fact]
    public async Task An_issuer_needs_a_trusted_certificate()
    {
        await LoadAsync(_issuer.Rules.Replace("ca-file", "# ca-file"));
        await AssertUnavailableAsync(VerifyAsync(_issuer.Token()));
        Assert.EndsWith("check ca-file", _log.Messages[0]);
    }

    [Fact]
    public async Task A_file_with_keys_replaces_all_requests()
    {
        await File.WriteAllTextAsync($"{_folder}/keys.json", _issuer.KeySet, System.Text.Encoding.Unicode);
        await LoadAsync(_issuer.Rules.Replace("ca-file", "keys-file: keys.json #"));
        var login = await VerifyAsync(_issuer.Token());
        await PassAsync(1);
        Assert.True(login.IsCurrent());
        File.Delete($"{_folder}/keys.json");
        await PassAsync(1);
        Assert.False(login.IsCurrent());
        Assert.Empty(_issuer.Requests);
    }

    [Theory]
    [InlineData("keys-file")]
    [InlineData("ca-file")]
    [InlineData("bearer-token-file")]
    public async Task An_oversized_file_is_refused(string setting)
    {
        await File.WriteAllTextAsync($"{_folder}/large", _issuer.KeySet.PadRight((4 << 20) + 1));
        await LoadAsync(_issuer.Rules.Replace("ca-file", $"{setting}: large #"));
        await AssertUnavailableAsync(VerifyAsync(_issuer.Token()));
        Assert.Contains("cannot read large: it exceeds 4 MiB", Assert.Single(_log.Messages));
    }

    [Fact]
    public async Task A_half_written_file_is_ignored_and_an_invalid_one_disables_the_logins()
    {
        await LoadAsync(_issuer.Rules);
        var login = await VerifyAsync(_issuer.Token());
        await File.WriteAllTextAsync($"{_folder}/rules.yaml", _issuer.Rules.Split("ref:")[0]);
        await PassAsync(1);
        Assert.True(login.IsCurrent());

        await LoadAsync(_issuer.Rules + "typo: 1");
        Assert.False(login.IsCurrent());
        await AssertUnavailableAsync(VerifyAsync(_issuer.Token()));
        Assert.Contains("are disabled", Assert.Single(_log.Messages));
    }

    [Theory]
    [InlineData("""{"event_name": "pull_request_target", "repository": "a/b", "run_id": "7"}""")]
    [InlineData("""{"event_name": "dynamic", "ref": "refs/pull/7/head", "repository": "a/b", "run_id": "7"}""")]
    [InlineData("""{"event_name": "merge_group", "repository": "a/b", "run_id": "7"}""")]
    [InlineData("""{"pipeline_source": "merge_request_event", "project_path": "a/b", "pipeline_id": "7"}""")]
    [InlineData("""{"rpo_ref": "refs/pull/3/merge", "rpo_uri": "a/b", "run_id": 7}""")]
    public void Pull_requests_and_runs_are_recognized_on_each_platform(string claims) =>
        Assert.Equal((true, new Workload(null, null, "a/b", "7")), (Claims.Parse(claims).IsOfPullRequest, Claims.Parse(claims).Workload));

    private static async Task AssertUnavailableAsync(Task login) =>
        Assert.Equal(StatusCode.Unavailable, Assert.IsType<EtcdException>((await Assert.ThrowsAsync<AuthenticationException>(() => login)).InnerException).Code);

    private Task<VerifiedIdentity> VerifyAsync(string token) => _verifier.VerifyAsync("deploy", token, default);

    private async Task<string?> RefusalAsync(string token) =>
        await Record.ExceptionAsync(() => VerifyAsync(token)) is { } refusal ? Assert.IsType<AuthenticationException>(refusal).Message : null;

    private async Task LoadAsync(string rules)
    {
        await File.WriteAllTextAsync($"{_folder}/rules.yaml", rules);
        await PassAsync(0);
        await PassAsync(0);
    }

    private Task PassAsync(int seconds)
    {
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        return _file.PollAsync();
    }
}
