// Message types shared by all services.

using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Client.Json;

/// <summary>The body of requests without fields.</summary>
internal sealed class EmptyRequest
{
    public static readonly EmptyRequest Instance = new();
}

/// <summary>The common part of all responses.</summary>
internal interface IResponse
{
    ResponseHeader? Header { get; }
}

internal abstract class Response : IResponse
{
    [JsonProperty("header")]
    public ResponseHeader? Header { get; set; }
}

/// <summary>The header of every response: the member that responded, and the store's revision.</summary>
internal sealed class ResponseHeader
{
    [JsonProperty("cluster_id")]
    public ulong ClusterId { get; set; }

    [JsonProperty("member_id")]
    public ulong MemberId { get; set; }

    [JsonProperty("revision")]
    public long Revision { get; set; }

    [JsonProperty("raft_term")]
    public ulong RaftTerm { get; set; }
}

/// <summary>One line of a streamed response: a result or an error.</summary>
internal sealed class StreamMessage<T>
    where T : class
{
    [JsonProperty("result")]
    public T? Result { get; set; }

    [JsonProperty("error")]
    public StreamError? Error { get; set; }
}

/// <summary>An error inside a stream. etcd up to 3.5 writes grpc_code, later versions code.</summary>
internal sealed class StreamError
{
    [JsonProperty("grpc_code")]
    public int GrpcCode { get; set; }

    [JsonProperty("code")]
    public int Code { get; set; }

    [JsonProperty("message")]
    public string? Message { get; set; }

    [JsonIgnore]
    public KvStatusCode Status => (KvStatusCode)(GrpcCode != 0 ? GrpcCode : Code);
}

/// <summary>The body of an error response. etcd up to 3.5 writes error and message, later versions only message. For a streaming
/// call, error is an object in the form of a stream's error.</summary>
internal sealed class ErrorBody
{
    [JsonProperty("error")]
    public JToken? Error { get; set; }

    [JsonProperty("code")]
    public int Code { get; set; }

    [JsonProperty("message")]
    public string? Message { get; set; }
}
