using Kv.Node.Diagnostics;
using Prometheus;

namespace Kv.Node.Net;

/// <summary>Reports when certificates expire, and applies changes to the cluster key without waiting for a handshake.</summary>
internal sealed class TlsMonitor : IDisposable
{
    private const int LoggedUsersMax = 10;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan LogInterval = TimeSpan.FromHours(1);

    private readonly NodeTls _tls;
    private readonly NodeMetrics _metrics;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly PeriodicTimer? _timer;
    private readonly IDisposable? _reports;
    private readonly Lock _reporting = new();
    private long? _loggedAt;

    public TlsMonitor(NodeTls tls, NodeMetrics metrics, TimeProvider clock, ILogger logger)
    {
        (_tls, _metrics, _clock, _logger) = (tls, metrics, clock, logger);
        if (tls.Ports.Length == 0)
        {
            return;
        }

        var barrier = new FaultBarrier("certificates", metrics, clock, logger);
        metrics.BeforeScrape(() => barrier.Run(Report));
        _reports = clock.CreateTimer(_ => barrier.Run(Report), null, ReportInterval, ReportInterval);
        if (Array.FindAll(tls.Ports, port => port.Current.Key is not null) is { Length: > 0 } keyed)
        {
            _timer = new PeriodicTimer(PollInterval, clock);
            _ = PollAsync(_timer, keyed, barrier);
        }
    }

    public void Dispose()
    {
        _timer?.Dispose();
        _reports?.Dispose();
    }

    /// <summary>Sets the series of a gauge and removes all others.</summary>
    private static void Replace(Gauge gauge, (string[] Labels, double Value)[] series)
    {
        foreach (var (labels, value) in series)
        {
            gauge.WithLabels(labels).Set(value);
        }

        foreach (var gone in gauge.GetAllLabelValues().Where(labels => !series.Any(one => one.Labels.SequenceEqual(labels))).ToArray())
        {
            gauge.RemoveLabelled(gone);
        }
    }

    /// <summary>Checks the connections at every tick, because a handshake that began before a change can end after it.</summary>
    private async Task PollAsync(PeriodicTimer timer, TlsSource[] ports, FaultBarrier barrier)
    {
        while (await timer.WaitForNextTickAsync())
        {
            Array.ForEach(ports, port => barrier.Run(() => CloseUntrusted(port)));
        }
    }

    private void CloseUntrusted(TlsSource port)
    {
        if (port.Connections.CloseUnlessFrom(port.Current.Authorities!) is > 0 and var count)
        {
            _logger.TlsConnectionsClosed(count, port.Name);
        }
    }

    private void Report()
    {
        lock (_reporting)
        {
            // Members are left out, because each reports its own certificates.
            var users = _tls.Clients?.Connections.InUse() ?? [];
            LogExpiring(users);
            var terms = _tls.Ports.SelectMany(port => CertificateTerm.Of(port.Current).Select(term => (Port: port.Name, Term: term)))
                // All users share one series: their number has no limit, and metrics need no login.
                .Concat(users.Select(user => (Port: _tls.Clients!.Name, Term: user with { Name = "" })))
                .OrderBy(one => one.Term.AlertTime).DistinctBy(one => (one.Port, one.Term.Kind, one.Term.Name))
                .Select(one => (Labels: new[] { one.Port, one.Term.Kind, one.Term.Name }, one.Term)).ToArray();
            Replace(_metrics.CertificateExpiry, [.. terms.Select(one => (one.Labels, one.Term.End.ToUnixTimeSeconds()))]);
            Replace(_metrics.CertificateLifetime, [.. terms.Select(one => (one.Labels, one.Term.Lifetime.TotalSeconds))]);
            var pairs = _tls.Ports.Select(port => port.Current.Key).LastOrDefault(key => key is not null)?.Pairs ?? [];
            Replace(_metrics.ClusterKeySigning, [.. pairs.Select((pair, place) => (new[] { pair.Name }, place == 0 ? 1 : 0))]);
        }
    }

    private void LogExpiring(CertificateTerm[] users)
    {
        if (_loggedAt is { } last && _clock.GetElapsedTime(last) < LogInterval)
        {
            return;
        }

        foreach (var user in users.Where(user => user.AlertTime <= _clock.GetUtcNow()).OrderBy(user => user.End).Take(LoggedUsersMax))
        {
            _loggedAt = _clock.GetTimestamp();
            _logger.UserCertificateExpiring(user.Name, user.ShownEnd);
        }

        foreach (var port in _tls.Ports)
        {
            // A bundle of authorities may contain many that nobody uses.
            var expiring = CertificateTerm.Of(port.Current)
                .Where(term => term.AlertTime <= _clock.GetUtcNow());
            foreach (var term in expiring.DistinctBy(term => term.Kind))
            {
                _loggedAt = _clock.GetTimestamp();
                _logger.OwnCertificateExpiring(term.Kind, term.Name, port.Name, term.ShownEnd);
            }
        }
    }
}
