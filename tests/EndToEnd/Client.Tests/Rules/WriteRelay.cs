using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.Client.Tests.Rules;

/// <summary>Holds back a client's first write until another client has acted. It reads the module's JSON and
/// the other clients' gRPC, both without TLS.</summary>
internal sealed class WriteRelay(string target) : Relay(target)
{
    private const int PrefaceBytes = 24;
    private const int FrameHeaderBytes = 9;
    private const int MessageHeaderBytes = 5;
    private const byte DataFrame = 0;
    private const byte HeadersFrame = 1;
    private const string JsonWrite = "(?i)/kv/put|/kv/deleterange|/lease/revoke|request_?(put|delete)";

    private Func<Task>? _beforeWrite;

    public void Arm(Scene scene, Trial trial) =>
        Volatile.Write(ref _beforeWrite, trial.BeforeWrite is { } act ? () => act(scene) : null);

    protected override Task ForwardAsync(TcpClient client, TcpClient server, int number)
    {
        var (near, far) = (client.GetStream(), server.GetStream());
        return Task.WhenAny(ForwardRequestsAsync(near, far), far.CopyToAsync(near));
    }

    private static async Task<byte[]> ReadAsync(Stream from, int count)
    {
        var bytes = new byte[count];
        await from.ReadExactlyAsync(bytes);
        return bytes;
    }

    private static bool IsWrite(string headers, ReadOnlySpan<byte> message)
    {
        if (headers.Contains("KV/Txn"))
        {
            return Etcdserverpb.TxnRequest.Parser.ParseFrom(message).Success
                .Any(one => one.RequestRange is null);
        }

        // A client sends its first request to the service Changes after it has made its plan.
        return Regex.IsMatch(headers, "KV/Put|KV/DeleteRange|Changes/Apply|LeaseRevoke");
    }

    private async Task ForwardRequestsAsync(Stream from, Stream to)
    {
        var start = await ReadAsync(from, PrefaceBytes);
        await (start.AsSpan().StartsWith("PRI "u8)
            ? ForwardFramesAsync(start, from, to)
            : ForwardJsonAsync(start, from, to));
    }

    private async Task ForwardFramesAsync(byte[] preface, Stream from, Stream to)
    {
        await to.WriteAsync(preface);
        var headers = "";
        while (true)
        {
            var head = await ReadAsync(from, FrameHeaderBytes);
            var payload = await ReadAsync(from, (head[0] << 16) | (head[1] << 8) | head[2]);
            if (head[3] == HeadersFrame)
            {
                headers = Encoding.Latin1.GetString(payload);
            }
            else if (head[3] == DataFrame && payload.Length >= MessageHeaderBytes
                && IsWrite(headers, payload.AsSpan(MessageHeaderBytes)))
            {
                await ActAsync();
            }

            await to.WriteAsync((byte[])[.. head, .. payload]);
        }
    }

    private async Task ForwardJsonAsync(byte[] start, Stream from, Stream to)
    {
        // A request may arrive in pieces, so the search also covers the pieces that were already forwarded.
        var (buffer, request, piece) = (new byte[65_536], "", start);
        while (piece.Length > 0)
        {
            var text = Encoding.Latin1.GetString(piece);
            request = text.StartsWith("POST ", StringComparison.Ordinal) ? text : request + text;
            if (Regex.IsMatch(request, JsonWrite))
            {
                await ActAsync();
            }

            await to.WriteAsync(piece);
            piece = buffer[..await from.ReadAsync(buffer)];
        }
    }

    private Task ActAsync() => Interlocked.Exchange(ref _beforeWrite, null)?.Invoke() ?? Task.CompletedTask;
}
