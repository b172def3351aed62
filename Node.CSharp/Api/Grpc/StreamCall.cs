using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Http2;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Grpc;

/// <summary>A gRPC call with any number of messages in both directions.</summary>
internal sealed class StreamCall(
    int id, GrpcHeaders headers, StreamTable streams, StreamRpc rpc, RequestIntake intake)
    : GrpcCall(id, headers, streams), IMessageStream
{
    private readonly RequestBytes _begun = new();

    /// <summary>Received messages that the handler has not read yet, with their prefixes. The client's window
    /// is enlarged only when there are none.</summary>
    private readonly Channel<byte[]> _requests = Channel.CreateUnbounded<byte[]>(
        // Handle requests directly on the thread that reads the connection, so that fast responses are sent
        // together.
        new() { SingleReader = true, SingleWriter = true, AllowSynchronousContinuations = true });

    private TaskCompletionSource? _sent;
    private int _queuedBytes;

    /// <summary>True from the start of a message that is not small until the handler has read it.</summary>
    private volatile bool _needsUpload;

    private volatile Upload? _upload;

    protected override bool WantsMore =>
        !IsRequestOver && !_requests.Reader.TryPeek(out _) && (!_needsUpload || _upload is not null);

    public override void Begin()
    {
        base.Begin();
        _ = ServeAsync();
    }

    public override void Take(ReadOnlySpan<byte> data, bool isLast)
    {
        try
        {
            _upload?.Count(data.Length);
            if (_begun.Length == 0)
            {
                _begun.Append(data[TakeMessages(data)..]);
            }
            else
            {
                _begun.Append(data);
                _begun.Skip(TakeMessages(_begun.Span));
            }

            Hold();
            if (isLast)
            {
                _requests.Writer.TryComplete(
                    _begun.Length == 0
                        ? null
                        : GrpcMessage.Error(StatusCode.Internal, "the last message is incomplete"));
            }
        }
        catch (RpcException refused)
        {
            _begun.Clear();
            _requests.Writer.TryComplete(refused);
        }
    }

    public override void OnShutdown() => Cancel();

    public override void DropRequest()
    {
        _begun.Clear();
        Cancel();
    }

    public async ValueTask<bool> ReadAsync(IMessage request, CancellationToken token)
    {
        byte[]? message;
        while (!_requests.Reader.TryRead(out message))
        {
            if (!await _requests.Reader.WaitToReadAsync(token))
            {
                return false;
            }
        }

        Interlocked.Add(ref _queuedBytes, -message.Length);
        try
        {
            request.MergeFrom(GrpcMessage.Decode(message, Metadata.Encoding, intake.MessageBytesMax));
        }
        catch (InvalidProtocolBufferException e)
        {
            throw RpcErrors.NotA(request, e);
        }

        if (message.Length > GrpcMessage.PrefixBytes + RequestBudget.SmallBytes)
        {
            ReleaseUpload();
        }

        GiveBack();
        return true;
    }

    public Task WriteAsync(IMessage message, bool isFollowed, CancellationToken token)
    {
        var compressed = Metadata.Encoding?.Encode(message) ?? default;
        lock (Writer.Gate)
        {
            if (!TrySend(message, compressed))
            {
                return Task.FromCanceled(new CancellationToken(canceled: true));
            }

            if (!isFollowed)
            {
                Writer.Flush();
            }

            if (!HasMore)
            {
                return Task.CompletedTask;
            }

            _sent = Promise.New();
            return WaitUntilSentAsync(_sent.Task, token);
        }
    }

    public override void DropResponse()
    {
        base.DropResponse();
        ReleaseUpload();
        _sent?.SetCanceled();
        _sent = null;
    }

    protected override void SendWhole(IMessage message, int length)
    {
        SendStart();
        Writer.Advance(WriteMessage(Writer.GetSpan(Frame.HeaderBytes + length), message, length));
        Writer.CountData(this, length);
        OnSent();
    }

    protected override void OnSent()
    {
        ForgetMessage();
        _sent?.SetResult();
        _sent = null;
    }

    private async Task WaitUntilSentAsync(Task sent, CancellationToken token)
    {
        try
        {
            await sent.WaitAsync(token);
        }
        catch (OperationCanceledException)
        {
            // From now on, other responses may use the memory of the message.
            lock (Writer.Gate)
            {
                ForgetMessage();
            }

            throw;
        }
    }

    /// <summary>Queues all complete messages.</summary>
    /// <returns>The number of bytes consumed.</returns>
    private int TakeMessages(ReadOnlySpan<byte> data)
    {
        var at = 0;
        while (data.Length - at >= GrpcMessage.PrefixBytes)
        {
            var length = GrpcMessage.ReadPrefix(data[at..], intake.MessageBytesMax);
            var end = at + GrpcMessage.PrefixBytes + length;
            if (data.Length < end)
            {
                break;
            }

            Interlocked.Add(ref _queuedBytes, end - at);
            _requests.Writer.TryWrite(data[at..end].ToArray());
            at = end;
        }

        return at;
    }

    /// <summary>Accounts for the bytes that the handler has not read yet.</summary>
    /// <exception cref="RpcException">Too many requests are incomplete or waiting.</exception>
    private void Hold()
    {
        if (!_needsUpload
            && _begun.Length >= GrpcMessage.PrefixBytes
            && GrpcMessage.ReadPrefix(_begun.Span, intake.MessageBytesMax) > RequestBudget.SmallBytes)
        {
            _needsUpload = true;
            _ = AdmitAsync();
        }

        var held = _upload is null ? _begun.Capacity + Volatile.Read(ref _queuedBytes) : 0;
        if (held != HeldBytes && !Streams.TryHold(this, held, isSmall: !_needsUpload))
        {
            throw RpcErrors.TryTranslate(EtcdErrors.TooManyRequests)!;
        }
    }

    /// <summary>Claims the size of the largest message, because a later message may use the same
    /// claim.</summary>
    private async Task AdmitAsync()
    {
        try
        {
            var origin = new CallOrigin(Metadata, IsGateway: false);
            Keep(await intake.AdmitAsync(origin, rpc.Info, intake.MessageBytesMax, Gone));
            GiveBack();
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            End(RpcErrors.TryTranslate(e) ?? e);
            Cancel();
        }
    }

    private void Keep(Upload upload)
    {
        lock (Writer.Gate)
        {
            // A message that fits into the window may have been read during the wait.
            if (IsOver || !_needsUpload || _upload is not null)
            {
                upload.Dispose();
                return;
            }

            _upload = upload;
        }

        EndIfStalled(upload);
    }

    private void ReleaseUpload()
    {
        lock (Writer.Gate)
        {
            _upload?.Dispose();
            (_needsUpload, _upload) = (false, null);
        }
    }

    private async Task ServeAsync()
    {
        Exception? error = null;
        try
        {
            await rpc.ServeAsync(this, new CallOrigin(Metadata, IsGateway: false) { Recipient = this }, Gone);
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            error = e;
        }

        End(error);
    }
}
