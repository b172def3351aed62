using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Certificates;

/// <summary>A client certificate with its intermediate authorities. One that comes from files follows their
/// renewals.</summary>
internal sealed class ClientIdentity
{
    /// <summary>The files may be on a share, so a burst of requests reads them only once.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly Stopwatch _sinceCheck = new();
    private readonly string? _path;
    private readonly string? _keyPath;
    private byte[] _content = [];

    public ClientIdentity(X509Certificate2 certificate) => (Certificate, Issuers) = (certificate, []);

    /// <exception cref="KvConnectionException">A file is unreadable or invalid.</exception>
    public ClientIdentity(string path, string? keyPath)
    {
        (_path, _keyPath) = (path, keyPath);
        Certificate = CertificateFiles.WithKey(path, keyPath);
        Issuers = CertificateFiles.Issuers(path, Certificate);
    }

    public X509Certificate2 Certificate { get; private set; }

    public X509Certificate2Collection Issuers { get; private set; }

    /// <summary>Loads the files if the certificate has changed, and returns the certificate.</summary>
    public X509Certificate2 Reload()
    {
        lock (_sinceCheck)
        {
            LoadIfChanged();
            return Certificate;
        }
    }

    private void LoadIfChanged()
    {
        if (_path is null || (_sinceCheck.IsRunning && _sinceCheck.Elapsed < CheckInterval))
        {
            return;
        }

        _sinceCheck.Restart();
        try
        {
            // The time of a symbolic link does not change with its target, so this compares the content.
            var content = BoundedInput.ReadBytes(_path);
            if (content.SequenceEqual(_content))
            {
                return;
            }

            var renewed = new ClientIdentity(_path, _keyPath);
            (Certificate, Issuers, _content) = (renewed.Certificate, renewed.Issuers, content);
        }
        catch (Exception problem) when (problem is KvException or IOException or UnauthorizedAccessException)
        {
            // The files need not outlive the connection, and a renewal may have replaced only one so far.
        }
    }
}
