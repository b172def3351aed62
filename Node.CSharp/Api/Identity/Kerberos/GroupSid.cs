using Kv.Node.Diagnostics;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>Keeps the SID of a group's name current in the background, so that no login waits for a domain
/// controller. Thread-safe.</summary>
/// <param name="find">Returns the SID of a name, or null. May block.</param>
internal sealed class GroupSid(string name, Func<string, string?> find, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    /// <summary>A failed lookup does not reveal whether the group is gone or the domain controller is
    /// down.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private Task _lookup = Task.CompletedTask;
    private long? _triedAt;
    private volatile Found? _found;
    private volatile bool _hasFailed;

    /// <summary>Null if the SID is unknown.</summary>
    public string? Current =>
        _found is { } found && clock.GetElapsedTime(found.Time) < Lifetime ? found.Sid : null;

    /// <summary>True if the last lookup succeeded.</summary>
    public bool IsWorking => !_hasFailed && Current is not null;

    /// <summary>Starts a lookup if one is due, and returns the running lookup.</summary>
    public Task RefreshAsync()
    {
        lock (_gate)
        {
            var interval = IsWorking ? RefreshInterval : RetryInterval;
            if (_lookup.IsCompleted && !(_triedAt is { } time && clock.GetElapsedTime(time) < interval))
            {
                _triedAt = clock.GetTimestamp();
                _lookup = Task.Factory.StartNew(
                    LookUp, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }

            return _lookup;
        }
    }

    private void LookUp()
    {
        var sid = find(name);
        if (sid is not null)
        {
            _found = new(sid, clock.GetTimestamp());
        }
        else if (!_hasFailed)
        {
            logger.KerberosProblem(GroupLookup.Explain(name));
        }

        _hasFailed = sid is null;
    }

    private sealed record Found(string Sid, long Time);
}
