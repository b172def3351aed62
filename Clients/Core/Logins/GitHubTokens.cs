using System.Net.Http;
using System.Security.Authentication;
using System.Text;
using System.Text.RegularExpressions;
using Kv.Client.Core.Host;
using Kv.Common.Net;

namespace Kv.Client.Core.Logins;

/// <summary>Requests tokens from GitHub Actions. While they are in use, it always has one with two thirds of
/// its life left, so that a login outlasts an outage of the service. Thread-safe.</summary>
internal sealed class GitHubTokens(string audience, IRuntime runtime)
{
    private const int ResponseBytesMax = 64 << 10;

    /// <summary>Members accept a token for this long after its expiry.</summary>
    private const int SkewSeconds = 60;

    /// <summary>A login prefers a new token, because the signing key may have changed.</summary>
    private static readonly TimeSpan NewTokenWait = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly object _gate = new();
    private Task _refresh = Task.CompletedTask;
    private volatile Token? _latest;
    private volatile string? _failure;
    private string _host = "";
    private TimeSpan _wantedUntil;

    /// <summary>The newest token; empty if there is none.</summary>
    public string Latest => _latest?.Text ?? "";

    /// <summary>Why logins have to wait; null if they need not.</summary>
    public string? Problem => !IsUsable && (!_refresh.IsCompleted || _failure is not null) ? Failure : null;

    private string Failure =>
        $"cannot get an identity token from {_host}: {_failure ?? "no response in time"}";

    private bool IsUsable => _latest is { } token && runtime.UtcNow < token.Received + token.Life.Times(0.9);

    /// <exception cref="AuthenticationException">The job has no token.</exception>
    /// <exception cref="IOException">The service has kept failing for this time.</exception>
    public async Task<string> GetAsync(TimeSpan timeout)
    {
        var refresh = Refresh(wantedFor: timeout);
        var wait = _failure is null ? NewTokenWait : TimeSpan.Zero;
        await runtime.EndsWithinAsync(refresh, IsUsable ? wait : timeout).ConfigureAwait(false);
        if (refresh.IsFaulted && !IsUsable)
        {
            await refresh.ConfigureAwait(false);
        }

        lock (_gate)
        {
            _wantedUntil = Durations.Max(_wantedUntil, runtime.Now + (_latest?.Life.Times(1.5) ?? default));
        }

        return IsUsable ? Latest : throw new IOException(Failure);
    }

    /// <summary>The clients have no JSON library in common, and these fields need no escapes.</summary>
    private static string Field(string json, string name) =>
        Regex.Match(json, $"\"{name}\"\\s*:\\s*\"?([^\",}}\\s]+)").Groups[1].Value;

    /// <summary>Uses the issuer's own time, because this machine's clock may be wrong.</summary>
    private static TimeSpan LifeOf(string token, DateTimeOffset now)
    {
        var payload = Regex.Match(token, @"\.([A-Za-z0-9_-]*)\.").Groups[1].Value.Replace('-', '+')
            .Replace('_', '/');
        var padded = payload.Length % 4 == 1 ? "" : payload.PadRight((payload.Length + 3) / 4 * 4, '=');
        var claims = Encoding.UTF8.GetString(Convert.FromBase64String(padded));
        var issued = long.TryParse(Field(claims, "iat"), out var stated) ? stated : now.ToUnixTimeSeconds();
        var seconds = long.TryParse(Field(claims, "exp"), out var end) ? end + SkewSeconds - issued : 0;
        return TimeSpan.FromSeconds(Math.Max(1, Math.Min(seconds, 86_400)));
    }

    /// <summary>Starts a refresh unless one is running.</summary>
    private Task Refresh(TimeSpan wantedFor)
    {
        const string Remedy =
            "run this in GitHub Actions, with the permission id-token: write. "
            + "Pull requests from forks do not get it";
        var address = IdentitySource.Variable("ACTIONS_ID_TOKEN_REQUEST_URL", Remedy);
        var secret = IdentitySource.Variable("ACTIONS_ID_TOKEN_REQUEST_TOKEN", Remedy).Trim();
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http"))
        {
            throw new AuthenticationException("ACTIONS_ID_TOKEN_REQUEST_URL is not a URL");
        }

        var request = new Uri(
            $"{address}{(url.Query.Length > 0 ? '&' : '?')}audience={Uri.EscapeDataString(audience)}");
        lock (_gate)
        {
            (_host, _wantedUntil) =
                (url.Host, Durations.Max(_wantedUntil, runtime.Now + Durations.Clamp(wantedFor)));
            return _refresh = _refresh.IsCompleted
                ? runtime.Run(() => RetryAsync(request, secret)).Observed()
                : _refresh;
        }
    }

    private async Task RetryAsync(Uri url, string secret)
    {
        while (!await TryAsync(url, secret).ConfigureAwait(false) && runtime.Now < _wantedUntil)
        {
            await runtime.SleepAsync(RetryPause, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>A client in use logs in once per token, so the requests end soon after its last
    /// login.</summary>
    private async Task RefreshLaterAsync(Token token)
    {
        await runtime.SleepAsync(token.Life.Times(1.0 / 3), CancellationToken.None).ConfigureAwait(false);
        if (_latest == token && runtime.Now < _wantedUntil)
        {
            _ = Refresh(TimeSpan.Zero);
        }
    }

    private async Task<bool> TryAsync(Uri url, string secret)
    {
        using var http = new HttpClient(new HttpClientHandler { Proxy = EnvironmentProxy.Find() });
        (http.Timeout, http.MaxResponseContentBufferSize) = (RequestTimeout, ResponseBytesMax);
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"Bearer {secret}");
        http.DefaultRequestHeaders.TryAddWithoutValidation("User-Agent", "Kv");
        try
        {
            using var response = await Hedging.RaceAsync(
                runtime, end => http.GetAsync(url, end), ResendAfter, default)
                .ConfigureAwait(false);
            var status = (int)response.StatusCode;
            var text = Field(
                Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync().ConfigureAwait(false)),
                "value");
            if (status == 200 && text.Length > 0)
            {
                (_latest, _failure) = (new(text, runtime.UtcNow, LifeOf(text, runtime.UtcNow)), null);
                _ = RefreshLaterAsync(_latest).Observed();
                return true;
            }

            _failure = status == 200 ? "HTTP 200 without a token" : $"HTTP {status}";
            // 403 also comes for a job that has just left its concurrency queue.
            return status is 400 or 401 or 404
                ? throw new AuthenticationException(
                    $"GitHub refused to issue an identity token (HTTP {status})")
                : false;
        }
        catch (Exception problem)
            when (problem is HttpRequestException or NotSupportedException or OperationCanceledException)
        {
            _failure = problem is OperationCanceledException ? null : problem.GetBaseException().Message;
            return false;
        }
    }

    private sealed record Token(string Text, DateTime Received, TimeSpan Life);
}
