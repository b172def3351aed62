// Calls an installed cluster as root, with a certificate for one day that a machine issues from its cluster key.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Kv.Common.Recovery;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

internal sealed class ClusterAccess : IDisposable
{
    private const int Ok = 200;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly X509Certificate2 _certificate;
    private readonly KvClient _client;
    private readonly CertificateTrust _trust;
    private readonly CancellationToken _stop;

    public ClusterAccess(IssuedFiles login, CertificateTrust trust, CancellationToken stop)
    {
        (_trust, _stop) = (trust, stop);
        Authorities = login.Authorities;
        _certificate = CertificateFiles.FromPfx(login.Pfx);
        _client = Connect([]);
    }

    /// <summary>The authorities of the cluster key, in PEM.</summary>
    public byte[] Authorities { get; }

    public void Dispose()
    {
        _client.Dispose();
        _certificate.Dispose();
    }

    /// <summary>Returns whether a member is ready, and otherwise the reason.</summary>
    public async Task<(Answer IsReady, string? Problem)> ProbeAsync(string endpoint)
    {
        try
        {
            var (status, text) = await GetAsync(endpoint, Page.Readiness).ConfigureAwait(false);
            return status == Ok ? (Answer.Yes, null) : (Answer.No, Printable.Line(text.Trim()));
        }
        catch (KvException failure)
        {
            return (Answer.Unknown, failure.Message.TrimEnd('.'));
        }
    }

    /// <summary>Returns why a new connection fails or gets another certificate; null if it works.</summary>
    public async Task<string?> TryHandshakeAsync(MachineFacts machine, byte[] expected)
    {
        byte[] presented = [];
        using var client = Connect([], credential: null, certificate => presented = certificate.RawData);
        try
        {
            await client.GetAsync(KvEndpoint.Parse(machine.Endpoint), Page.Version, Call())
                .ConfigureAwait(false);
            return presented.SequenceEqual(expected) ? null : "it presents another certificate";
        }
        catch (KvException failure)
        {
            return failure.Message.TrimEnd('.');
        }
    }

    /// <summary>Adds what a running member says about itself. Most of that needs the JSON API.</summary>
    public async Task<MachineFacts> DescribeAsync(MachineFacts machine)
    {
        var (isReady, problem) = await ProbeAsync(machine.Endpoint).ConfigureAwait(false);
        machine = machine with { IsReady = isReady, Problem = problem };
        if (isReady == Answer.Unknown)
        {
            return machine;
        }

        var metrics = await MetricsAsync(machine).ConfigureAwait(false);
        machine = machine with { IsLeader = metrics.Contains("\netcd_server_is_leader 1") };
        try
        {
            var endpoint = KvEndpoint.Parse(machine.Endpoint);
            var header = (await _client.StatusAsync(endpoint, Call()).ConfigureAwait(false)).Header;
            var list = await _client.SendToAsync(endpoint, new MemberListRequest(), Call())
                .ConfigureAwait(false);
            return machine with
            {
                Data = new() { ClusterId = $"{header.ClusterId:x}", Revision = header.Revision },
                Members = Array.ConvertAll(list.Members, FactsOf),
            };
        }
        catch (KvException failure)
        {
            return isReady == Answer.No || failure.Code == KvStatusCode.Unimplemented
                ? machine
                : machine with { IsReady = Answer.Unknown, Problem = failure.Message.TrimEnd('.') };
        }
    }

    /// <summary>Returns an empty text if the member does not respond, as when it loads a new key.</summary>
    public async Task<string> MetricsAsync(MachineFacts machine)
    {
        try
        {
            return (await GetAsync(machine.Endpoint, Page.Metrics).ConfigureAwait(false)).Text;
        }
        catch (KvException)
        {
            return string.Empty;
        }
    }

    public Task<MemberListResponse> RemoveAsync(MachineFacts machine, ulong id) =>
        _client.SendToAsync(KvEndpoint.Parse(machine.Endpoint), new MemberRemoveRequest(id), Call());

    public async Task<BackupStatus> BackupAsync(MachineFacts machine)
    {
        try
        {
            return await ReadAsync<BackupStatus>(machine, Page.Backup).ConfigureAwait(false);
        }
        catch (KvException failure)
        {
            return new() { Problem = $"its status is unknown ({failure.Message.TrimEnd('.')})" };
        }
    }

    /// <summary>Adds the inventory of a running member, or the reason why it cannot be read.</summary>
    public async Task<MachineFacts> WithInventoryAsync(MachineFacts machine)
    {
        try
        {
            var inventory = await ReadAsync<Inventory>(machine, Page.Inventory).ConfigureAwait(false);
            return machine with { Data = machine.Data with { Inventory = inventory } };
        }
        catch (KvException failure)
        {
            return machine with { Data = machine.Data with { InventoryProblem = failure.Message } };
        }
    }

    /// <exception cref="KvAuthorizationException">The password is wrong.</exception>
    public async Task CheckLoginAsync(MachineFacts machine, PSCredential credential)
    {
        using var client = Connect([], credential);
        await client.StatusAsync(KvEndpoint.Parse(machine.Endpoint), Call()).ConfigureAwait(false);
    }

    /// <summary>Downloads a snapshot, verifies its checksum, and returns its size.</summary>
    /// <returns>The ids of the data keys that the snapshot needs.</returns>
    public async Task<string> SaveSnapshotAsync(MachineFacts machine, string path, TimeSpan timeout)
    {
        var call = new KvCall(timeout, _stop);
        using var download = await JsonSnapshotDownload.OpenAsync(_client, KvEndpoint.Parse(machine.Endpoint), call).ConfigureAwait(false);
        using var file = File.Create(path);
        while (await download.CopyNextAsync(file, call).ConfigureAwait(false) > 0)
        {
        }

        return download.DataKeys;
    }

    /// <summary>Returns another client, which the caller disposes.</summary>
    public KvClient Connect(IEnumerable<string> endpoints, PSCredential? credential = null) =>
        Connect(endpoints, credential, _ => { });

    private static MemberFacts FactsOf(ListedMember member) =>
        new(new JoinHost(new Uri(member.PeerUrls![0])), member.ClientUrls?.FirstOrDefault())
        {
            Id = member.Id,
            Name = member.Name,
            IsLearner = member.IsLearner,
        };

    private KvClient Connect(
        IEnumerable<string> urls, PSCredential? credential, Action<X509Certificate2> observe)
    {
        return new(new()
        {
            Endpoints = [.. urls.Select(url => KvEndpoint.Parse(url))],
            AlsoAccepts = (host, certificate, chain, errors) =>
            {
                observe(certificate);
                return _trust.Accepts(host, certificate, chain, errors);
            },
            ConnectTimeout = RequestTimeout,
            OperationTimeout = RequestTimeout,
            Authorities = new X509Certificate2Collection(CertificateFiles.Authorities(Authorities)),
            ClientIdentity = credential is null && _certificate is not null ? new(_certificate) : null,
            Credential = credential,
        });
    }

    private Task<T> ReadAsync<T>(MachineFacts machine, Page page)
        where T : class => _client.ReadAsync<T>(KvEndpoint.Parse(machine.Endpoint), page, Call());

    private KvCall Call() => new(RequestTimeout, _stop);

    private Task<(int Status, string Text)> GetAsync(string endpoint, Page page) =>
        _client.GetAsync(KvEndpoint.Parse(endpoint), page, Call());
}
