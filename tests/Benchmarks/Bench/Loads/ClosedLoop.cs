using System.Diagnostics;
using Bench.Http2;

namespace Bench.Loads;

/// <summary>Clients that send each request immediately after the previous response, with several clients per
/// connection.</summary>
internal sealed class ClosedLoop(Poller poller, Connection[] connections, int clientsEach, Requests requests)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);

    private int _active;
    private long _remaining;
    private long _end;
    private Samples _samples = new();

    private Requests Requests => requests;

    /// <summary>Runs the clients for this time, or until they have sent this number of requests.</summary>
    public void Run(Samples samples, TimeSpan time, long requestsMax = long.MaxValue)
    {
        _samples = samples;
        _remaining = requestsMax;
        _end = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);
        for (var i = 0; i < connections.Length * clientsEach; i++)
        {
            _active++;
            new Client(this, connections[i % connections.Length], i).Begin();
        }

        poller.RunUntil(() => _active == 0, time + TimeLimit);
    }

    private sealed class Client(ClosedLoop loop, Connection connection, int number) : Call
    {
        private long _begun;

        public void Begin()
        {
            _begun = Stopwatch.GetTimestamp();
            if (_begun >= loop._end || loop._remaining-- <= 0)
            {
                loop._active--;
                return;
            }

            connection.Open(this, loop.Requests.Path);
            connection.Send(this, loop.Requests.Next(number), isLast: true);
        }

        public override void OnEnd(int status)
        {
            if (status != 0)
            {
                throw new IOException($"{loop.Requests.Path} failed with gRPC status {status}");
            }

            loop._samples.Add(_begun, Stopwatch.GetTimestamp());
            Begin();
        }

        protected override void OnMessage(ReadOnlySpan<byte> message) => loop.Requests.Check(number, message);
    }
}
