using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Kv.PowerShell.Client;

/// <summary>Distinguishes a slow request from a failed member. While a request or a watch waits, its member
/// must pass health checks. The client leaves it only for a member that does.</summary>
internal sealed class Failover(KvClientOptions options, KvHttp http, KvEndpoints endpoints)
{
    /// <summary>Makes a linearizable read, and needs no login. A full store is no reason to move.</summary>
    private const string HealthPath = "/health?exclude=NOSPACE";

    private readonly Dictionary<KvEndpoint, (Task<bool> Result, Stopwatch Age)> _checks = [];

    /// <summary>Runs an action that is safe to abandon. If its member fails while another is healthy, prefers
    /// that one, and cancels the action's token.</summary>
    public async Task<T> MonitorAsync<T>(
        KvEndpoint endpoint, Func<CancellationToken, Task<T>> act, CancellationToken limit)
    {
        if (endpoints.Count == 1)
        {
            return await act(limit).ConfigureAwait(false);
        }

        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(limit);
        var acting = act(abandon.Token);
        while (!await EndsInTimeAsync(acting, CancellationToken.None).ConfigureAwait(false))
        {
            if (await FindReplacementAsync(endpoint, acting).ConfigureAwait(false) is { } healthy)
            {
                endpoints.Prefer(healthy);
                abandon.Cancel();
                break;
            }
        }

        return await acting.ConfigureAwait(false);
    }

    /// <summary>Waits for a task for at most the failover timeout.</summary>
    public async Task<bool> EndsInTimeAsync(Task task, CancellationToken stop = default)
    {
        if (task.IsCompleted)
        {
            return true;
        }

        using var timer = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAny(task, Task.Delay(options.FailoverTimeout, timer.Token)).ConfigureAwait(false);
        timer.Cancel();
        return task.IsCompleted;
    }

    private static bool HasPassed(Task<bool> check) => check is { IsCompleted: true, Result: true };

    private async Task<KvEndpoint?> FindReplacementAsync(KvEndpoint endpoint, Task acting)
    {
        var own = CheckAsync(endpoint);
        await EndsInTimeAsync(Task.WhenAny(own, acting)).ConfigureAwait(false);
        if (acting.IsCompleted || HasPassed(own))
        {
            return null;
        }

        var others = endpoints.InOrder()
            .Where(other => other != endpoint)
            .Select(other => (Endpoint: other, Check: CheckAsync(other)))
            .ToList();
        while (others.Count > 0
            && await EndsInTimeAsync(Task.WhenAny([acting, .. others.Select(static other => other.Check)]))
                .ConfigureAwait(false)
            && !acting.IsCompleted
            && !HasPassed(own))
        {
            var first = others.Find(static other => other.Check.IsCompleted);
            if (HasPassed(first.Check))
            {
                return first.Endpoint;
            }

            others.Remove(first);
        }

        return null;
    }

    /// <summary>Callers share a recent check, so that many watches cost no more than one.</summary>
    private Task<bool> CheckAsync(KvEndpoint endpoint)
    {
        lock (_checks)
        {
            if (!_checks.TryGetValue(endpoint, out var check)
                || (check.Result.IsCompleted && check.Age.Elapsed.Ticks > options.FailoverTimeout.Ticks / 2))
            {
                _checks[endpoint] = check = (IsHealthyAsync(endpoint), Stopwatch.StartNew());
            }

            return check.Result;
        }
    }

    private async Task<bool> IsHealthyAsync(KvEndpoint endpoint)
    {
        using var limit = new CancellationTokenSource(options.ConnectTimeout);
        try
        {
            // A proxy may lack the path, which is no reason to avoid it.
            var (status, _) = await http.GetAsync(new Uri(endpoint.Uri, HealthPath), limit.Token)
                .ConfigureAwait(false);
            return status < 500;
        }
        catch (Exception problem) when (problem is OperationCanceledException || TransportError.Is(problem))
        {
            return false;
        }
    }
}
