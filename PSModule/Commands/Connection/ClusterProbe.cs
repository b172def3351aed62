using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>The first contact of Connect-KvCluster: waits until an endpoint responds, and finds the
/// endpoints that lead to the expected cluster or to its successor.</summary>
/// <param name="command">Supplies the time limits, and receives the messages.</param>
internal sealed class ClusterProbe(ConnectKvClusterCommand command)
{
    /// <summary>The additional connections to a single endpoint, which may be a load balancer.</summary>
    private const int BalancerProbes = 5;

    /// <summary>Gets the status of all endpoints in parallel, and makes the client prefer a healthy one.
    /// Returns the status of that endpoint.</summary>
    public StatusResponse Ask(KvClient client)
    {
        var order = client.Endpoints.InOrder();
        var results = AskUntilOneResponds(client, order);
        var responding = order.Zip(results, static (endpoint, result) => (Endpoint: endpoint, result.Answer))
            .Where(static one => one.Answer is not null)
            .OrderBy(static one => one.Answer is { Leader: 0 } or { IsLearner: true })
            .ToList();
        var failures = results.Select(static r => r.Failure).OfType<KvException>().ToList();
        if (responding.Count == 0)
        {
            throw NoResponse(failures, client);
        }

        RequireOneCluster(responding.ConvertAll(static one => one.Answer!));
        foreach (var failure in failures)
        {
            var effect = ClusterMismatch.Is(failure)
                ? "the connection does not use this member"
                : "it will be tried again when needed";
            command.WriteWarning(Printable.Text($"{failure.Message}; {effect}."));
        }

        client.Endpoints.Prefer(responding[0].Endpoint);
        foreach (var endpoint in order)
        {
            endpoint.NeedsCheck = !responding.Exists(one => one.Endpoint == endpoint);
        }

        return responding[0].Answer!;
    }

    /// <summary>Finds out which endpoints are URLs of members, so that the connection can follow later
    /// changes of the members.</summary>
    /// <param name="client">The new client.</param>
    /// <param name="isProfileOld">True if the cluster was restored after its profile was written.</param>
    public void ReadMembers(KvClient client, bool isProfileOld)
    {
        var (endpoints, call) = (client.Endpoints, new KvCall(client.Options.OperationTimeout, command.Stop));
        if ((endpoints.Count == 1 && !client.Cluster.HasProfile)
            || command.Wait(client.FindMembersAsync(endpoints.Preferred, call)) is not { } members)
        {
            return;
        }

        if (isProfileOld && endpoints.IncludesAny(members))
        {
            // The members before the restore are unknown. A load balancer or a tunnel would have responded.
            endpoints.RememberMembers(
                endpoints.InOrder().Where(static e => e.NeedsCheck).Select(static e => e.Text));
        }

        client.Cluster.TakeChange();
        client.NoteMembers(members);
    }

    private static bool HasResponded(KvException? failure) => failure is null or KvAuthorizationException;

    private static KvException NoResponse(List<KvException> failures, KvClient client)
    {
        if (failures.Find(static f => f is KvAuthorizationException) is { } refusal)
        {
            return refusal;
        }

        if (client.Options.Identity?.Problem is { } identityProblem)
        {
            return KvLogin.WithoutToken(identityProblem);
        }

        // The advice for a missing ticket is long, and the same for all members.
        if (failures.TrueForAll(static f => f.Category == ErrorCategory.AuthenticationError))
        {
            var first = failures[0];
            return new KvConnectionException(
                first.ErrorId, first.Category, $"{first.Endpoint}: {first.Message}.", first)
            {
                Code = first.Code,
                EndsCommand = true,
            };
        }

        if (failures.Exists(ClusterMismatch.Is))
        {
            return ClusterMismatch.Everywhere(client.Cluster.Id, failures);
        }

        return new KvConnectionException(
            KvErrorId.EndpointUnavailable,
            ErrorCategory.ConnectionError,
            $"No endpoint responded: {string.Join("; ", failures.Select(static f => f.Message))}.",
            failures[0])
        {
            Code = KvStatusCode.Unavailable,
            EndsCommand = true,
            RecommendedAction = failures.Find(static f => f.RecommendedAction is not null)?.RecommendedAction
                ?? "Check that the cluster is running (Get-KvNode) and that the endpoints are correct. "
                + "-WaitSec waits for it.",
        };
    }

    private static void RequireOneCluster(List<StatusResponse> answers)
    {
        if (answers.Select(static a => a.Header?.ClusterId).Distinct().Count() > 1)
        {
            throw new KvConnectionException(
                KvErrorId.ClusterMismatch,
                ErrorCategory.InvalidArgument,
                "The endpoints belong to different clusters.")
            {
                EndsCommand = true,
                RecommendedAction = "Connect to each cluster separately, with -NoDefault and -Connection.",
            };
        }
    }

    /// <summary>Gets the status of all endpoints, and again whenever a successor has redirected the client.
    /// With a profile, a status from another cluster counts as a failure.</summary>
    private static async Task<(StatusResponse? Answer, KvException? Failure)[]> SurveyAsync(
        KvClient client, KvEndpoint[] order, KvCall call)
    {
        while (true)
        {
            var expected = client.Cluster.Id;
            var results = await client.SurveyAsync(order, call).ConfigureAwait(false);
            if (!client.Cluster.HasProfile)
            {
                return results;
            }

            if (order.Length == 1 && HasResponded(results[0].Failure) && client.Cluster.Id == expected)
            {
                await Task.WhenAll(Enumerable.Range(0, BalancerProbes).Select(_ =>
                {
                    client.Http.Connections.Replace();
                    return client.Http.IdentifyAsync(order[0], client.Options.FailoverTimeout, call.Stop);
                })).ConfigureAwait(false);
            }

            if (client.Cluster.Id == expected)
            {
                return [.. results.Select((result, i) =>
                    result.Answer is { } status && status.Header?.ClusterId != expected
                        ? (null, ClusterMismatch.Found(order[i], status.Header?.ClusterId, expected))
                        : result)];
            }
        }
    }

    private (StatusResponse? Answer, KvException? Failure)[] AskUntilOneResponds(
        KvClient client, KvEndpoint[] order)
    {
        using var progress = new ProgressBar(command, "Waiting for the cluster", 0);
        var (elapsed, options) = (Stopwatch.StartNew(), client.Options);
        for (var retry = 0; ; retry++)
        {
            var call = new KvCall(options.OperationTimeout, command.Stop);
            var results = command.Wait(SurveyAsync(client, order, call));
            while (call.TryTakeNote(out var note))
            {
                command.WriteVerbose(note.Text);
            }

            // Waiting cannot fix a wrong cluster, password, scheme or certificate. Only the last two errors
            // of an unavailable endpoint recommend an action.
            var isFinal = results.Any(static r => HasResponded(r.Failure))
                || (options.Identity?.Problem is null && results.All(static r =>
                    ClusterMismatch.Is(r.Failure)
                    || r.Failure is { ErrorId: KvErrorId.EndpointUnavailable, RecommendedAction: not null }));
            var retryTime = retry < options.RetryCount ? options.OperationTimeout.TotalSeconds : 0;
            var left = Math.Max(command.WaitSec, retryTime) - elapsed.Elapsed.TotalSeconds;
            if (isFinal || left <= 0)
            {
                return results;
            }

            progress.Show(results[0].Failure!.Message);
            command.Pause(TimeSpan.FromSeconds(Math.Min(left, options.RetryInterval.TotalSeconds)));
        }
    }
}
