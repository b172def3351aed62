using System.Diagnostics;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Text;
using Kv.Common.Net;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Client;

/// <summary>The core's link to one endpoint, over etcd's JSON gateway.</summary>
internal sealed class HttpMember(KvClientOptions options, KvEndpoint endpoint, IRuntime runtime) : IMemberLink
{
    public const string WatchPath = "/v3/watch";

    private const int CopyBytes = 64 * 1024;
    private const int DecodeBytes = 4 * 1024;
    private const int PresizedBytesMax = 16 * 1024 * 1024;

    private readonly HttpConnections _connections =
        new(options, options.Proxy is null ? new(endpoint.Uri) : null);
    private volatile Stopwatch? _sinceData;
    private volatile bool _isReachable;

    public KvEndpoint Endpoint => endpoint;

    public TimeSpan Silence => _sinceData?.Elapsed ?? Durations.Forever;

    public async Task<T> CallAsync<T>(ApiRequest<T> request, Attempt attempt)
        where T : Response
    {
        var path = request.Route.Path;
        if (request is not LeaseKeepAliveRequest)
        {
            return await RequestAsync<T>(path, request, attempt).ConfigureAwait(false);
        }

        var line = await RequestAsync<StreamMessage<T>>(path, request, attempt).ConfigureAwait(false);
        return line.Unwrap(endpoint);
    }

    public IWatchCall Watch(WatchCreateRequest request, Attempt attempt) =>
        new HttpWatch(
            end => OpenStreamAsync(WatchPath, new WatchRequest(request), attempt with { Stop = end }),
            attempt.Stop);

    public async Task ProbeAsync(Attempt attempt)
    {
        if (attempt.Session.ClusterId is not null)
        {
            // Unlike /health, the paths below /kv check the cluster's id.
            await GetTextAsync(Page.Joins.Path, attempt).ConfigureAwait(false);
        }

        // This makes a linearizable read. A full store is no reason to move, and a proxy may lack the path.
        var (status, _) = await GetTextAsync("/health?exclude=NOSPACE", attempt).ConfigureAwait(false);
        if (status >= 500)
        {
            _connections.Replace();
            throw new AttemptException(
                AttemptFault.Refused, RpcCode.Unavailable, endpoint.Text,
                $"{endpoint.Text} fails its health check");
        }
    }

    public async Task<string> LogInAsync(Attempt attempt)
    {
        options.RequirePrivate(endpoint);
        if (options.Identity is { IsKerberos: true })
        {
            return await KerberosLogin.RunAsync(this, options, runtime, attempt).ConfigureAwait(false);
        }

        var password = options.Identity is { } identity
            ? await identity.GetAsync(endpoint.Text, attempt.Timeout).ConfigureAwait(false)
            : new NetworkCredential("", options.Credential!.Password).Password;
        var login = new AuthenticateRequest(options.Credential!.UserName, password);
        return (await CallAsync(login, attempt).ConfigureAwait(false)).Token;
    }

    public Task DisconnectAsync()
    {
        _connections.Replace();
        return Task.CompletedTask;
    }

    public void CloseOlderThan(TimeSpan age) => _connections.Replace(age);

    public void Dispose() => _connections.Dispose();

    /// <summary>Sends a request, and returns the parsed response. Without a request, this is a GET.</summary>
    /// <param name="sendsTickets">Whether to send a Kerberos ticket if the member asks for one.</param>
    public async Task<T> RequestAsync<T>(
        string path, object? request, Attempt attempt, bool sendsTickets = false)
        where T : class
    {
        if (request is IConfidential)
        {
            options.RequirePrivateForSecrets(endpoint);
        }

        var body = request is null ? null : GatewayJson.Write(request);
        var elapsed = Stopwatch.StartNew();
        var notes = attempt.Observer is KvCall { NotesRequests: true } call ? call : null;
        notes?.NoteRequest(path, body, isConfidential: request is IConfidential);
        var result = await GuardAsync(path, attempt, async (shared, limit) =>
        {
            using var own = sendsTickets ? _connections.CreateForTickets() : null;
            using var response = await (attempt.ResendAfter is { } delay
                ? Hedging.RaceAsync(runtime, end => SendAsync(shared, path, body, attempt, end), delay, limit)
                : SendAsync(own ?? shared, path, body, attempt, limit)).ConfigureAwait(false);
            await RequireSuccessAsync(response, path, limit).ConfigureAwait(false);
            using var text = await ReadAsync(response, limit).ConfigureAwait(false);
            return GatewayJson.ReadResponse<T>(text, endpoint, path);
        }).ConfigureAwait(false);
        var revision = (result as Response)?.Header.Revision ?? 0;
        notes?.Verbose($"POST {endpoint.Text}{path}: revision {revision}, {elapsed.ElapsedMilliseconds} ms");
        return result;
    }

    /// <summary>Returns when the headers of a streamed response have arrived.</summary>
    public Task<JsonStream> OpenStreamAsync(string path, object request, Attempt attempt) =>
        GuardAsync(path, attempt, async (pool, limit) =>
        {
            var response = await SendAsync(pool, path, GatewayJson.Write(request), attempt, limit)
                .ConfigureAwait(false);
            await RequireSuccessAsync(response, path, limit).ConfigureAwait(false);
            return new JsonStream(
                response, await response.Content.ReadAsStreamAsync().ConfigureAwait(false), endpoint, path);
        });

    /// <summary>Returns the response with any status, unless the member belongs to another cluster.</summary>
    public Task<(int Status, string Text)> GetTextAsync(string path, Attempt attempt) =>
        GuardAsync(path, attempt, async (pool, limit) =>
        {
            using var response = await SendAsync(pool, path, null, attempt, limit).ConfigureAwait(false);
            using var body = await ReadAsync(response, limit).ConfigureAwait(false);
            var (status, text) = (response.StatusCode, await body.ReadToEndAsync().ConfigureAwait(false));
            return status == HttpStatusCode.BadRequest && ExpectedCluster.IsRefusal(text)
                ? throw GatewayError.Parse(endpoint, path, status, text)
                : ((int)status, text);
        });

    /// <summary>Applies the attempt's time limit, and explains failures of the connection.</summary>
    private async Task<T> GuardAsync<T>(
        string path, Attempt attempt, Func<HttpPool, CancellationToken, Task<T>> act)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(attempt.Stop);
        limit.CancelAfter(Durations.ForTimer(attempt.Timeout));
        var (elapsed, isConnected) = (Stopwatch.StartNew(), false);
        try
        {
            using var offer = !_isReachable && _connections.Sockets is { } sockets
                ? await sockets.OfferAsync(runtime, options.ConnectTimeout, limit.Token).ConfigureAwait(false)
                : null;
            _isReachable = isConnected = true;
            var result = await _connections.UseAsync(pool => act(pool, limit.Token)).ConfigureAwait(false);
            endpoint.HasResponded = true;
            return result;
        }
        catch (Exception problem) when (
            problem is AttemptException or OperationCanceledException || TransportError.Is(problem, options))
        {
            attempt.Stop.ThrowIfCancellationRequested();
            _isReachable &= problem is AttemptException;
            var error = problem as AttemptException
                ?? await TransportError.ExplainAsync(
                    problem, endpoint, options, isConnected, elapsed.Elapsed, attempt.Stop)
                    .ConfigureAwait(false);
            (attempt.Observer as KvCall)?.Verbose($"POST {endpoint.Text}{path}: {error.Message}");
            if (error.IsTemporary)
            {
                // Behind a load balancer, the other open connections may lead to the same member.
                _connections.Replace();
            }

            throw error;
        }
    }

    private async Task RequireSuccessAsync(HttpResponseMessage response, string path, CancellationToken limit)
    {
        if (!response.IsSuccessStatusCode)
        {
            using var closing = response;
            using var text = await ReadAsync(response, limit).ConfigureAwait(false);
            throw GatewayError.Parse(
                endpoint, path, response.StatusCode, await text.ReadToEndAsync().ConfigureAwait(false));
        }
    }

    /// <summary>Reads a whole body.</summary>
    /// <exception cref="SlowResponseException">The time ran out in the middle of a large one.</exception>
    private async Task<StreamReader> ReadAsync(HttpResponseMessage response, CancellationToken limit)
    {
        var length = (int)Math.Min(response.Content.Headers.ContentLength ?? DecodeBytes, PresizedBytesMax);
        var whole = new MemoryStream(length);
        // In Windows PowerShell, a read ignores the token.
        using var closing = limit.Register(response.Dispose);
        try
        {
            var buffer = new byte[Math.Max(1, Math.Min(length, CopyBytes))];
            using var content = await response.Content.ReadAsStreamAsync().ConfigureAwait(false);
            while (await content.ReadAsync(buffer, 0, buffer.Length, limit).ConfigureAwait(false)
                is > 0 and var count)
            {
                whole.Write(buffer, 0, count);
                _sinceData = Stopwatch.StartNew();
            }
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            throw whole.Length > CopyBytes
                ? new SlowResponseException()
                : new OperationCanceledException(limit);
        }

        whole.Position = 0;
        return new StreamReader(whole, Encoding.UTF8, true, (int)Math.Min(whole.Length + 1, DecodeBytes));
    }

    /// <summary>Returns when the headers have arrived.</summary>
    private async Task<HttpResponseMessage> SendAsync(
        HttpPool pool, string path, byte[]? body, Attempt attempt, CancellationToken limit)
    {
        using var request = new HttpRequestMessage(
            body is null ? HttpMethod.Get : HttpMethod.Post, new Uri(endpoint.Uri, path));
        request.Content = body is null
            ? null
            : new ByteArrayContent(body)
            {
                Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
            };
        var (token, clusterId) = attempt.Session;
        if (token.Length > 0)
        {
            options.RequirePrivate(endpoint);
        }

        // The typed header requires a scheme and a parameter, but etcd's tokens have no scheme.
        Add("Authorization", token.Length > 0 ? token : null);
        Add(CertificateProof.Header, endpoint.IsTls ? pool.Proof : null);
        Add(ExpectedCluster.Header, clusterId is { } id ? ExpectedCluster.Format(id) : null);
        Add("Grpc-Metadata-Hasleader", attempt.NeedsLeader ? "true" : null);
        Add(Attempt.CommentHeader, attempt.Comment);
        Add(Attempt.LinkHeader, attempt.Link);
        Add("Kv-Frequent-Progress", path == WatchPath ? "true" : null);
        return await pool.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit)
            .ConfigureAwait(false);

        void Add(string name, string? value)
        {
            if (value is not null)
            {
                request.Headers.TryAddWithoutValidation(name, value);
            }
        }
    }
}
