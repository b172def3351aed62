using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>The connections of one port whose remote side has presented a certificate. Thread-safe.</summary>
internal sealed class TlsConnections(TimeProvider clock)
{
    private const int RecentMax = 1024;

    /// <summary>A certificate is still in use this long after a handshake, so that a daily job's is always included. A tenth of its
    /// lifetime is the maximum, so that one that was issued for a single job causes no alert afterwards.</summary>
    private static readonly TimeSpan RecentTime = TimeSpan.FromHours(25);

    private readonly Lock _gate = new();
    private readonly HashSet<Connection> _open = [];

    /// <summary>The latest certificate of each name, so that a renewed one replaces its predecessor.</summary>
    private readonly Dictionary<string, (CertificateTerm Term, long SeenAt)> _recent = [];

    /// <summary>Registers a connection until the result is disposed.</summary>
    /// <param name="close">Closes the connection. Called on any thread.</param>
    public IDisposable Add(X509Certificate2 certificate, Action close)
    {
        var connection = new Connection(this, CertificateTerm.Of("user", certificate), certificate.Issuer, close);
        lock (_gate)
        {
            _open.Add(connection);
            _recent[connection.Term.Name] = (connection.Term, clock.GetTimestamp());
            if (_recent.Count > RecentMax)
            {
                _recent.Remove(_recent.MaxBy(seen => IsRecent(seen.Value) ? seen.Value.Term.AlertTime : DateTimeOffset.MaxValue).Key);
            }
        }

        return connection;
    }

    /// <summary>Returns the certificates of open and recent connections.</summary>
    public CertificateTerm[] InUse()
    {
        lock (_gate)
        {
            return [.. _open.Select(open => open.Term).Union(_recent.Values.Where(IsRecent).Select(seen => seen.Term))];
        }
    }

    /// <summary>Closes the connections whose certificate has another issuer, and returns their number.</summary>
    public int CloseUnlessFrom(X509Certificate2Collection authorities)
    {
        var names = authorities.Select(authority => authority.Subject).ToArray();
        Connection[] untrusted;
        lock (_gate)
        {
            untrusted = [.. _open.Where(open => !names.Contains(open.Issuer))];
            _open.ExceptWith(untrusted);
        }

        Array.ForEach(untrusted, connection => connection.Close());
        return untrusted.Length;
    }

    private bool IsRecent((CertificateTerm Term, long SeenAt) seen) =>
        clock.GetElapsedTime(seen.SeenAt) is var age && age < RecentTime && age < seen.Term.Lifetime / 10;

    private sealed class Connection(TlsConnections owner, CertificateTerm term, string issuer, Action close) : IDisposable
    {
        public CertificateTerm Term => term;

        public string Issuer => issuer;

        public void Close() => close();

        public void Dispose()
        {
            lock (owner._gate)
            {
                owner._open.Remove(this);
            }
        }
    }
}
