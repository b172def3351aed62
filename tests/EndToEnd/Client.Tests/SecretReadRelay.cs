using System.Net.Sockets;

namespace Kv.Client.Tests;

/// <summary>Counts a client's reads of secrets, and can hold one back until the test has acted.</summary>
internal sealed class SecretReadRelay(string target) : Relay(target)
{
    private Func<Task>? _beforeRead;
    private int _reads;

    public int Reads => Volatile.Read(ref _reads);

    private static ReadOnlySpan<byte> Method => "Secrets/Read"u8;

    public void BeforeNextRead(Func<Task> act) => Volatile.Write(ref _beforeRead, act);

    protected override Task ForwardAsync(TcpClient client, TcpClient server, int number)
    {
        var (near, far) = (client.GetStream(), server.GetStream());
        return Task.WhenAny(ForwardRequestsAsync(near, far), far.CopyToAsync(near));
    }

    /// <summary>.NET writes the headers of a call at once, and does not compress them.</summary>
    private async Task ForwardRequestsAsync(Stream from, Stream to)
    {
        var buffer = new byte[65_536];
        while (await from.ReadAsync(buffer) is > 0 and var count)
        {
            if (buffer.AsSpan(0, count).IndexOf(Method) >= 0)
            {
                Interlocked.Increment(ref _reads);
                await (Interlocked.Exchange(ref _beforeRead, null)?.Invoke() ?? Task.CompletedTask);
            }

            await to.WriteAsync(buffer.AsMemory(0, count));
        }
    }
}
