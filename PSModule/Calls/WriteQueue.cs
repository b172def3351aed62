// Sends the writes of a pipeline in the background, in transactions of many keys. Each transaction contains the keys received
// since the previous one was sent: a slow pipeline writes each key immediately, a fast one writes many at once. If the server
// refuses a transaction, nothing of it was written; it is split in halves and sent again in order, until only the refused keys
// fail.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Calls;

/// <param name="client">The connection to write to.</param>
/// <param name="call">The context of the requests; each request has the full time limit.</param>
/// <param name="rowsMax">The maximum number of keys in a transaction.</param>
/// <param name="timeLimit">How long to wait for a full transaction; by default, only while a request is in progress.</param>
/// <param name="endsCommand">Whether the command will end at a failure, so that no later key may be written.
/// After any other failure the queue continues, because later requests wait only for a running queue.</param>
internal sealed class WriteQueue(
    KvClient client, KvCall call, int rowsMax, TimeSpan timeLimit, Func<KvException, bool> endsCommand)
{
    /// <summary>The maximum number of operations in a transaction with etcd's default settings.</summary>
    public const int RowsDefault = 128;

    /// <summary>How long to wait for a full transaction.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly Stack<KeyWrite[]> _parts = new();
    private readonly Queue<(KeyWrite[] Puts, KvException Failure)> _failures = new();
    private WriteBatch _next = new(rowsMax);
    private TaskCompletionSource<bool> _due = NewSignal();
    private bool _isSending;
    private bool _isHalted;

    public KvCall Call => call;

    /// <summary>Adds a write, and waits while a full transaction is queued. Returns false if the queue is stopped by a failure
    /// that has not been taken.</summary>
    public bool TryAdd(KeyWrite put)
    {
        lock (_gate)
        {
            while (!_next.TryAdd(put))
            {
                if (_isHalted || call.Stop.IsCancellationRequested)
                {
                    return false;
                }

                _due.TrySetResult(true);
                Monitor.Wait(_gate);
            }

            Start();
            return true;
        }
    }

    /// <summary>Waits until all added writes have completed or failed.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            while (_isSending)
            {
                _due.TrySetResult(true);
                Monitor.Wait(_gate);
            }
        }
    }

    /// <summary>Takes the next failure with its writes. After the last failure, the remaining writes continue.</summary>
    public bool TryTakeFailure(out KeyWrite[] puts, out KvException? failure)
    {
        lock (_gate)
        {
            if (_failures.Count > 0)
            {
                (puts, failure) = _failures.Dequeue();
                return true;
            }

            (puts, failure) = ([], null);
            _isHalted = false;
            Start();
            return false;
        }
    }

    /// <summary>Returns the first failure that should have ended the command, or null.</summary>
    public KvException? FindFailure()
    {
        lock (_gate)
        {
            return _failures.Select(static one => one.Failure).FirstOrDefault(endsCommand);
        }
    }

    private void Start()
    {
        if (!_isSending && !_isHalted && (_parts.Count > 0 || _next.Puts.Count > 0))
        {
            _isSending = true;
            _ = Task.Run(SendAllAsync);
        }
    }

    private async Task SendAllAsync()
    {
        while (await TakeAsync().ConfigureAwait(false) is { } part)
        {
            try
            {
                await (part[0].IsRemoval ? RemoveAsync(part) : PutAsync(part)).ConfigureAwait(false);
            }
            catch (Exception) when (call.Stop.IsCancellationRequested)
            {
                // The user has stopped the command, so any failure of the request is expected.
            }
            catch (KvException failure)
            {
                Handle(part, failure);
            }
        }
    }

    private async Task PutAsync(KeyWrite[] part)
    {
        var puts = await KeyWrite.PrepareAsync(client.Core, part, call).ConfigureAwait(false);
        var operations = puts.Select(static put => new RequestOp { Put = put });
        Task sending = puts.Count == 1
            ? client.PutAsync(puts[0], call)
            : client.TxnAsync(new() { Success = [.. operations] }, call);
        await sending.ConfigureAwait(false);
    }

    /// <summary>Removes several keys only if all of them exist. A missing key is then reported before any
    /// later key is removed, which matters with -ErrorAction Stop.</summary>
    private async Task RemoveAsync(KeyWrite[] part)
    {
        if (part.Length == 1)
        {
            var key = part[0].Key;
            var response = await client.DeleteRangeAsync(new() { Key = key }, call).ConfigureAwait(false);
            if (response.Deleted == 0)
            {
                throw KeyAdvice.NotFound(key);
            }

            return;
        }

        var removal = new TxnRequest
        {
            Compare = [.. part.Select(static one => Exists(one.Key))],
            Success = [.. part.Select(static one => new RequestOp { DeleteRange = new() { Key = one.Key } })],
        };
        if (!(await client.TxnAsync(removal, call).ConfigureAwait(false)).Succeeded)
        {
            lock (_gate)
            {
                Split(part);
            }
        }

        static Compare Exists(byte[] key) => new()
        {
            Target = CompareTarget.Create,
            Result = CompareResult.Greater,
            Key = key,
            CreateRevision = 0,
        };
    }

    /// <summary>Takes the next writes to send; null if there are none.</summary>
    private async Task<KeyWrite[]?> TakeAsync()
    {
        if (timeLimit > TimeSpan.Zero && Due() is { } due)
        {
            using var timer = new CancellationTokenSource();
            await Task.WhenAny(due, Task.Delay(timeLimit, timer.Token)).ConfigureAwait(false);
            timer.Cancel();
        }

        lock (_gate)
        {
            if (_parts.Count == 0 && _next.Puts.Count > 0)
            {
                _parts.Push([.. _next.Puts]);
                _next = new WriteBatch(rowsMax);
                _due = NewSignal();
            }

            _isSending = _parts.Count > 0 && !_isHalted && !call.Stop.IsCancellationRequested;
            Monitor.PulseAll(_gate);
            return _isSending ? _parts.Pop() : null;
        }
    }

    /// <summary>Completes when the queue has stopped waiting for more keys; null if there are no keys, or some to send
    /// again.</summary>
    private Task<bool>? Due()
    {
        lock (_gate)
        {
            return _parts.Count == 0 && _next.Puts.Count > 0 ? _due.Task : null;
        }
    }

    private static TaskCompletionSource<bool> NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Handles writes that failed together: splits them, retries them, or reports the failure.</summary>
    private void Handle(KeyWrite[] part, KvException failure)
    {
        lock (_gate)
        {
            if (part.Length > 1 && IsRefusal(failure))
            {
                rowsMax = IsTooMany(failure) ? Math.Min(rowsMax, part.Length / 2) : rowsMax;
                Split(part);
            }
            else
            {
                _failures.Enqueue((part, failure));
                _isHalted = endsCommand(failure) || failure.EndsCommand;
            }
        }
    }

    private void Split(KeyWrite[] part)
    {
        _parts.Push([.. part.Skip(part.Length / 2)]);
        _parts.Push([.. part.Take(part.Length / 2)]);
    }

    /// <summary>True if the server only accepts smaller transactions.</summary>
    private static bool IsTooMany(KvException failure) => failure.Message.Contains("too many operations");

    /// <summary>True if the server refused the whole request, so that nothing was written, and smaller requests may
    /// succeed. One secret is enough for that if it is too large, or if the cluster has no secrets.</summary>
    private static bool IsRefusal(KvException failure) =>
        failure.Failure?.Kind is FailureKind.Invalid or FailureKind.Unsupported
        || (!failure.EndsCommand && failure.Failure?.Kind == FailureKind.Refused);
}

/// <summary>Collects writes for one transaction up to its limits.</summary>
internal sealed class WriteBatch(int rowsMax)
{
    // etcd's default limit for requests is 1.5 MiB, and base64 adds a third.
    private const int BytesMax = 1024 * 1024;

    private readonly HashSet<string> _keys = [];
    private int _bytes;

    public List<KeyWrite> Puts { get; } = [];

    /// <summary>Returns false if the collected writes must be sent first: they have reached the limit or already contain this
    /// key, which a transaction can write only once.</summary>
    public bool TryAdd(KeyWrite put)
    {
        var size = put.Key.Length + put.Value.Length;
        if (Puts.Count == rowsMax || (Puts.Count > 0 && _bytes + size > BytesMax) || !_keys.Add(KvText.Decode(put.Key)))
        {
            return false;
        }

        Puts.Add(put);
        _bytes += size;
        return true;
    }
}
