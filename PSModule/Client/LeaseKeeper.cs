// Grants a lease, renews it in the background and revokes it at the end. The lease is lost when the server reports its end, or
// when no renewal succeeded during its time to live.

using System;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class LeaseKeeper : IDisposable
{
    private const int NotesMax = 100;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RevokePause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StoppedWait = TimeSpan.FromMilliseconds(300);

    private readonly KvClient _client;
    private readonly TimeSpan _life;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _notes = new();
    private volatile Stopwatch _sinceRenewal;
    private volatile bool _hasEnded;
    private volatile bool _wasRevoked;
    private bool _hasFailed;

    /// <summary>The time of the last renewal on the wall clock, which also advances while the machine
    /// sleeps.</summary>
    private DateTime _renewedAt = DateTime.UtcNow;

    private LeaseKeeper(KvClient client, LeaseResponse lease, Stopwatch sinceGrant)
    {
        _client = client;
        Lease = lease;
        _life = TimeSpan.FromSeconds(lease.Ttl);
        _sinceRenewal = sinceGrant;
        _ = Task.Run(RunAsync);
    }

    /// <summary>The lease as granted.</summary>
    public LeaseResponse Lease { get; }

    /// <summary>True if the lease has ended or may have ended. The time counts from sending the last successful renewal, since
    /// its response may have been slow.</summary>
    public bool IsLost => _hasEnded || _sinceRenewal.Elapsed >= ClientRules.SafeLife(_life);

    /// <summary>True if the server reported the end of the lease before the lease could expire.</summary>
    public bool WasRevoked => _wasRevoked;

    public static async Task<LeaseKeeper> GrantAsync(KvClient client, TimeSpan life, KvCall call, long id = 0)
    {
        var sinceGrant = Stopwatch.StartNew();
        var lease = await client.LeaseGrantAsync(life, id, call, isRepeatable: id == 0).ConfigureAwait(false);
        return new(client, lease, sinceGrant);
    }

    /// <summary>Returns whether the lease is still valid, including a revocation since the last renewal.</summary>
    public async Task<bool> IsKeptAsync(KvCall call)
    {
        try
        {
            return await ExistsAsync(call).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is KvException or ObjectDisposedException)
        {
            return !IsLost;
        }
    }

    /// <summary>Asks the cluster whether the lease still exists, by renewing the lease.</summary>
    /// <exception cref="KvException">The request has failed.</exception>
    public async Task<bool> ExistsAsync(KvCall call)
    {
        try
        {
            await _client.LeaseKeepAliveAsync(Lease.Id, call).ConfigureAwait(false);
            return true;
        }
        catch (KvNotFoundException)
        {
            NoteEnd();
            return false;
        }
    }

    /// <summary>Stops the renewals; the lease then expires.</summary>
    public void Dispose() => _stop.Cancel();

    /// <summary>Revokes the lease, even while the command is being stopped. In an outage, that continues in the background.
    /// Reports the results of renewals on the caller's thread.</summary>
    /// <param name="note">Receives the results.</param>
    /// <param name="stop">The command's token.</param>
    /// <param name="isLate">Whether the caller's time is up, so that it waits only for a tenth of a request's limit.</param>
    public void End(Action<string> note, CancellationToken stop, bool isLate = false)
    {
        Dispose();
        while (!stop.IsCancellationRequested && _notes.TryDequeue(out var text))
        {
            note(text);
        }

        var limit = isLate ? TimeSpan.FromTicks(Math.Min(_client.Options.OperationTimeout.Ticks / 10, EndLimit.Ticks)) : EndLimit;
        RevokeAsync().Wait(stop.IsCancellationRequested ? StoppedWait : limit);
    }

    /// <summary>Revokes a lease whose holder is gone. It counts as lost.</summary>
    public Task AbandonAsync()
    {
        _hasEnded = true;
        Dispose();
        return RevokeAsync();
    }

    /// <summary>Continues past the time to live, because a new leader starts that time again.</summary>
    private async Task RevokeAsync()
    {
        while (!_client.IsClosed)
        {
            try
            {
                await _client.LeaseRevokeAsync(Lease.Id, new KvCall(EndLimit, CancellationToken.None)).ConfigureAwait(false);
                return;
            }
            catch (KvException failure) when (failure is KvConnectionException or KvTimeoutException)
            {
                await Task.Delay(RevokePause).ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is KvException or ObjectDisposedException)
            {
                // The lease has ended, or expires because it is no longer renewed.
                return;
            }
        }
    }

    /// <summary>At most a day, because a timer cannot wait for months.</summary>
    private TimeSpan Interval =>
        TimeSpan.FromTicks(Math.Min(ClientRules.RenewalInterval(_life).Ticks, TimeSpan.TicksPerDay));

    private async Task RunAsync()
    {
        try
        {
            for (var pause = Interval; !IsLost;)
            {
                await Task.Delay(pause, _stop.Token).ConfigureAwait(false);
                var sinceSent = Stopwatch.StartNew();
                var isRenewed = await RenewAsync().ConfigureAwait(false);
                _sinceRenewal = isRenewed ? sinceSent : _sinceRenewal;
                pause = isRenewed
                    ? TimeSpan.FromTicks(Math.Max(0, (Interval - sinceSent.Elapsed).Ticks))
                    : RetryPause;
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // The lease is no longer needed, or the connection is closed.
        }

        // The lease is no longer renewed.
        _hasEnded = true;
    }

    private async Task<bool> RenewAsync()
    {
        try
        {
            var call = new KvCall(Interval, _stop.Token);
            await _client.LeaseKeepAliveAsync(Lease.Id, call).ConfigureAwait(false);
            _renewedAt = DateTime.UtcNow;
            while (call.TryTakeNote(out var note))
            {
                if (note.Kind == KvNoteKind.Warning)
                {
                    Note($"The lease {Lease.Id:x16} was renewed with a warning: {note.Text}");
                }
            }

            if (_hasFailed)
            {
                _hasFailed = false;
                Note($"The lease {Lease.Id:x16} is renewed again, at {_client.Endpoints.Preferred.Text}.");
            }

            return true;
        }
        catch (KvNotFoundException)
        {
            NoteEnd();
            Note($"The lease {Lease.Id:x16} has ended.");
            return false;
        }
        catch (KvException failure)
        {
            _hasFailed = true;
            Note($"The lease {Lease.Id:x16} could not be renewed: {failure.Message}");
            return false;
        }
    }

    private void NoteEnd()
    {
        if (!IsLost && DateTime.UtcNow - _renewedAt < ClientRules.SafeLife(_life))
        {
            _wasRevoked = true;
        }

        _hasEnded = true;
    }

    private void Note(FormattableString text)
    {
        if (_notes.Count < NotesMax)
        {
            _notes.Enqueue(FormattableString.Invariant(text));
        }
    }
}
