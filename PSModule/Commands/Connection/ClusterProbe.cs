using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>The first contact of Connect-KvCluster: waits until an endpoint responds, and finds the
/// endpoints that lead to the expected cluster or to its successor.</summary>
/// <param name="command">Supplies the time limits, and receives the messages.</param>
internal sealed class ClusterProbe(ConnectKvClusterCommand command)
{
    /// <summary>Gets the status of all endpoints in parallel, and makes the client use a healthy one. Returns
    /// the status of that endpoint.</summary>
    public StatusResponse Ask(KvClient client)
    {
        var contacts = AskUntilOneResponds(client);
        var failures = contacts.Select(static one => one.Error).OfType<KvException>().ToList();
        if (failures.Count == contacts.Length)
        {
            throw NoResponse(failures, client);
        }

        RequireOneCluster([.. contacts.Select(static one => one.Status).OfType<StatusResponse>()]);
        foreach (var failure in failures)
        {
            var effect = IsMismatch(failure)
                ? "the connection does not use this member"
                : "it will be tried again when needed";
            command.WriteWarning(Printable.Text($"{failure.Message}; {effect}."));
        }

        return command.Wait(FirstContact.ChooseAsync(client.Core, contacts, NewCall(client.Options)));
    }

    /// <summary>Returns the endpoints of the client, followed by the client URLs of all members.</summary>
    public KvEndpoint[] FindEndpoints(KvClient client)
    {
        var call = new KvCall(client.Options.OperationTimeout, command.Stop);
        var members = command.Wait(client.MemberListAsync(call)).Members;
        var known = client.Core.Members.InOrder().Select(KvClient.EndpointOf).ToList();
        var found = members.SelectMany(static m => m.ClientUrls ?? []).Select(KvEndpoint.Parse).ToList();
        // A failover must not take a connection from TLS to plain HTTP.
        var plain = found.FindAll(static url => !url.IsTls);
        if (plain.Count > 0 && known.All(static url => url.IsTls))
        {
            var urls = string.Join(", ", plain.Select(static url => url.Text));
            command.WriteWarning($"Skipping {urls}, because this connection uses TLS.");
            found = found.FindAll(static url => url.IsTls);
        }

        return [.. known.Concat(found).GroupBy(static e => e.Text).Select(static g => g.First())];
    }

    private static bool IsMismatch(KvException? failure) => failure?.ErrorId == KvErrorId.ClusterMismatch;

    private static bool HasResponded(KvException? failure) => failure is null or KvAuthorizationException;

    private static KvException NoResponse(List<KvException> failures, KvClient client)
    {
        if (failures.Find(static f => f is KvAuthorizationException) is { } refusal)
        {
            return refusal;
        }

        // The advice for a missing ticket is long, and the same for all members.
        if (failures.TrueForAll(static f => f.Category == ErrorCategory.AuthenticationError))
        {
            var first = failures[0];
            return new KvConnectionException(
                first.ErrorId, first.Category, $"{first.Endpoint}: cannot log in: {first.Message}.", first)
            {
                Code = first.Code,
            };
        }

        if (failures.Exists(IsMismatch))
        {
            return ClientError.OtherClusters(client.Cluster.Id, failures);
        }

        return new KvConnectionException(
            KvErrorId.EndpointUnavailable,
            ErrorCategory.ConnectionError,
            $"No endpoint responded: {string.Join("; ", failures.Select(static f => f.Message))}.",
            failures[0])
        {
            Code = KvStatusCode.Unavailable,
            RecommendedAction = failures.Find(static f => f.RecommendedAction is not null)?.RecommendedAction
                ?? "Check that the cluster is running (Get-KvNode) and that the endpoints are correct. "
                + "-WaitSec waits for it.",
        };
    }

    private static void RequireOneCluster(List<StatusResponse> answers)
    {
        if (answers.Select(static a => a.Header.ClusterId).Distinct().Count() > 1)
        {
            throw new KvConnectionException(
                KvErrorId.ClusterMismatch,
                ErrorCategory.InvalidArgument,
                "The endpoints belong to different clusters.")
            {
                RecommendedAction = "Connect to each cluster separately, with -NoDefault and -Connection.",
            };
        }
    }

    private KvCall NewCall(KvClientOptions options) =>
        new(options.OperationTimeout, command.Stop) { NotesRequests = command.ShowsDetails };

    private Contact<StatusResponse>[] AskUntilOneResponds(KvClient client)
    {
        using var progress = new ProgressBar(command, "Waiting for the cluster", 0);
        var (elapsed, options) = (Stopwatch.StartNew(), client.Options);
        for (var retry = 0; ; retry++)
        {
            var call = NewCall(options);
            var contacts = command.Wait(FirstContact.AskAllAsync(
                client.Core, (member, part) => client.StatusAsync(KvClient.EndpointOf(member), part), call));
            var results = contacts.Select(static one => one.Error as KvException).ToList();
            while (call.TryTakeNote(out var note))
            {
                note.Write(command.WriteVerbose, command.WriteDebug, command.WriteVerbose);
            }

            // Waiting cannot fix a wrong cluster, password, scheme or certificate. Only the last two errors
            // of an unavailable endpoint recommend an action.
            var isFinal = results.Any(HasResponded)
                || (options.Identity?.Problem is null && results.All(static r =>
                    IsMismatch(r)
                    || r is { ErrorId: KvErrorId.EndpointUnavailable, RecommendedAction: not null }));
            var retryTime = retry < options.RetryCount ? options.OperationTimeout.TotalSeconds : 0;
            var left = Math.Max(command.WaitSec, retryTime) - elapsed.Elapsed.TotalSeconds;
            if (isFinal || left <= 0)
            {
                return contacts;
            }

            progress.Show(results[0]!.Message);
            command.Pause(TimeSpan.FromSeconds(Math.Min(left, options.RetryInterval.TotalSeconds)));
        }
    }
}
