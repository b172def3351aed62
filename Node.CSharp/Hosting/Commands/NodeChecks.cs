using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Kv.Common.Recovery;
using Kv.Node.Diagnostics;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Hosting.Commands;

/// <summary>The individual checks of <c>kvnode check</c>.</summary>
internal static class NodeChecks
{
    public static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Leases and tokens depend on synchronized clocks. etcd warns above the same difference.</summary>
    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(1);

    /// <summary>Runs all checks, the fastest first.</summary>
    /// <param name="report">Receives the facts that they find.</param>
    public static async IAsyncEnumerable<CheckResult> RunAsync(
        NodeOptions options, CheckReport report, [EnumeratorCancellation] CancellationToken token)
    {
        yield return new CheckResult(CheckGrade.Ok, "configuration", $"member \"{options.Name}\" with data in {options.DataDir}");
        report.ClientPortUsesClusterKey = options.ClientTls.UsesClusterKey;
        var tls = OpenTls(options, out var certificates);
        yield return certificates;
        if (options.ClientTls is { AutoTls: true, HasCertificate: false }
            || options.PeerTls is { AutoTls: true, HasCertificate: false })
        {
            yield return CheckResult.NotChecked("certificates of auto-tls", "only a start creates them");
        }

        foreach (var risk in tls?.FindRisks(options) ?? [])
        {
            yield return new CheckResult(CheckGrade.Warning, "certificates", risk);
        }

        if (LogProblem(options) is { } log)
        {
            yield return log;
        }

        foreach (var listen in options.ListenClientUrls
            .Concat(options.ListenClientHttpUrls).Concat(options.ListenPeerUrls).Concat(options.ListenMetricsUrls))
        {
            yield return Listen(listen, options);
        }

        report.Backup = "off";
        if (options.Backup.To.Length > 0)
        {
            var hasBackup = File.Exists(DataDirectory.Backup(options));
            yield return await BackupAsync(options.Backup, hasBackup, report, token);
        }

        foreach (var result in options.IdentityFile.Length > 0 ? await IdentityCheck.RunAsync(options) : [])
        {
            yield return result;
        }

        report.FreeBytes = DiskSpace.Of(options.DataDir) is { Size: > 0 } disk ? disk.Free : null;
        if (report.FreeBytes is null)
        {
            yield return CheckResult.NotChecked("free space", $"the size of {options.DataDir} is unknown");
        }

        yield return await new DataCheck(options, report).RunAsync(tls, token);
        var isNew = report.HasData != true;
        if (isNew && options.Discovery.IsConfigured)
        {
            yield return CheckResult.NotChecked("discovery", "only a start looks for the other members");
        }

        if (tls is null)
        {
            yield return CheckResult.NotChecked("members and quota", "correct the certificates first");
            yield break;
        }

        using var client = PeerHttp.CreateClient(new PeerOptions { MemberId = 0, ClusterId = 0, Tls = tls.Peers });
        var hasEtcd = false;
        foreach (var member in options.InitialCluster.Where(member => member.Name != options.Name))
        {
            foreach (var url in member.PeerUrls)
            {
                var isFounder = isNew && !options.JoinsExistingCluster;
                var (result, isEtcd) = await PeerAsync(options, member.Name, url, client, isFounder, token);
                hasEtcd |= isEtcd;
                yield return result;
            }
        }

        foreach (var url in options.Join.Except(options.InitialAdvertisePeerUrls))
        {
            yield return (await PeerAsync(options, HostList.Show(url), url, client, isNew, token)).Result;
        }

        await foreach (var comparison in EtcdChecks.CompareAsync(options, client, hasEtcd))
        {
            yield return comparison;
        }

        if (await QuotaCheck.RunAsync(options, hasData: !isNew, client, tls) is { } quota)
        {
            yield return quota;
        }
    }

    /// <summary>Checks the certificates. Does not generate any (auto-tls), because that would write to the data
    /// directory.</summary>
    private static NodeTls? OpenTls(NodeOptions options, out CheckResult result)
    {
        const string What = "certificates";
        try
        {
            var given = options with
            {
                ClientTls = options.ClientTls with { AutoTls = false },
                PeerTls = options.PeerTls with { AutoTls = false },
            };
            var tls = NodeTls.Open(given, NullLogger.Instance);
            var (port, first) = tls.Ports.SelectMany(source => CertificateTerm.Of(source.Current).Select(term => (source.Name, Term: term)))
                .OrderBy(one => one.Term.End).FirstOrDefault();
            var which = $"the {first?.Kind} certificate \"{first?.Name}\" of the {port} port";
            var now = DateTimeOffset.UtcNow;
            result = first is null ? new(CheckGrade.Ok, What, "none required")
                : first.End < now ? new(CheckGrade.Warning, What, $"one expired on {first.ShownEnd}: {which}")
                : first.End < now.AddDays(30) ? new(CheckGrade.Warning, What, $"one expires soon, on {first.ShownEnd}: {which}")
                : tls.Ports.All(source => source.Current is { Key: not null, HasOwnServer: false })
                    ? new(CheckGrade.Ok, What, "signed and renewed with the cluster key")
                : new(CheckGrade.Ok, What, $"valid until {first.ShownEnd}");
            return tls;
        }
        catch (OptionsException problem)
        {
            result = new(CheckGrade.Failed, What, problem.Message);
            return null;
        }
    }

    /// <summary>Checks that the destination of the backup can be read. The node also starts without it.</summary>
    /// <param name="hasBackup">Whether the member's cluster already has a backup.</param>
    private static async Task<CheckResult> BackupAsync(
        BackupOptions options, bool hasBackup, CheckReport report, CancellationToken token)
    {
        const string What = "backup";
        report.Backup = "unreadable";
        try
        {
            using var store = BackupStores.Open(options.To, options.KeyFile);
            var owner = await store.ReadOwnerAsync(token)
                ?? (await (await BackupArchive.OpenAsync(store, token)).NewestAsync(token))?.Manifest?.Owner;
            if (owner is null && hasBackup)
            {
                report.Backup = "missing";
                return new(CheckGrade.Warning, What, BackupStoreException.Missing(options.ShownTo).Message);
            }

            report.BackupClusterId = owner == BackupOwner.None ? null : owner?.ClusterId;
            report.Backup = report.BackupClusterId is null ? "empty" : "found";
            var content = report.BackupClusterId is { } id ? $"the backup of cluster {id}" : "no backup yet";
            return new(CheckGrade.Ok, What, $"{options.ShownTo} has {content}; write access was not checked");
        }
        catch (FormatException problem)
        {
            return new(CheckGrade.Failed, What, problem.Message);
        }
        catch (Exception problem) when (problem is BackupStoreException or InvalidDataException)
        {
            return new(CheckGrade.Warning, What, problem.Message);
        }
    }

    private static CheckResult? LogProblem(NodeOptions options)
    {
        try
        {
            LogOutputs.Check(options);
            return null;
        }
        catch (OptionsException problem)
        {
            return new(CheckGrade.Failed, "log", problem.Message);
        }
    }

    public static CheckResult Listen(Uri url, NodeOptions options)
    {
        foreach (var address in ListenUrls.Resolve(url))
        {
            try
            {
                if (!SocketFile.IsStale(address))
                {
                    ListenSockets.Bind(address, options).Dispose();
                }
            }
            catch (SocketException problem)
            {
                return new(CheckGrade.Failed, $"listen on {url.OriginalString}", problem.Message);
            }
        }

        return new(CheckGrade.Ok, $"listen on {url.OriginalString}", "free");
    }

    private static async Task<(CheckResult Result, bool IsEtcd)> PeerAsync(
        NodeOptions options, string name, Uri url, HttpClient client, bool isNew, CancellationToken token)
    {
        var what = $"member {name} at {url.OriginalString}";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(PeerTimeout);
        try
        {
            var asked = DateTimeOffset.UtcNow;
            using var answer = await client.GetAsync(PeerSocket.Address(url, PeerPaths.Version), limit.Token);
            var answered = DateTimeOffset.UtcNow;
            var isWaiting = options.Joins && answer.StatusCode == HttpStatusCode.ServiceUnavailable;
            if (!answer.IsSuccessStatusCode && !isWaiting)
            {
                return (new(CheckGrade.Warning, what, $"answers {(int)answer.StatusCode}"), false);
            }

            var reachable = CompareClocks(what, asked, answer.Headers.Date, answered);
            if (isWaiting)
            {
                return (reachable, false);
            }

            var body = await answer.Content.ReadAsByteArrayAsync(limit.Token);
            var versions = PeerDocuments.Read(body, PeerJson.Default.PeerVersions);
            return (EtcdChecks.Release(reachable, versions, options), versions is { Product: null });
        }
        catch (Exception problem) when (problem is HttpRequestException or IOException or OperationCanceledException or JsonException)
        {
            var reason = problem is OperationCanceledException ? "no answer" : PeerHttp.Describe(problem);
            return isNew
                ? (new(CheckGrade.Ok, what, $"not started yet ({reason})"), false)
                : (new(CheckGrade.Warning, what, $"not reachable ({reason})"), false);
        }
    }

    private static CheckResult CompareClocks(
        string what, DateTimeOffset asked, DateTimeOffset? reported, DateTimeOffset answered)
    {
        if (reported is not { } theirs)
        {
            return new(CheckGrade.Warning, what, "reachable, but its clock was not checked: no time sent");
        }

        // The response was written between the two timestamps, and its header contains only whole seconds.
        var difference = theirs < asked ? asked - theirs : theirs - answered;
        return difference > ClockDifferenceMax + ClockDifferenceMax
            ? new(CheckGrade.Warning, what, string.Create(
                CultureInfo.InvariantCulture,
                $"reachable, but the clocks differ by {difference.TotalSeconds:F0} s"))
            : new(CheckGrade.Ok, what, "reachable, and the clocks agree");
    }
}
