using Kv.Node.Diagnostics;
using Kv.Node.Options;

namespace Kv.Node.Api.Identity;

/// <summary>Keeps an issuer's keys current. Only a token with an unknown key waits for the issuer.
/// Thread-safe.</summary>
internal sealed class IssuerKeys(KeySource source, TimeProvider clock, ILogger logger)
{
    /// <summary>Below the usual time limits of clients, so that they learn the reason.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private Task _reading = Task.CompletedTask;
    private volatile KeySet? _keys;
    private volatile string? _problem;
    private long _readAt;
    private long? _scheduledAt;
    private long? _demandedAt;

    /// <summary>Null if there are no usable keys.</summary>
    public KeySet? Current =>
        _keys is { } keys && clock.GetElapsedTime(Volatile.Read(ref _readAt)) < Lifetime ? keys : null;

    /// <summary>True if the last attempt succeeded.</summary>
    public bool IsWorking => _problem is null && Current is not null;

    /// <summary>Reads the keys if that is due.</summary>
    public Task RefreshAsync() =>
        ReadIfDue(ref _scheduledAt, IsWorking ? RefreshInterval : RetryInterval) ?? Task.CompletedTask;

    /// <summary>Reads the keys for a token that none of them has signed, unless that was just done.</summary>
    /// <returns>True if <see cref="Current"/> has the issuer's latest keys.</returns>
    public async Task<bool> DemandAsync(CancellationToken token)
    {
        if (ReadIfDue(ref _demandedAt, RetryInterval) is not { } reading)
        {
            return false;
        }

        await reading.WaitAsync(WaitMax, clock, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompleted && IsWorking;
    }

    /// <summary>Returns the running attempt, or null. A file is always due.</summary>
    private Task? ReadIfDue(ref long? last, TimeSpan interval)
    {
        lock (_gate)
        {
            if (!_reading.IsCompleted)
            {
                return _reading;
            }

            if (!source.IsFile && last is { } time && clock.GetElapsedTime(time) < interval)
            {
                return null;
            }

            last = clock.GetTimestamp();
            _reading = Task.Run(ReadAsync);
            return _reading;
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            var keys = await source.ReadAsync(_keys, clock);
            var hasChanged = keys != _keys || _problem is not null;
            Volatile.Write(ref _readAt, clock.GetTimestamp());
            (_keys, _problem) = (keys, null);
            if (hasChanged)
            {
                logger.IssuerKeysLoaded(source.Url);
            }
        }
        catch (Exception problem) when (problem is IOException or OptionsException)
        {
            if (problem.Message != _problem)
            {
                logger.IssuerKeysFailed(source.Url, problem.Message);
            }

            // Emptying or deleting the file withdraws its keys.
            (_keys, _problem) = (source.IsFile ? null : _keys, problem.Message);
        }
    }
}
