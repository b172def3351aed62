using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Core.Members;
using Kv.Client.Core.Security;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kv.Common.Protos.Health;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Security;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Logging;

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

    /// <summary>A file of its own, so that no flood of refused calls pushes out the record of a change. Null
    /// if the audit log is a stream or a pipe, which takes both.</summary>
    private readonly AuditLog? _refusals;

    private readonly ReplicatedStore _store;
    private readonly bool _includesReads;
    private readonly bool _isDebug;
    private readonly TimeSpan _slow;
    private readonly ILogger _logger;

    /// <summary>When the node is slow, all calls are. Only the first of each second is logged, with the number of suppressed
    /// warnings.</summary>
    private readonly LogRateLimiter _slowLines;

    private long _firstWatch;

    /// <exception cref="OptionsException">The audit log is not writable.</exception>
    public CallLog(NodeOptions options, ReplicatedStore store, ILogger<CallLog> logger, TimeProvider clock)
    {
        (_logger, _slow, _slowLines) = (logger, options.WarningRequestDuration, new LogRateLimiter(1, clock));
        _isDebug = logger.IsEnabled(LogLevel.Debug);
        _includesReads = options.Audit.IncludesReads;
        _audit = options.Audit.File.Length > 0 ? new AuditLog(options.Audit, logger) : null;
        _refusals = _audit?.OpenForRefusals();
        _store = store;
        WriteMark(AuditMarks.Started, isNew: !AuditTrail.Continue(options, _audit?.Files?.Current));
    }

    public bool IncludesReads => _includesReads;

    /// <summary>True if every call is logged, so that its caller must be identified.</summary>
    public bool IsOn => _audit is not null || _isDebug;

    /// <summary>When this run has logged its first watch, as an <see cref="AuditTime"/>; 0 if it has logged
    /// none.</summary>
    public long FirstWatch => Volatile.Read(ref _firstWatch);

    public HealthProblem? FindProblem()
    {
        if ((_audit?.Problem ?? _refusals?.Problem) is not { } problem)
        {
            return null;
        }

        return new(HealthProblem.AuditLog, "the audit log cannot be written") { Detail = problem };
    }

    /// <summary>Returns the log that has this kind of call; null if there is none.</summary>
    public AuditLog? LogOf(bool isRefused) => isRefused ? _refusals : _audit;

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

        if (_audit is not null && (_includesReads || IsRefusal(call.Error) || !IsRead(call))
            && !IsProbe(call))
        {
            WriteAudit(call);
        }
    }

    /// <summary>Writes a completed request to the v2 API or the discovery registry to the audit log.</summary>
    /// <param name="user">The user name in the request; null if it was not read.</param>
    /// <param name="isAdmitted">True if the request passed the check of its login.</param>
    /// <param name="isAnswered">False if the client disconnected before the response.</param>
    public void WriteV2(
        HttpContext http, string? user, bool isAdmitted, bool isRead, bool isAnswered, TimeSpan took)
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
        var isClientError = http.Response.StatusCode is >= 400 and < 500;
        End(json, took, isRefused: isClientError || !(isRead || isAdmitted));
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

        End(json, change.Took, isRefused: false);
    }

    public void Dispose()
    {
        WriteMark(AuditMarks.Stopped);
        _audit?.Dispose();
        _refusals?.Dispose();
    }

    private static bool IsRead(in CallReport call) => call.Request switch
    {
        TxnRequest txn => TxnMessages.IsReadOnly(txn),
        ApplyRequest change => change.CheckOnly,
        AlarmRequest alarm => alarm.Action == AlarmRequest.Types.AlarmAction.Get,
        DowngradeRequest downgrade => downgrade.Action == DowngradeRequest.Types.DowngradeAction.Validate,
        _ => call.Rpc.IsRead,
    };

    /// <summary>True if a client has only tested its connection, and has learned nothing about any key.
    /// etcdctl does that by reading the key "health", and the module by reading a zero byte.</summary>
    private static bool IsProbe(in CallReport call) => call.Request switch
    {
        HealthCheckRequest or StatusRequest or AuthStatusRequest or MemberListRequest => call.Error is null,
        RangeRequest { RangeEnd.IsEmpty: true, Key.Span: var key }
            when key is [0] || key.SequenceEqual("health"u8) =>
            call.Response is RangeResponse { Count: 0 }
                || call.Error?.StatusCode == StatusCode.PermissionDenied,
        _ => false,
    };

    /// <summary>True if the caller was denied access.</summary>
    private static bool IsRefusal(RpcException? error) =>
        error is { StatusCode: StatusCode.PermissionDenied or StatusCode.Unauthenticated }
        || error?.Status.Detail == EtcdErrors.UserEmpty.Message
        || error?.Status.Detail == EtcdErrors.AuthOldRevision.Message;

    /// <summary>True if the call failed, and cannot have changed anything.</summary>
    private bool IsRefused(in CallReport call) => call.Error?.StatusCode switch
    {
        null => false,
        // The outcome is unknown, unless the caller never got past the login.
        StatusCode.Cancelled or StatusCode.DeadlineExceeded or StatusCode.Unavailable or StatusCode.Unknown
            or StatusCode.Internal => _store.State.Auth.IsEnabled && call.Origin.Caller?.Name is null or "",
        _ => true,
    };

    private static string Client(in CallOrigin origin) =>
        origin.Caller?.Name is { Length: > 0 } user ? $"{user} at {origin.Metadata.Client}" : origin.Metadata.Client;

    private static string Subject(in CallReport call)
    {
        // The name of a failed login is often a mistyped password, so the node's log omits it.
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
        if (call is { Rpc.Name: AuditLine.WatchRpc, Error: null })
        {
            Interlocked.CompareExchange(ref _firstWatch, AuditTime.Of(DateTime.UtcNow), 0);
        }

        var json = Begin();
        WriteWho(json, call.Origin.Caller?.Name, call.Origin);
        json.WriteString("rpc", call.Rpc.Name);
        // An unknown name is often a password that was typed into the wrong field.
        if (call.Request is not AuthenticateRequest login
            || _store.State.Auth.FindUser(login.Name) is not null)
        {
            CallSubject.Write(json, call.Request, call.Response);
        }

        if (call.Error is null && _store.State.Secrets is { IsEnabled: true } secrets)
        {
            SecretSubject.WriteCopies(json, call.Request, secrets);
        }

        if (call.Origin.Caller?.Comment is { } comment)
        {
            CallSubject.WriteText(json, "comment", comment);
        }

        if (RevisionOf(call.Response) is > 0 and var revision)
        {
            json.WriteNumber("revision", revision);
        }

        json.WriteString("result", call.Result);
        if (call.Error is { } error)
        {
            CallSubject.WriteText(json, "error", error.Status.Detail);
        }

        End(json, call.Took, IsRefused(call));
    }

    /// <summary>A search finds crashes by these lines, and the periods in which reads were not
    /// logged.</summary>
    /// <param name="isNew">Whether the previous run of this member has not used this log.</param>
    private void WriteMark(string mark, bool isNew = false)
    {
        if (_audit?.Files is null)
        {
            return;
        }

        var (json, state) = (Begin(), _store.State);
        WriteTime(json);
        json.WriteString("log", mark);
        json.WriteBoolean("reads", _includesReads);
        if (isNew)
        {
            json.WriteBoolean("new", true);
        }

        if (mark == AuditMarks.Started && state.Revision <= 1 && state.AppliedIndex >= _store.RecoveredIndex)
        {
            json.WriteBoolean("empty", true);
        }

        _audit.Write(EndLine(json));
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

    private void End(Utf8JsonWriter json, TimeSpan took, bool isRefused)
    {
        json.WriteNumber("duration_ms", Math.Round(took.TotalMilliseconds, 3));
        if (isRefused && _refusals is not null)
        {
            _refusals.Write(EndLine(json));
        }
        else
        {
            _audit!.Write(EndLine(json), isMinor: isRefused);
        }
    }

    private static ReadOnlySpan<byte> EndLine(Utf8JsonWriter json)
    {
        json.WriteEndObject();
        json.Flush();
        _buffer!.Write("\n"u8);
        return _buffer!.WrittenSpan;
    }

    private static long RevisionOf(IMessage? response) => response switch
    {
        null => 0,
        PutResponse put => put.Header.Revision,
        TxnResponse txn => txn.Header.Revision,
        _ => response.Descriptor.FindFieldByName("header")?.Accessor.GetValue(response) is ResponseHeader header ? header.Revision : 0,
    };
}
