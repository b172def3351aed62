// The gateway's errors, and the messages that only the module needs for watches and leases.

using System.Net;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Client.Json;

/// <summary>The body of requests without fields.</summary>
internal sealed class EmptyRequest
{
    public static readonly EmptyRequest Instance = new();
}

internal sealed record WatchRequest([property: JsonProperty("create_request")] WatchCreateRequest Create);

internal sealed class LeaseDetails : LeaseResponse
{
    [JsonProperty("grantedTTL")]
    public long GrantedTtl { get; set; }

    public byte[][] Keys { get; set; } = [];
}

internal sealed class LeaseListResponse : Response
{
    public LeaseResponse[] Leases { get; set; } = [];
}

internal sealed class QueueListResponse : Response
{
    public QueueName[] Queues { get; set; } = [];

    public bool IsWhole { get; set; }
}

internal sealed record QueueName(byte[] Name);

/// <summary>One line of a streamed response: a result or an error.</summary>
internal sealed class StreamMessage<T>
    where T : class
{
    public T? Result { get; set; }

    public GatewayError? Error { get; set; }

    /// <exception cref="AttemptException">The line has an error.</exception>
    public T Unwrap(KvEndpoint endpoint) => Result
        ?? throw (Exception?)Error?.ToError(endpoint)
        ?? new KvProtocolException($"{endpoint.Text} sent an empty message.") { Endpoint = endpoint.Text };
}

/// <summary>An error of the gateway. etcd up to 3.5 writes grpc_code in streams, and repeats the message in
/// the field error. For a streaming call, that field is an error itself.</summary>
internal sealed class GatewayError
{
    private const int ShownLength = 200;

    [JsonProperty("grpc_code")]
    public int GrpcCode { get; set; }

    public int Code { get; set; }

    public string? Message { get; set; }

    public JToken? Error { get; set; }

    /// <summary>Returns the exception for a response with an error status.</summary>
    public static Exception Parse(KvEndpoint endpoint, string path, HttpStatusCode status, string text)
    {
        // etcd's plain-text response to HTTP on a TLS port.
        if (text.Contains("HTTP request to an HTTPS server"))
        {
            return TransportError.WrongScheme(endpoint, null);
        }

        // etcd's plain-text response to a certificate with a common name while authentication is on, even
        // with a token.
        if (text.StartsWith("CommonName of client", StringComparison.Ordinal))
        {
            var message = $"{endpoint.Text} runs etcd, which has no login by certificate over JSON. "
                + "Use -Credential and a certificate without a common name.";
            return new AttemptException(
                AttemptFault.BadCredentials, RpcCode.Unauthenticated, endpoint.Text, message);
        }

        try
        {
            var outer = GatewayJson.Read<GatewayError>(new StringReader(text));
            var error = (outer.Error as JObject)?.ToObject<GatewayError>() ?? outer;
            error.Message ??= (string?)(error.Error as JValue);
            if (error.Message is not null)
            {
                return error.ToError(endpoint);
            }
        }
        catch (JsonException)
        {
            // Not an error of the gateway. The text is reported unchanged below.
        }

        var line = text.Trim();
        var shown = line.Length <= ShownLength ? line : line.Substring(0, ShownLength) + "...";
        return new KvProtocolException($"{endpoint.Text} returned HTTP {(int)status} for {path}: {shown}")
        {
            // Older etcd versions also return 404 for calls they do not support.
            Code = status == HttpStatusCode.NotFound ? KvStatusCode.Unimplemented : KvStatusCode.Unknown,
            Endpoint = endpoint.Text,
        };
    }

    public AttemptException ToError(KvEndpoint endpoint) =>
        new(
            AttemptFault.Refused, (RpcCode)(GrpcCode != 0 ? GrpcCode : Code), endpoint.Text,
            Message ?? "unknown error");
}
