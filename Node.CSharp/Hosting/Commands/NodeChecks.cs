using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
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
    public static readonly TimeSpan PeerPatience = TimeSpan.FromSeconds(3);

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
        yield return await new DataCheck(options, report).RunAsync(tls, token);
        var isNew = report.HasData != true;
        if (tls is null)
        {
            yield break;
        }

        using var client = PeerHttp.CreateClient(new PeerOptions { MemberId = 0, ClusterId = 0, Tls = tls.Peers });
        foreach (var member in options.InitialCluster.Where(member => member.Name != options.Name))
        {
            foreach (var url in member.PeerUrls)
            {
                yield return await PeerAsync(options, member.Name, url, client, isNew && !options.JoinsExistingCluster, token);
            }
        }

        foreach (var url in options.Join.Except(options.InitialAdvertisePeerUrls))
        {
            yield return await PeerAsync(options, HostList.Show(url), url, client, isNew, token);
        }

        await foreach (var comparison in EtcdChecks.CompareAsync(options, client))
        {
            yield return comparison;
        }

        if (await QuotaCheck.RunAsync(options, client, tls.Clients) is { } quota)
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
            return new(CheckGrade.Ok, What, report.BackupClusterId is { } cluster
                ? $"{options.ShownTo} has the backup of cluster {cluster}"
                : $"{options.ShownTo} has no backup yet");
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

    private static async Task<CheckResult> PeerAsync(
        NodeOptions options, string name, Uri url, HttpClient client, bool isNew, CancellationToken token)
    {
        var what = $"member {name} at {url.OriginalString}";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(PeerPatience);
        try
        {
            var asked = DateTimeOffset.UtcNow;
            using var answer = await client.GetAsync(PeerSocket.Address(url, PeerPaths.Version), limit.Token);
            var answered = DateTimeOffset.UtcNow;
            var isWaiting = options.Joins && answer.StatusCode == HttpStatusCode.ServiceUnavailable;
            if (!answer.IsSuccessStatusCode && !isWaiting)
            {
                return new(CheckGrade.Warning, what, $"answers {(int)answer.StatusCode}");
            }

            // The response was written between the two timestamps, and its header contains only whole seconds.
            var theirs = answer.Headers.Date ?? asked;
            var difference = theirs < asked ? asked - theirs : theirs > answered ? theirs - answered : TimeSpan.Zero;
            CheckResult reachable = difference > ClockDifferenceMax + ClockDifferenceMax
                ? new(CheckGrade.Warning, what, string.Create(
                    CultureInfo.InvariantCulture, $"reachable, but the clocks differ by {difference.TotalSeconds:F0} s"))
                : new(CheckGrade.Ok, what, "reachable, and the clocks agree");
            return isWaiting ? reachable : EtcdChecks.Release(reachable, PeerDocuments.Read(await answer.Content.ReadAsByteArrayAsync(limit.Token), PeerJson.Default.PeerVersions), options);
        }
        catch (Exception problem) when (problem is HttpRequestException or IOException or OperationCanceledException or JsonException)
        {
            var reason = problem is OperationCanceledException ? "no answer" : PeerHttp.Describe(problem);
            return new(
                isNew ? CheckGrade.Ok : CheckGrade.Warning, what,
                isNew ? $"not started yet ({reason})" : $"not reachable ({reason})");
        }
    }
}
