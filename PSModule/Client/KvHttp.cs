// HTTP requests to one endpoint: checks the connection, logs in, sends a JSON body, and returns the parsed
// response or throws the error. A request is repeated only if a member has refused it before it ran.

using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Client;

internal sealed class KvHttp : IDisposable
{
    private const int CopyBytes = 64 * 1024;
    private const int ShownBodyLength = 200;

    /// <summary>The connections that one request may open to find its cluster behind load balancers. The
    /// endpoints share this number.</summary>
    private const int SearchConnectionsMax = 16;

    private readonly KvClientOptions _options;

    public KvHttp(KvClientOptions options)
    {
        _options = options;
        Login = new KvLogin(options, this);
        Connections = new HttpConnections(options);
        Endpoints = new KvEndpoints(options.Endpoints);
        Cluster = new ClusterTracker(options.ClusterId);
    }

    public KvEndpoints Endpoints { get; }

    public ClusterTracker Cluster { get; }

    public HttpConnections Connections { get; }

    /// <summary>The login of the connection; it does nothing without credentials.</summary>
    public KvLogin Login { get; }

    public void Dispose()
    {
        Login.Dispose();
        Connections.Dispose();
    }

    /// <summary>Sends a request with the login, and returns the parsed response. The limit is canceled at the deadline and by the
    /// user; stop only by the user. For resendAfter, see <see cref="HttpConnections.RaceAsync"/>.</summary>
    public Task<T> PostAsync<T>(
        KvEndpoint endpoint, string path, byte[] body, TimeSpan? resendAfter, Action<string> note, CancellationToken limit, CancellationToken stop)
        where T : class =>
        UseAsync(endpoint, login => RequestAsync<T>(endpoint, path, body, login, resendAfter, limit), note, limit, stop);

    /// <summary>Sends a request with the login, and returns when the headers of a streamed response have arrived. The caller
    /// disposes the response, which ends the stream.</summary>
    public Task<HttpResponseMessage> OpenStreamAsync(
        KvEndpoint endpoint, string path, byte[] body, Action<string> note, CancellationToken limit, CancellationToken stop) =>
        UseAsync(
            endpoint,
            login => InClusterAsync(endpoint, pool => SendAsync(pool, endpoint, path, body, login, limit)),
            note,
            limit,
            stop);

    /// <summary>Does everything before a write that cannot apply it: connects and logs in. If there is a
    /// choice, also checks that a member still responds after a pause, because a frozen one accepts the
    /// write.</summary>
    public Task<bool> PrepareWriteAsync(
        KvEndpoint endpoint, Action<string> note, CancellationToken limit, CancellationToken stop)
    {
        var needsCheck = Endpoints.Count > 1
            && (!endpoint.Proven || endpoint.Silence > _options.FailoverTimeout);
        return UseAsync(endpoint, _ => CheckAsync(), note, limit, stop);

        async Task<bool> CheckAsync()
        {
            if (needsCheck)
            {
                await GetAsync(new Uri(endpoint.Uri, "/version"), limit).ConfigureAwait(false);
            }

            return true;
        }
    }

    /// <summary>Gets the parsed response for a path, with the login.</summary>
    public Task<T> GetWithLoginAsync<T>(KvEndpoint endpoint, string path, Action<string> note, CancellationToken limit, CancellationToken stop)
        where T : class =>
        UseAsync(endpoint, login => RequestAsync<T>(endpoint, path, null, login, null, limit), note, limit, stop);

    /// <summary>Makes a call that needs no login, so that a successor can redirect the connection. Returns
    /// the header of the response, or null if the call fails.</summary>
    public async Task<ResponseHeader?> IdentifyAsync(
        KvEndpoint endpoint, TimeSpan timeout, CancellationToken stop)
    {
        using var limit = new KvDeadline(timeout, stop).Slice(1);
        var body = GatewayJson.Write(EmptyRequest.Instance);
        try
        {
            var response = await GuardAsync(
                endpoint,
                () => RequestAsync<PlainResponse>(endpoint, "/v3/auth/status", body, null, null, limit.Token),
                stop).ConfigureAwait(false);
            return response.Header;
        }
        catch (KvException)
        {
            return null;
        }
    }

    /// <summary>Gets the response for a path, regardless of the HTTP status.</summary>
    public Task<(int Status, string Text)> GetAsync(
        KvEndpoint endpoint, string path, CancellationToken limit, CancellationToken stop) =>
        GuardAsync(
            endpoint,
            async () =>
            {
                await ReachAsync(endpoint, limit).ConfigureAwait(false);
                return await InClusterAsync(endpoint, pool => GetTextAsync(pool, endpoint, path, limit))
                    .ConfigureAwait(false);
            },
            stop);

    /// <summary>Gets the response of an address, regardless of the HTTP status.</summary>
    public async Task<(int Status, string Text)> GetAsync(Uri uri, CancellationToken token)
    {
        using var response = await Connections.UseAsync(client => client.GetAsync(uri, token)).ConfigureAwait(false);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync().ConfigureAwait(false));
    }

    /// <summary>Runs an action on one endpoint. If it fails, the next request checks the connection first. Any cancellation other
    /// than that of stop is a timeout.</summary>
    /// <exception cref="KvTimeoutException">The time limit was exceeded.</exception>
    /// <exception cref="KvConnectionException">The connection failed.</exception>
    public async Task<T> GuardAsync<T>(KvEndpoint endpoint, Func<Task<T>> act, CancellationToken stop)
    {
        var elapsed = Stopwatch.StartNew();
        try
        {
            var result = await act().ConfigureAwait(false);
            endpoint.NoteResponse();
            return result;
        }
        catch (Exception exception) when (!stop.IsCancellationRequested
            && (exception is OperationCanceledException || TransportError.Is(exception)))
        {
            endpoint.Proven = false;
            throw await TransportError.ExplainAsync(exception, endpoint, _options, elapsed.Elapsed, stop).ConfigureAwait(false);
        }
        catch (NotSupportedException exception) when (_options.Proxy is { Scheme: not "http" } proxy)
        {
            throw TransportError.UnsupportedProxy(exception, endpoint, proxy);
        }
        catch (KvException refusal) when (refusal is KvConnectionException or KvTimeoutException)
        {
            Connections.Replace();
            throw;
        }
    }

    /// <summary>Makes one connection attempt with its own time limit, which HttpClient on .NET Standard 2.0 does not support. A
    /// host that drops packets then costs a few seconds instead of the whole time limit, and a write is known not to have been
    /// sent.</summary>
    /// <exception cref="SocketException">No connection was accepted within the limit.</exception>
    public static async Task ConnectAsync(Uri uri, TimeSpan limit, CancellationToken stop)
    {
        using var client = NewTcpClient();
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var connecting = client.ConnectAsync(uri.DnsSafeHost, uri.Port);
        var limitReached = Task.Delay(limit, timer.Token);
        if (await Task.WhenAny(connecting, limitReached).ConfigureAwait(false) == connecting)
        {
            timer.Cancel();
            await connecting.ConfigureAwait(false);
            return;
        }

        _ = connecting.ContinueWith(
            static abandoned => _ = abandoned.Exception,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        stop.ThrowIfCancellationRequested();
        throw new SocketException((int)SocketError.TimedOut);
    }

    /// <summary>In Windows PowerShell, the default TcpClient supports only IPv4.</summary>
    public static TcpClient NewTcpClient() =>
        Socket.OSSupportsIPv6 ? new TcpClient(AddressFamily.InterNetworkV6) { Client = { DualMode = true } } : new TcpClient();

    private Task<T> UseAsync<T>(
        KvEndpoint endpoint, Func<string?, Task<T>> send, Action<string> note, CancellationToken limit, CancellationToken stop) =>
        GuardAsync(
            endpoint,
            async () =>
            {
                await ReachAsync(endpoint, limit).ConfigureAwait(false);
                await CheckClusterAsync(endpoint, note, limit).ConfigureAwait(false);
                return await Login.UseAsync(endpoint, send, note, limit).ConfigureAwait(false);
            },
            stop);

    /// <summary>Follows a successor's redirect. After any other refusal of the cluster's id, tries new
    /// connections, because a load balancer may also lead to the right cluster.</summary>
    private async Task<T> InClusterAsync<T>(KvEndpoint endpoint, Func<HttpPool, Task<T>> send)
    {
        var refusals = 0;
        while (true)
        {
            try
            {
                return await Connections.UseAsync(send).ConfigureAwait(false);
            }
            catch (KvException refusal) when (ExpectedCluster.IsRefusal(refusal.Message))
            {
                if (Cluster.Follow(refusal.Message, Endpoints.InOrder().Where(other => other != endpoint)))
                {
                    continue;
                }

                if (++refusals * Math.Max(1, Endpoints.Count) >= SearchConnectionsMax)
                {
                    throw ClusterMismatch.Refused(endpoint, refusal);
                }

                Connections.Replace();
            }
        }
    }

    /// <summary>Checks the cluster's id at an endpoint once, for connections without a profile and for
    /// members that ignore the header.</summary>
    private async Task CheckClusterAsync(KvEndpoint endpoint, Action<string> note, CancellationToken limit)
    {
        if (!endpoint.NeedsCheck)
        {
            return;
        }

        var body = GatewayJson.Write(EmptyRequest.Instance);
        var status = await Login.UseAsync(
            endpoint,
            login => RequestAsync<StatusResponse>(endpoint, KvClient.StatusPath, body, login, null, limit),
            note,
            limit).ConfigureAwait(false);
        if (!Cluster.Admit(endpoint, status))
        {
            throw ClusterMismatch.Found(endpoint, status.Header?.ClusterId, Cluster.Id);
        }
    }

    /// <summary>Checks that the endpoint accepts connections, unless this is already known.</summary>
    private async Task ReachAsync(KvEndpoint endpoint, CancellationToken token)
    {
        if (!endpoint.Proven && _options.Proxy is null)
        {
            await ConnectAsync(endpoint.Uri, _options.ConnectTimeout, token).ConfigureAwait(false);
            endpoint.Proven = true;
        }
    }

    /// <summary>Sends a request with this token, or without one. It is a GET if there is no body.</summary>
    /// <exception cref="KvException">The server returned an error, or the response is not JSON.</exception>
    public async Task<T> RequestAsync<T>(
        KvEndpoint endpoint, string path, byte[]? body, string? login, TimeSpan? resendAfter, CancellationToken token)
        where T : class
    {
        using var text = await InClusterAsync(endpoint, async client =>
        {
            using var response = await HttpConnections.RaceAsync(end => SendAsync(client, endpoint, path, body, login, end), resendAfter, token).ConfigureAwait(false);
            return await ReadAsync(response, token).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return Parse<T>(text, endpoint, path);
    }

    /// <summary>Posts an empty request, with a Kerberos ticket if the member asks for one.</summary>
    /// <exception cref="KvException">The server returned an error, or the response is not JSON.</exception>
    public async Task<T> NegotiateAsync<T>(KvEndpoint endpoint, string path, CancellationToken token)
        where T : class
    {
        using var text = await InClusterAsync(endpoint, async _ =>
        {
            using var client = Connections.CreateForTickets();
            using var response = await SendAsync(client, endpoint, path, [], null, token)
                .ConfigureAwait(false);
            return await ReadAsync(response, token).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return Parse<T>(text, endpoint, path);
    }

    private static T Parse<T>(StreamReader text, KvEndpoint endpoint, string path)
        where T : class
    {
        try
        {
            return GatewayJson.Read<T>(text);
        }
        catch (JsonException exception)
        {
            throw new KvProtocolException(
                $"{endpoint.Text} returned an invalid response for {path}: {exception.Message}",
                exception)
            {
                Endpoint = endpoint.Text,
            };
        }
    }

    /// <summary>Reads a whole body.</summary>
    /// <exception cref="SlowResponseException">The time ran out in the middle of a large one.</exception>
    private static async Task<StreamReader> ReadAsync(HttpResponseMessage response, CancellationToken token)
    {
        var whole = new MemoryStream();
        // In Windows PowerShell, a read ignores the token.
        using var closing = token.Register(response.Dispose);
        try
        {
            using var content = await response.Content.ReadAsStreamAsync().ConfigureAwait(false);
            await content.CopyToAsync(whole, CopyBytes, token).ConfigureAwait(false);
        }
        catch (Exception) when (token.IsCancellationRequested)
        {
            throw whole.Length > CopyBytes ? new SlowResponseException() : new OperationCanceledException(token);
        }

        whole.Position = 0;
        return new StreamReader(whole, Encoding.UTF8);
    }

    /// <summary>Returns the response with any status, unless the member belongs to another cluster.</summary>
    private async Task<(int Status, string Text)> GetTextAsync(
        HttpPool client, KvEndpoint endpoint, string path, CancellationToken token)
    {
        using var request = NewRequest(HttpMethod.Get, endpoint, path);
        using var response = await client.SendAsync(request, token).ConfigureAwait(false);
        var text = await response.Content.ReadAsStringAsync().ConfigureAwait(false);
        return response.StatusCode == HttpStatusCode.BadRequest && ExpectedCluster.IsRefusal(text)
            ? throw Refusal(endpoint, path, response, text)
            : ((int)response.StatusCode, text);
    }

    private HttpRequestMessage NewRequest(HttpMethod method, KvEndpoint endpoint, string path)
    {
        var request = new HttpRequestMessage(method, new Uri(endpoint.Uri, path));
        if (Cluster.HeaderValue is { } clusterId)
        {
            request.Headers.Add(ExpectedCluster.Header, clusterId);
        }

        return request;
    }

    /// <summary>Returns when the headers have arrived.</summary>
    private async Task<HttpResponseMessage> SendAsync(
        HttpPool client,
        KvEndpoint endpoint,
        string path,
        byte[]? body,
        string? login,
        CancellationToken token)
    {
        using var request = NewRequest(body is null ? HttpMethod.Get : HttpMethod.Post, endpoint, path);
        request.Content = body is null ? null : new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
        if (login is not null)
        {
            // The typed header requires a scheme and a parameter, but etcd's tokens have no scheme.
            request.Headers.TryAddWithoutValidation("Authorization", login);
        }
        else if (client.Proof is not null && endpoint.Uri.Scheme == "https")
        {
            request.Headers.Add(CertificateProof.Header, client.Proof);
        }

        if (path == WatchSource.Path)
        {
            request.Headers.Add("Kv-Frequent-Progress", "true");
        }

        var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token).ConfigureAwait(false);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            using var text = await ReadAsync(response, token).ConfigureAwait(false);
            throw Refusal(endpoint, path, response, await text.ReadToEndAsync().ConfigureAwait(false));
        }
    }

    private static KvException Refusal(KvEndpoint endpoint, string path, HttpResponseMessage response, string text)
    {
        // etcd's plain-text response to HTTP on a TLS port.
        if (text.Contains("HTTP request to an HTTPS server"))
        {
            return TransportError.WrongScheme(endpoint, null);
        }

        // etcd's plain-text response to a certificate with a common name while authentication is on, even with a token.
        if (text.StartsWith("CommonName of client", StringComparison.Ordinal))
        {
            return new KvAuthorizationException(
                KvErrorId.AuthFailed,
                ErrorCategory.AuthenticationError,
                $"{endpoint.Text} runs etcd, which has no login by certificate over JSON. Use -Credential and a certificate without a common name.")
            {
                Endpoint = endpoint.Text,
                EndsCommand = true,
            };
        }

        ErrorBody? error = null;
        try
        {
            error = GatewayJson.Read<ErrorBody>(new StringReader(text));
        }
        catch (JsonException)
        {
            // Not an error of the gateway. The text is reported unchanged below.
        }

        var streamed = (error?.Error as JObject)?.ToObject<StreamError>();
        var message = streamed?.Message ?? error?.Message ?? (string?)(error?.Error as JValue);
        return message is null || error is null
            ? new KvProtocolException(
                $"{endpoint.Text} returned HTTP {(int)response.StatusCode} for {path}: {Shorten(text)}")
            {
                // Older etcd versions also return 404 for calls they do not support.
                Code = response.StatusCode == HttpStatusCode.NotFound ? KvStatusCode.Unimplemented : KvStatusCode.Unknown,
                Endpoint = endpoint.Text,
            }
            : ServerError.ToException(streamed?.Status ?? (KvStatusCode)error.Code, message, endpoint.Text);
    }

    private static string Shorten(string text)
    {
        var line = text.Trim();
        return line.Length <= ShownBodyLength ? line : line.Substring(0, ShownBodyLength) + "...";
    }
}
