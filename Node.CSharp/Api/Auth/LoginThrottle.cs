using System.Net;
using System.Net.Sockets;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Slows down repeated failures to log in. The delays are short, because clients that share an
/// address with an attacker must still log in within their timeouts. Thread-safe.</summary>
internal sealed class LoginThrottle(TimeProvider clock)
{
    /// <summary>Maximum number of delayed attempts for one user from one address.</summary>
    public const int WaitingMax = 100;

    /// <summary>This many failures cause no delay, because people mistype.</summary>
    private const int FreeFailures = 5;

    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(125);

    /// <summary>Half of the time that etcdctl allows for a login.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly FailureCounts<Source> _bySource = new(clock);
    private readonly FailureCounts<int> _byUser = new(clock);
    private readonly FailureCounts<IPAddress> _byAddress = new(clock);
    private readonly Dictionary<Source, int> _waiting = [];

    /// <summary>Runs one attempt to log in.</summary>
    /// <param name="client">The client's address and port.</param>
    /// <param name="verify">Returns true if the password is correct.</param>
    /// <exception cref="EtcdException">Too many attempts are waiting.</exception>
    public async Task<bool> AttemptAsync(
        string user, string client, Func<Task<bool>> verify, CancellationToken token)
    {
        // A name can have any length, so only its hash is kept. Each process hashes with its own seed.
        var source = new Source(user.GetHashCode(StringComparison.Ordinal), AddressOf(client));

        // The delay precedes the check. Otherwise, an attacker would take a slow response for a refusal.
        var waited = await WaitAsync(source, token);
        var isCorrect = false;
        TimeSpan refusalDelay;
        try
        {
            isCorrect = await verify();
        }
        finally
        {
            // A cancelled check is a failure, because a correct password is usually confirmed at once.
            refusalDelay = Record(source, isCorrect);
        }

        if (refusalDelay > waited)
        {
            await Task.Delay(refusalDelay - waited, clock, token);
        }

        return isCorrect;
    }

    private static TimeSpan DelayAfter(long failures) => failures < FreeFailures
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(
            (long)Math.Min(FirstDelay.Ticks * Math.Pow(2, failures - FreeFailures), DelayMax.Ticks));

    /// <summary>One machine can use all addresses of an IPv6 network, so the network counts as one.</summary>
    private static IPAddress AddressOf(string client)
    {
        const int NetworkBytes = 8;
        var address = IPEndPoint.TryParse(client, out var endpoint) ? endpoint.Address : IPAddress.None;
        if (address.AddressFamily != AddressFamily.InterNetworkV6)
        {
            return address;
        }

        var bytes = address.GetAddressBytes();
        bytes.AsSpan(NetworkBytes).Clear();
        return new IPAddress(bytes);
    }

    /// <summary>Waits as long as the source's failures require, and returns that time.</summary>
    private async ValueTask<TimeSpan> WaitAsync(Source source, CancellationToken token)
    {
        TimeSpan delay;
        lock (_gate)
        {
            delay = DelayAfter(_bySource.Of(source));
            if (delay == TimeSpan.Zero)
            {
                return delay;
            }

            var waiting = _waiting.GetValueOrDefault(source);
            _waiting[source] = waiting < WaitingMax ? waiting + 1 : throw EtcdErrors.TooManyRequests;
        }

        try
        {
            await Task.Delay(delay, clock, token);
            return delay;
        }
        finally
        {
            lock (_gate)
            {
                if (--_waiting[source] == 0)
                {
                    _waiting.Remove(source);
                }
            }
        }
    }

    /// <summary>Returns the delay for the response. The failures of the same user at other addresses, and of
    /// other users at the same address, delay only refusals.</summary>
    private TimeSpan Record(Source source, bool isCorrect)
    {
        lock (_gate)
        {
            if (isCorrect)
            {
                _bySource.Reset(source);
                return TimeSpan.Zero;
            }

            _bySource.Add(source);
            return DelayAfter(Math.Max(_byUser.Add(source.User), _byAddress.Add(source.Address)) - 1);
        }
    }

    private readonly record struct Source(int User, IPAddress Address);
}
