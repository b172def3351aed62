using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Kv;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Joining;
using Kv.Node.Options;
using Kv.Node.Protocol;
using Kv.Node.Protos;

namespace Kv.Node.Api.Grpc;

/// <summary>A completed call.</summary>
/// <param name="Request">Null if the call had none.</param>
/// <param name="Response">Null if the call failed or was a stream.</param>
/// <param name="Error">Null if the call succeeded.</param>
internal readonly record struct CallReport(
    RpcInfo Rpc, CallOrigin Origin, IMessage? Request, IMessage? Response, RpcException? Error, TimeSpan Took)
{
    /// <summary>The name of the gRPC status code.</summary>
    public string Result => (Error?.StatusCode ?? StatusCode.OK).ToString();
}

/// <summary>Writes calls to the audit log, the log of slow calls and, with --log-level debug, the node's log. Used by gRPC, the
/// JSON gateway and the v2 API.</summary>
internal sealed class CallLog : IDisposable
{
    private static readonly JsonWriterOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _buffer;

    [ThreadStatic]
    private static Utf8JsonWriter? _json;

    private readonly AuditLog? _audit;
    private readonly bool _includesReads;
    private readonly bool _isDebug;
    private readonly TimeSpan _slow;
    private readonly ILogger _logger;

    /// <summary>When the node is slow, all calls are. Only the first of each second is logged, with the number of suppressed
    /// warnings.</summary>
    private readonly LogRateLimiter _slowLines;

    /// <exception cref="OptionsException">The audit log is not writable.</exception>
    public CallLog(NodeOptions options, ILogger<CallLog> logger, TimeProvider clock)
    {
        (_logger, _slow, _slowLines) = (logger, options.WarningRequestDuration, new LogRateLimiter(1, clock));
        _isDebug = logger.IsEnabled(LogLevel.Debug);
        _includesReads = options.Audit.IncludesReads;
        _audit = options.Audit.File.Length > 0 ? new AuditLog(options.Audit, logger) : null;
    }

    /// <summary>True if every call is logged, so that its caller must be identified.</summary>
    public bool IsOn => _audit is not null || _isDebug;

    public bool IsSlow(TimeSpan took) => _slow > TimeSpan.Zero && took > _slow;

    public void Write(in CallReport call, bool isTimed = false)
    {
        if (isTimed && IsSlow(call.Took) && _slowLines.TryTake(out var suppressed))
        {
            _logger.SlowRequest(
                call.Rpc.Name, Client(call.Origin), call.Took.TotalMilliseconds, _slow.TotalMilliseconds, Subject(call),
                call.Request?.CalculateSize() ?? 0, call.Response?.CalculateSize() ?? 0, suppressed);
        }

        if (_isDebug)
        {
            _logger.CallServed(
                call.Rpc.Name, Client(call.Origin), call.Result, call.Took.TotalMilliseconds, Subject(call),
                call.Request?.CalculateSize() ?? 0, call.Response?.CalculateSize() ?? 0);
        }

        if (_audit is not null && (_includesReads || IsRefusal(call.Error) || !IsRead(call)))
        {
            WriteAudit(call);
        }
    }

    /// <summary>Writes a completed request to the v2 API or the discovery registry to the audit log.</summary>
    /// <param name="user">The user name in the request; null if it was not read.</param>
    /// <param name="isAnswered">False if the client disconnected before the response.</param>
    public void WriteV2(HttpContext http, string? user, bool isRead, bool isAnswered, TimeSpan took)
    {
        var isRefused = http.Response.StatusCode == StatusCodes.Status401Unauthorized;
        if (_audit is null || (isRead && !_includesReads && !isRefused))
        {
            return;
        }

        var json = Begin();
        WriteWho(json, isRefused ? null : user, CallOrigin.OfGateway(http));
        // "/v2/keys/a/b" is the key "/a/b" of "/v2/keys".
        var path = http.Request.Path.Value ?? "";
        var end = path.IndexOf('/', Math.Min(path.Length, "/v2/".Length));
        var (area, key) = end < 0 ? (path, "") : (path[..end], path[end..]);
        CallSubject.WriteText(json, "rpc", $"{http.Request.Method} {area}");
        if (isRefused && user is not null)
        {
            CallSubject.WriteText(json, "target_user", user);
        }

        CallSubject.WriteKey(json, "key", Encoding.UTF8.GetBytes(key));
        if (long.TryParse(http.Response.Headers["X-Etcd-Index"], NumberStyles.None, CultureInfo.InvariantCulture, out var index))
        {
            json.WriteNumber("revision", index);
        }

        json.WriteString("result", isAnswered ? http.Response.StatusCode.ToString(CultureInfo.InvariantCulture) : nameof(StatusCode.Cancelled));
        End(json, took);
    }

    /// <summary>Writes a membership change for a join to the audit log.</summary>
    public void WriteJoin(JoinChange change)
    {
        if (_audit is null)
        {
            return;
        }

        var json = Begin();
        WriteTime(json);
        CallSubject.WriteText(json, "client", change.Sender);
        json.WriteString("rpc", $"Join/Member{change.Action}");
        CallSubject.Write(json, new MemberUpdateRequest { ID = change.Member.Id, PeerURLs = { change.Member.PeerUrls } }, null);
        json.WriteString("result", (change.Error?.Code ?? StatusCode.OK).ToString());
        if (change.Error is { } error)
        {
            CallSubject.WriteText(json, "error", error.Message);
        }

        End(json, change.Took);
    }

    public void Dispose() => _audit?.Dispose();

    private static bool IsRead(in CallReport call) => call.Request switch
    {
        TxnRequest txn => TxnMessages.IsReadOnly(txn),
        AlarmRequest alarm => alarm.Action == AlarmRequest.Types.AlarmAction.Get,
        DowngradeRequest downgrade => downgrade.Action == DowngradeRequest.Types.DowngradeAction.Validate,
        _ => call.Rpc.IsRead,
    };

    /// <summary>True if the caller was denied access.</summary>
    private static bool IsRefusal(RpcException? error) =>
        error is { StatusCode: StatusCode.PermissionDenied or StatusCode.Unauthenticated }
        || error?.Status.Detail == EtcdErrors.UserEmpty.Message;

    private static string Client(in CallOrigin origin) =>
        origin.Caller?.Name is { Length: > 0 } user ? $"{user} at {origin.Metadata.Client}" : origin.Metadata.Client;

    private static string Subject(in CallReport call)
    {
        // The name of a failed login is often a mistyped password, so only the audit log contains the name.
        if (call is { Request: AuthenticateRequest, Error: not null })
        {
            return "{}";
        }

        var json = Begin();
        CallSubject.Write(json, call.Request, call.Response);
        json.WriteEndObject();
        json.Flush();
        return Encoding.UTF8.GetString(_buffer!.WrittenSpan);
    }

    private void WriteAudit(in CallReport call)
    {
        var json = Begin();
        WriteWho(json, call.Origin.Caller?.Name, call.Origin);
        json.WriteString("rpc", call.Rpc.Name);
        CallSubject.Write(json, call.Request, call.Response);
        if (RevisionOf(call.Response) is > 0 and var revision)
        {
            json.WriteNumber("revision", revision);
        }

        json.WriteString("result", call.Result);
        if (call.Error is { } error)
        {
            CallSubject.WriteText(json, "error", error.Status.Detail);
        }

        End(json, call.Took);
    }

    private static Utf8JsonWriter Begin()
    {
        var buffer = _buffer ??= new ArrayBufferWriter<byte>(512);
        buffer.ResetWrittenCount();
        var json = _json ??= new Utf8JsonWriter(buffer, OneLine);
        json.Reset();
        json.WriteStartObject();
        return json;
    }

    private static void WriteTime(Utf8JsonWriter json)
    {
        Span<byte> time = stackalloc byte[32];
        DateTime.UtcNow.TryFormat(time, out var length, "O", CultureInfo.InvariantCulture);
        json.WriteString("time", time[..length]);
    }

    private static void WriteWho(Utf8JsonWriter json, string? user, in CallOrigin origin)
    {
        WriteTime(json);
        if (!string.IsNullOrEmpty(user))
        {
            CallSubject.WriteText(json, "user", user);
        }

        if (origin.Caller?.Workload is var (issuer, subject, repository, run, principal))
        {
            ReadOnlySpan<(string, string?)> fields =
            [
                ("issuer", issuer), ("subject", subject), ("repository", repository), ("run", run),
                ("principal", principal),
            ];
            foreach (var (name, text) in fields)
            {
                if (text is not null)
                {
                    CallSubject.WriteText(json, name, text);
                }
            }
        }

        if (origin.CommonName is { } certificate)
        {
            CallSubject.WriteText(json, "certificate", certificate);
        }

        json.WriteString("client", origin.Metadata.Client);
    }

    private void End(Utf8JsonWriter json, TimeSpan took)
    {
        json.WriteNumber("duration_ms", Math.Round(took.TotalMilliseconds, 3));
        json.WriteEndObject();
        json.Flush();
        var buffer = _buffer!;
        buffer.Write("\n"u8);
        _audit!.Write(buffer.WrittenSpan);
    }

    private static long RevisionOf(IMessage? response) => response switch
    {
        null => 0,
        PutResponse put => put.Header.Revision,
        TxnResponse txn => txn.Header.Revision,
        _ => response.Descriptor.FindFieldByName("header")?.Accessor.GetValue(response) is ResponseHeader header ? header.Revision : 0,
    };
}
