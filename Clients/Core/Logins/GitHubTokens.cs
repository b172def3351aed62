using System.Security.Authentication;
using System.Text;
using System.Text.RegularExpressions;
using Kv.Node.Net;

namespace Kv.Client.Core;

/// <summary>Requests tokens from GitHub Actions. While they are in use, it always has one with two thirds of
/// its life left, so that a login outlasts an outage of the service. Thread-safe.</summary>
internal sealed class GitHubTokens(string audience)
{
    private const int ResponseBytesMax = 64 << 10;

    /// <summary>Members accept a token for this long after its expiry.</summary>
    private const int SkewSeconds = 60;

    /// <summary>A login prefers a new token, because the signing key may have changed.</summary>
    private static readonly TimeSpan NewTokenWait = TimeSpan.FromSeconds(1);

    /// <summary>After this time, another request runs next to one that may hang.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly object _gate = new();

    /// <summary>Completes when the service issues or refuses a token; null between two refreshes.</summary>
    private TaskCompletionSource<string?>? _refresh;
    private volatile Token? _latest;
    private volatile string? _failure;
    private string _host = "";
    private int _waiting;
    private DateTime _usedAt;

    /// <summary>The newest token; empty if there is none.</summary>
    public string Latest => _latest?.Text ?? "";

    /// <summary>Why logins have to wait; null if they need not.</summary>
    public string? Problem =>
        Usable is null && (_refresh is not null || _failure is not null) ? Failure : null;

    private string Failure =>
        $"cannot get an identity token from {_host}: {_failure ?? "no response in time"}";

    private string? Usable => _latest is { } token && DateTime.UtcNow < token.After(0.9) ? token.Text : null;

    /// <summary>Retries until the cancellation.</summary>
    public async Task<string> GetAsync(CancellationToken stop)
    {
        var request = ReadVariables();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task<string?> refresh;
        lock (_gate)
        {
            (_waiting, _usedAt, _host) = (_waiting + 1, DateTime.UtcNow, request.Url.Host);
            refresh = Refresh(request);
        }

        try
        {
            var wait = _failure is null ? NewTokenWait : TimeSpan.Zero;
            await Task.WhenAny(refresh, Task.Delay(wait, end.Token)).ConfigureAwait(false);
            if (Usable is { } token)
            {
                return token;
            }

            await Task.WhenAny(refresh, Task.Delay(Timeout.Infinite, end.Token)).ConfigureAwait(false);
            if (!refresh.IsCompleted)
            {
                throw new IOException(Failure);
            }

            if (await refresh.ConfigureAwait(false) is { } refusal)
            {
                throw new AuthenticationException(refusal);
            }

            return Latest;
        }
        finally
        {
            end.Cancel();
            lock (_gate)
            {
                _waiting--;
            }
        }
    }

    private Request ReadVariables()
    {
        const string Remedy =
            "run this in GitHub Actions, with the permission id-token: write. "
            + "Pull requests from forks do not get it";
        var address = IdentitySource.Variable("ACTIONS_ID_TOKEN_REQUEST_URL", Remedy);
        var secret = IdentitySource.Variable("ACTIONS_ID_TOKEN_REQUEST_TOKEN", Remedy);
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http"))
        {
            throw new AuthenticationException("ACTIONS_ID_TOKEN_REQUEST_URL is not a URL");
        }

        var separator = url.Query.Length > 0 ? '&' : '?';
        return new(new Uri($"{address}{separator}audience={Uri.EscapeDataString(audience)}"), secret.Trim());
    }

    /// <summary>Starts a refresh unless one is running. The result is the refusal, if any.</summary>
    private Task<string?> Refresh(Request request)
    {
        if (_refresh is null)
        {
            var refresh = _refresh = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = Task.Run(() => RetryAsync(request, refresh));
        }

        return _refresh.Task;
    }

    private async Task RetryAsync(Request request, TaskCompletionSource<string?> refresh)
    {
        while (IsWanted(refresh))
        {
            await Task.WhenAny(AttemptAsync(request, refresh), Task.Delay(Patience)).ConfigureAwait(false);
            await Task.Delay(_waiting > 0 ? RetryPause : Patience).ConfigureAwait(false);
        }
    }

    /// <summary>A client in use logs in once per token. Requests end by themselves after it has
    /// gone.</summary>
    private bool IsWanted(TaskCompletionSource<string?> refresh)
    {
        lock (_gate)
        {
            var isInUse = (DateTime.UtcNow - _usedAt).TotalSeconds < 1.5 * _latest?.LifeSeconds;
            if (_refresh == refresh && _waiting == 0 && !isInUse)
            {
                _refresh = null;
            }

            return _refresh == refresh;
        }
    }

    private async Task AttemptAsync(Request request, TaskCompletionSource<string?> refresh)
    {
        var (status, text) = await request.SendAsync().ConfigureAwait(false);
        lock (_gate)
        {
            if (_refresh != refresh)
            {
                return;
            }

            _failure = status == 200 ? null : text;
            if (status == 200)
            {
                (_latest, _refresh) = (new Token(text), null);
                refresh.SetResult(null);
                _ = RefreshLaterAsync(request, _latest);
            }
            // 403 also comes for a job that has just left its concurrency queue.
            else if (status is 400 or 401 or 404)
            {
                _refresh = null;
                refresh.SetResult($"GitHub refused to issue an identity token (HTTP {status})");
            }
        }
    }

    private async Task RefreshLaterAsync(Request request, Token token)
    {
        await Task.Delay(TimeSpan.FromSeconds(token.LifeSeconds / 3)).ConfigureAwait(false);
        lock (_gate)
        {
            if (_latest == token)
            {
                _ = Refresh(request);
            }
        }
    }

    private sealed class Request(Uri url, string secret)
    {
        public Uri Url => url;

        /// <returns>Status 200 and the token, or another status and the failure.</returns>
        public async Task<(int Status, string Text)> SendAsync()
        {
            using var http = new HttpClient(new HttpClientHandler { Proxy = EnvironmentProxy.Find() });
            (http.Timeout, http.MaxResponseContentBufferSize) = (RequestTimeout, ResponseBytesMax);
            http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"Bearer {secret}");
            http.DefaultRequestHeaders.TryAddWithoutValidation("User-Agent", "Kv");
            try
            {
                using var response = await http.GetAsync(url).ConfigureAwait(false);
                var body = await response.Content.ReadAsByteArrayAsync().ConfigureAwait(false);
                // The clients have no JSON library in common, and a token needs no escapes.
                var value = Regex.Match(Encoding.UTF8.GetString(body), "\"value\"\\s*:\\s*\"([^\"]+)\"");
                return (int)response.StatusCode switch
                {
                    200 when value.Success => (200, value.Groups[1].Value),
                    200 => (0, "HTTP 200 without a token"),
                    var status => (status, $"HTTP {status}"),
                };
            }
            catch (Exception problem) when (problem is HttpRequestException or NotSupportedException)
            {
                return (0, problem.GetBaseException().Message);
            }
            catch (OperationCanceledException)
            {
                return (0, "no response in time");
            }
        }
    }

    private sealed class Token
    {
        private readonly DateTime _receivedAt = DateTime.UtcNow;

        public Token(string text)
        {
            Text = text;
            // With the issuer's own time, this machine's clock may be wrong.
            var life = Claim(
                "exp") + SkewSeconds - (Claim("iat") ?? DateTimeOffset.UtcNow.ToUnixTimeSeconds());
            LifeSeconds = Math.Max(1, Math.Min(life ?? 0, 86_400));
        }

        public string Text { get; }

        public double LifeSeconds { get; }

        public DateTime After(double shareOfLife) => _receivedAt.AddSeconds(shareOfLife * LifeSeconds);

        private long? Claim(string name)
        {
            var payload = Regex.Match(Text, @"\.(.*)\.").Groups[1].Value.Replace('-', '+').Replace('_', '/');
            try
            {
                var json = Convert.FromBase64String(payload.PadRight((payload.Length + 3) / 4 * 4, '='));
                var digits = Regex.Match(
                    Encoding.UTF8.GetString(json), $"\"{name}\"\\s*:\\s*([0-9]+)").Groups[1];
                return long.TryParse(digits.Value, out var seconds) ? seconds : null;
            }
            catch (FormatException)
            {
                return null;
            }
        }
    }
}
