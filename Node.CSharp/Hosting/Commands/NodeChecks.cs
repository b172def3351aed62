using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Hosting.Commands;

/// <summary>The individual checks of <c>kvnode check</c>.</summary>
internal static class NodeChecks
{
    public static readonly TimeSpan PeerPatience = TimeSpan.FromSeconds(3);

    /// <summary>Leases and tokens depend on synchronized clocks. etcd warns above the same difference.</summary>
    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(1);

    /// <summary>Runs all checks, the fastest first.</summary>
    public static async IAsyncEnumerable<CheckResult> RunAsync(
        NodeOptions options, [EnumeratorCancellation] CancellationToken token)
    {
        yield return new CheckResult(CheckGrade.Ok, "configuration", $"member \"{options.Name}\" with data in {options.DataDir}");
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

        if (options.Backup.To.Length > 0)
        {
            yield return await BackupAsync(options.Backup, File.Exists(DataDirectory.Backup(options)), token);
        }

        foreach (var result in options.IdentityFile.Length > 0 ? await IdentityCheck.RunAsync(options) : [])
        {
            yield return result;
        }

        yield return Data(options, out var isNew);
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
                : tls.Ports.All(source => source.Current.Key is not null) ? new(CheckGrade.Ok, What, "signed and renewed with the cluster key")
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
    private static async Task<CheckResult> BackupAsync(BackupOptions options, bool hasBackup, CancellationToken token)
    {
        const string What = "backup";
        try
        {
            using var store = BackupStores.Open(options.To, options.KeyFile);
            var owner = await store.ReadOwnerAsync(token)
                ?? (await (await BackupArchive.OpenAsync(store, token)).NewestAsync(token))?.Manifest?.Owner;
            if (owner is null && hasBackup)
            {
                return new(CheckGrade.Warning, What, BackupStoreException.Missing(options.ShownTo).Message);
            }

            return new(CheckGrade.Ok, What, owner is not null && owner != BackupOwner.None
                ? $"{options.ShownTo} has the backup of cluster {owner.ClusterId}"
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

    private static CheckResult Data(NodeOptions options, out bool isNew)
    {
        var what = $"data in {options.DataDir}";
        var disk = new PhysicalDisk();
        isNew = true;
        try
        {
            PrivateFiles.CheckDirectory(options.DataDir);
            PrivateFiles.CheckDirectory(DataDirectory.Log(options));
            EtcdDirectory.Refuse(disk, options);
            OutdatedData.Refuse(options);
            RestoredDirectory.RequireFinished(options, disk);
            SalvagedDirectory.RequireFinished(disk, options);
            if (!WriteAheadLog.Exists(disk, DataDirectory.Log(options)))
            {
                BootstrapMarker.RequireUnused(options, disk);
                if (options.ForceNewCluster)
                {
                    return new(CheckGrade.Failed, what, "--force-new-cluster requires the data directory of a member");
                }

                if (options.Joins)
                {
                    DataLocation.RequireMounted(options);
                }

                if (!options.Discovery.IsConfigured)
                {
                    ClusterIdentity.RequireOwnEntry(options);
                }

                return new(CheckGrade.Ok, what, "none: this is a new member");
            }

            isNew = false;
            var log = WriteAheadLog.Inspect(disk, DataDirectory.Log(options));
            var values = ValueDirectory.ForReading(disk, DataDirectory.Values(options));
            var snapshots = new SnapshotStore(disk, DataDirectory.Snapshots(options), log.Identity.ClusterId, values);
            var loaded = snapshots.LoadNewest(log);
            NodeStorage.RefuseOtherCluster(options, log, loaded.State);
            var text = $"member {PeerHeaders.Hex(log.Identity.MemberId)} of cluster {PeerHeaders.Hex(log.Identity.ClusterId)}, "
                + $"log up to index {log.LastIndex} of term {log.LastTerm}";
            return Array.Find(values.Kept, file => file.NeedsRepair) is { } lost ? new(CheckGrade.Warning, what,
                    $"{text}; {lost.Path} is {(lost.IsIncomplete ? "missing or too short" : "damaged")}, so some values are lost here")
                : QuotaCheck.FindShortage(options, loaded.State, snapshots.FileBytes) is { } shortage ? new(CheckGrade.Warning, what, $"{text}; {shortage}")
                : loaded.Damaged.Count > 0 ? new(CheckGrade.Warning, what, $"{text}; {loaded.Damaged[0].Message}")
                : log.Repair is { } torn ? new(CheckGrade.Warning, what,
                    $"{text}; the log ends with an incomplete record of {torn.BytesCut} bytes, which the start will remove")
                : new(CheckGrade.Ok, what, text);
        }
        catch (OptionsException problem)
        {
            return new(CheckGrade.Failed, "initial cluster", problem.Message);
        }
        catch (Exception problem) when (problem is StorageException or DataDirectoryException or IOException)
        {
            return new(CheckGrade.Failed, what, StartFailure.Explain(problem, options)!);
        }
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

internal enum CheckGrade
{
    Ok,

    /// <summary>The node would start, but there is a problem.</summary>
    Warning,

    /// <summary>The node would not start, or its identity file is invalid.</summary>
    Failed,
}

/// <summary>One line of the output of <c>kvnode check</c>.</summary>
/// <param name="What">The subject of the check.</param>
internal sealed record CheckResult(CheckGrade Grade, string What, string Text);
