// Calls an installed cluster as root, with a certificate for one day that a machine issues from its cluster key.

using System;
using System.IO;
using System.Management.Automation;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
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
    private readonly CancellationToken _stop;

    /// <param name="login">The result of the step Issue.</param>
    /// <param name="stop">Cancels all requests.</param>
    public ClusterAccess(StepResult login, CancellationToken stop)
    {
        _stop = stop;
        Authorities = login.Get<byte[]>("ca.crt");
        _certificate = CertificateFiles.FromPfx(login.Get<byte[]>("user.pfx"));
        _client = Connect(null);
    }

    /// <summary>The content of ca.crt.</summary>
    public byte[] Authorities { get; }

    public static JoinHost HostOf(Member member) => new(new Uri(member.PeerUrls![0]));

    public void Dispose()
    {
        _client.Dispose();
        _certificate.Dispose();
    }

    /// <summary>Returns null if the member is a voter that has caught up and serves clients, and otherwise the reason.</summary>
    public async Task<string?> ProblemAsync(string endpoint)
    {
        using var limit = new KvDeadline(RequestTimeout, _stop).Slice(1);
        try
        {
            var (status, text) = await _client.Http.GetAsync(KvEndpoint.Parse(endpoint), "/readyz", limit.Token, _stop).ConfigureAwait(false);
            return status == Ok ? null : Printable.Line(text.Trim());
        }
        catch (KvException failure)
        {
            return failure.Message.TrimEnd('.');
        }
    }

    public async Task<string> MetricsAsync(Machine machine)
    {
        using var limit = new KvDeadline(RequestTimeout, _stop).Slice(1);
        return (await _client.Http.GetAsync(KvEndpoint.Parse(machine.Endpoint), "/metrics", limit.Token, _stop).ConfigureAwait(false)).Text;
    }

    public async Task<bool> IsLeaderAsync(Machine machine) => (await MetricsAsync(machine).ConfigureAwait(false)).Contains("\netcd_server_is_leader 1");

    /// <summary>Returns null if the member has enable-grpc-gateway turned off.</summary>
    public async Task<MemberListResponse?> MembersAsync(Machine machine)
    {
        try
        {
            return await _client.SendToAsync<MemberListResponse>(KvEndpoint.Parse(machine.Endpoint), "/v3/cluster/member/list", new MemberListRequest(), Call()).ConfigureAwait(false);
        }
        catch (KvProtocolException failure) when (failure.Code == KvStatusCode.Unimplemented)
        {
            return null;
        }
    }

    public Task<MemberListResponse> RemoveAsync(Machine machine, Member member) =>
        _client.SendToAsync<MemberListResponse>(KvEndpoint.Parse(machine.Endpoint), "/v3/cluster/member/remove", new MemberChangeRequest { Id = member.Id }, Call());

    public async Task<BackupStatus> BackupAsync(Machine machine)
    {
        using var limit = new KvDeadline(RequestTimeout, _stop).Slice(1);
        return await _client.Http.GetWithLoginAsync<BackupStatus>(KvEndpoint.Parse(machine.Endpoint), "/kv/backup", static _ => { }, limit.Token, _stop).ConfigureAwait(false);
    }

    /// <exception cref="KvAuthorizationException">The password is wrong.</exception>
    public async Task CheckLoginAsync(Machine machine, PSCredential credential)
    {
        using var client = Connect(credential);
        await client.StatusAsync(KvEndpoint.Parse(machine.Endpoint), Call()).ConfigureAwait(false);
    }

    /// <summary>Downloads a snapshot, verifies its checksum, and returns its size.</summary>
    public async Task<long> SaveSnapshotAsync(Machine machine, string path, TimeSpan timeout)
    {
        var call = new KvCall(timeout, _stop);
        using var download = await SnapshotDownload.OpenAsync(_client, KvEndpoint.Parse(machine.Endpoint), call).ConfigureAwait(false);
        using var file = File.Create(path);
        while (await download.CopyNextAsync(file, call).ConfigureAwait(false) > 0)
        {
        }

        return file.Length;
    }

    private KvCall Call() => new(RequestTimeout, _stop);

    private KvClient Connect(PSCredential? credential) => new(new KvClientOptions
    {
        ConnectTimeout = RequestTimeout,
        OperationTimeout = RequestTimeout,
        Authorities = new X509Certificate2Collection(CertificateFiles.Authorities(Authorities)),
        ClientIdentity = credential is null && _certificate is not null ? new(_certificate) : null,
        Credential = credential,
    });
}
