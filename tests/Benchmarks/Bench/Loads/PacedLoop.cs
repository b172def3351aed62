using System.Diagnostics;
using Bench.Http2;

namespace Bench.Loads;

/// <summary>Sends requests at a constant rate, regardless of the response times: an interruption delays all requests that are due
/// during that time.</summary>
internal sealed class PacedLoop(Poller poller, Connection[] connections, Requests requests, int rate)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private readonly Stack<PacedCall> _idle = new();
    private int _active;

    private Requests Requests => requests;

    /// <summary>Runs for at least this time, and until the condition holds.</summary>
    public void Run(Samples samples, TimeSpan least, Func<bool> isDone)
    {
        var from = Stopwatch.GetTimestamp();
        for (var begun = 0; Stopwatch.GetElapsedTime(from) < least || !isDone();)
        {
            var due = Stopwatch.GetElapsedTime(from).TotalSeconds * rate;
            for (var next = Next(begun); begun < due && next.HasSpace; next = Next(++begun))
            {
                _active++;
                var call = _idle.TryPop(out var idle) ? idle : new PacedCall(this);
                call.Begin(samples, next, dueSince: from + (long)((double)begun / rate * Stopwatch.Frequency));
            }

            poller.RunOnce(milliseconds: 1);
        }

        poller.RunUntil(() => _active == 0, TimeLimit);
    }

    private Connection Next(int number) => connections[number % connections.Length];

    private sealed class PacedCall(PacedLoop loop) : Call
    {
        private Samples _samples = new();
        private long _dueSince;

        /// <summary>The latency starts when the call is due, even if the server does not accept it at that time.</summary>
        public void Begin(Samples samples, Connection connection, long dueSince)
        {
            _samples = samples;
            _dueSince = dueSince;
            connection.Open(this, loop.Requests.Path);
            connection.Send(this, loop.Requests.Next(0), isLast: true);
        }

        public override void OnEnd(int status)
        {
            if (status != 0)
            {
                throw new IOException($"{loop.Requests.Path} failed with gRPC status {status}");
            }

            _samples.Add(_dueSince, Stopwatch.GetTimestamp());
            loop._active--;
            loop._idle.Push(this);
        }

        protected override void OnMessage(ReadOnlySpan<byte> message) => loop.Requests.Check(0, message);
    }
}
