namespace Kv.ClientSimulation;

/// <summary>One call or stream, from the client's request to the end that the client sees.</summary>
internal abstract class Exchange(Link link, object request, Attempt attempt)
{
    private readonly int _number = link.Client.World.NextNumber();
    private CancellationTokenRegistration _onStop;
    private Connection? _connection;

    protected SimClient Client => link.Client;

    protected World World => link.Client.World;

    protected Link Link => link;

    protected Attempt Attempt => attempt;

    protected Server Server => _connection!.Server;

    protected bool IsServerAlive => _connection!.IsServerAlive;

    protected bool HasEnded { get; private set; }

    public void Start()
    {
        if (!World.Loop.Enter())
        {
            return;
        }

        if (attempt.Stop.IsCancellationRequested)
        {
            Cancel();
            return;
        }

        _connection = link.Connect();
        if (_connection is null)
        {
            var refused = link.Member.Unusable($"{link.Member.Address} refused the connection");
            World.Loop.After(World.Chance.Milliseconds(1, 10), () => Fail(refused));
            return;
        }

        World.Loop.Trace?.Invoke($"{this} sent: {Describe.Request(request)}");
        _connection.Exchanges.Add(this);
        _onStop = attempt.Stop.Register(Cancel);
        if (attempt.Timeout != Durations.Forever)
        {
            Client.Runtime.Post(TimeOut, Durations.Clamp(attempt.Timeout));
        }

        SendToServer(Serve);
    }

    public void Cut() => Fail(AttemptException.StreamEnded(link.Member.Address));

    public override string ToString() =>
        $"{Client.Name} #{_number} to {_connection?.Server.Address ?? link.Member.Address}";

    /// <summary>Runs at the member when the request arrives.</summary>
    protected abstract void Serve();

    /// <summary>Runs in the client's process.</summary>
    protected abstract void Report(Exception problem);

    protected void SendToServer(Action receive)
    {
        if (Client.Wire.Carry(this, isResponse: false) is { } latency)
        {
            World.Loop.After(latency, () => RunAtServer(receive));
        }
    }

    protected void RunAtServer(Action action)
    {
        if (!IsServerAlive)
        {
            return;
        }

        if (Server.Health == Health.Frozen)
        {
            Server.OnChange(() => RunAtServer(action));
            return;
        }

        action();
    }

    protected void Fail(Exception problem)
    {
        if (End())
        {
            World.Loop.Trace?.Invoke($"{this} failed: {problem.Message}");
            Client.Runtime.Post(() => Report(problem));
        }
    }

    /// <summary>The transports differ in how they report a cancellation.</summary>
    protected void Cancel() => Fail(Client.IsMultiplexed
        ? link.Member.StoppedResponding()
        : new OperationCanceledException(attempt.Stop));

    /// <summary>Returns false if the exchange has already ended.</summary>
    protected bool End()
    {
        if (HasEnded)
        {
            return false;
        }

        HasEnded = true;
        _onStop.Unregister();
        _connection?.Exchanges.Remove(this);
        if (!Client.IsMultiplexed)
        {
            _connection?.Close();
        }

        return true;
    }

    private void TimeOut()
    {
        if (!HasEnded)
        {
            Fail(link.Member.NoResponse());
        }
    }
}
