namespace Checking;

/// <summary>A recording of everything that clients, watchers, and holders of leases and locks observed. Thread-safe.
/// Callers pass the time in nanoseconds of one monotonic clock, real or virtual.</summary>
/// <param name="initial">The initial state; null for the empty store at revision 1.</param>
/// <param name="carried">Earlier operations that may still take effect: <see cref="Timeline.Open"/> of the previous
/// history.</param>
public sealed class History(FinalState? initial = null, IReadOnlyList<Operation>? carried = null)
{
    private readonly Lock _lock = new();
    private readonly List<Operation> _operations = [];
    private readonly List<WatchRecord> _watches = [];
    private readonly Dictionary<long, LeaseRecord> _leases = [];
    private readonly List<LockRecord> _locks = [];
    private readonly List<StateObservation> _states = [];
    private readonly List<FinalState> _finals = [];
    private long _order;

    public FinalState Initial { get; } = initial ?? new FinalState("", 1, []);

    /// <summary>Earlier operations that may still take effect.</summary>
    public IReadOnlyList<Operation> Carried { get; } = carried ?? [];

    /// <summary>All operations, in the order of their calls.</summary>
    public IReadOnlyList<Operation> Operations => _operations;

    public IReadOnlyList<WatchRecord> Watches => _watches;

    /// <summary>All granted leases.</summary>
    public IReadOnlyCollection<LeaseRecord> Leases => _leases.Values;

    public IReadOnlyList<LockRecord> Locks => _locks;

    public IReadOnlyList<StateObservation> States => _states;

    public IReadOnlyList<FinalState> Finals => _finals;

    /// <summary>Call this before sending a request.</summary>
    public Operation Call(int client, Request request, long time, string member = "")
    {
        if (request is Txn txn && txn.Then.Concat(txn.Else).Any(part => part is not (Put or DeleteRange or ReadRange { Revision: 0 })))
        {
            throw new ArgumentException($"a transaction may contain only puts, deletions and reads of the current state: {request}", nameof(request));
        }

        lock (_lock)
        {
            var operation = new Operation
            {
                Id = _operations.Count,
                Client = client,
                Member = member,
                Request = request,
                CallTime = time,
                CallOrder = ++_order,
            };
            _operations.Add(operation);
            return operation;
        }
    }

    /// <summary>Call this after the response.</summary>
    public void Return(Operation operation, Reply reply, long time)
    {
        operation.Reply = reply;
        End(operation, Outcome.Ok, "", time);
    }

    /// <summary>Call this after an error that rules out any effect, now or later.</summary>
    public void Fail(Operation operation, string error, long time) => End(operation, Outcome.Failed, error, time);

    /// <summary>Call this after an error that does not show whether the request took effect.</summary>
    public void Unknown(Operation operation, string error, long time) => End(operation, Outcome.Unknown, error, time);

    /// <summary>Call this before requesting a watch.</summary>
    public WatchRecord Watch(WatchRequest request, long time, string member = "")
    {
        lock (_lock)
        {
            var watch = new WatchRecord
            {
                Id = _watches.Count,
                Member = member,
                Request = request,
                CallTime = time,
                CallOrder = ++_order,
            };
            _watches.Add(watch);
            return watch;
        }
    }

    /// <summary>Call this after the response that confirms the watch.</summary>
    public void Created(WatchRecord watch, long revision)
    {
        lock (_lock)
        {
            watch.CreatedRevision = revision;
            watch.CreatedOrder = ++_order;
        }
    }

    /// <summary>Call this after a response with events or progress, or a cancellation.</summary>
    public void Receive(WatchRecord watch, WatchResponse response, long time)
    {
        lock (_lock)
        {
            ((List<WatchResponse>)watch.Responses).Add(response with { Time = time, Order = ++_order });
        }
    }

    /// <summary>Call this after a lease was granted.</summary>
    public LeaseRecord Granted(long id, long ttl, long grantCall)
    {
        lock (_lock)
        {
            var lease = new LeaseRecord { Id = id, Ttl = ttl, GrantCall = grantCall, LastRenewal = grantCall };
            return _leases.TryAdd(id, lease)
                ? lease
                : throw new ArgumentException($"lease {id:x} was granted twice", nameof(id));
        }
    }

    /// <summary>Call this after a successful renewal.</summary>
    public void Renewed(LeaseRecord lease, long call)
    {
        lock (_lock)
        {
            lease.LastRenewal = Math.Max(lease.LastRenewal, call);
        }
    }

    /// <summary>Call this before revoking a lease.</summary>
    public void Revoking(LeaseRecord lease, long call)
    {
        lock (_lock)
        {
            lease.RevokeCall = Math.Min(lease.RevokeCall, call);
        }
    }

    /// <summary>Call this when the lease, or an attached key that no client deletes, is found missing.</summary>
    public void Gone(LeaseRecord lease, string how, long time)
    {
        lock (_lock)
        {
            if (time < lease.GoneSeen)
            {
                (lease.GoneSeen, lease.GoneHow) = (time, how);
            }
        }
    }

    /// <summary>Call this after acquiring a lock.</summary>
    public LockRecord Acquired(string name, int client, long lease, string key, long time)
    {
        lock (_lock)
        {
            var held = new LockRecord { Name = name, Client = client, Lease = lease, Key = key, Acquired = time };
            _locks.Add(held);
            return held;
        }
    }

    /// <summary>Call this before releasing a lock.</summary>
    public void Releasing(LockRecord held, long time)
    {
        lock (_lock)
        {
            held.Released = Math.Min(held.Released, time);
        }
    }

    public void Observe(StateObservation state)
    {
        lock (_lock)
        {
            _states.Add(state);
        }
    }

    /// <summary>Records all keys of a member after all activity has ended.</summary>
    public void Final(FinalState final)
    {
        lock (_lock)
        {
            _finals.Add(final);
        }
    }

    private void End(Operation operation, Outcome outcome, string error, long time)
    {
        lock (_lock)
        {
            if (operation.Outcome != Outcome.Pending)
            {
                throw new InvalidOperationException($"already ended: {operation}");
            }

            operation.Outcome = outcome;
            operation.Error = error;
            operation.ReturnTime = time;
            operation.ReturnOrder = ++_order;
        }
    }
}
