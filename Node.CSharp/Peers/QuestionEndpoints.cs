using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>Serves requests from other members (<see cref="IPeerQuestions"/>). A member that is not the leader returns
/// an error and never forwards the request, so that two members with outdated information cannot send it back and
/// forth. In etcd, anyone can promote a learner through the peer port; Kv accepts this only from members.</summary>
internal sealed class QuestionEndpoints(PeerServerContext context, PeerGate gate)
{
    /// <summary>Large enough for a full batch of renewals.</summary>
    private const int RequestBytesMax = 64 * 1024;

    /// <summary>POST /leases.</summary>
    public Task RenewLeasesAsync(HttpContext http) => AnswerAsync(
        http, PeerJson.Default.LeaseRenewalRequest, PeerJson.Default.LeaseRenewalResponse,
        async (request, token) => await context.RenewLeases(request.Ids, token) is { } ttls ? new LeaseRenewalResponse(ttls) : null);

    /// <summary>POST /leases/internal.</summary>
    public Task LeaseTimeToLiveAsync(HttpContext http) => AnswerAsync(
        http, PeerJson.Default.LeaseQuery, PeerJson.Default.LeaseTime,
        (query, token) => context.LeaseTimeToLive(query.Id, token));

    /// <summary>POST /members/change.</summary>
    public Task ChangeMembershipAsync(HttpContext http) => AnswerAsync(
        http, PeerJson.Default.MembershipRequestDocument, PeerJson.Default.MembershipResultDocument,
        async (request, token) =>
        {
            try
            {
                return await context.ChangeMembership(request.ToRequest(), token) is { } result
                    ? MembershipResultDocument.Of(result)
                    : null;
            }
            catch (EtcdException error)
            {
                return MembershipResultDocument.Of(error);
            }
        });

    /// <summary>POST /members/change/claim.</summary>
    public Task ClaimChangeAsync(HttpContext http) => AnswerAsync(
        http, PeerJson.Default.MembershipRequestDocument, PeerJson.Default.MembershipResultDocument,
        async (request, token) => await context.ClaimChange(request.ToRequest(), token) is { } result
            ? MembershipResultDocument.Of(result)
            : null);

    /// <summary>POST /members/leader. Returns the request once the member is the leader.</summary>
    public Task MoveLeaderAsync(HttpContext http) => AnswerAsync<LeaderTransferRequest, LeaderTransferRequest>(
        http, PeerJson.Default.LeaderTransferRequest, PeerJson.Default.LeaderTransferRequest,
        async (request, token) =>
        {
            await context.MoveLeader(request.Id, token);
            return request;
        });

    /// <summary>GET /members/hashkv.</summary>
    public Task HashAsync(HttpContext http) => AnswerAsync(
        http, PeerJson.Default.HashQuery, PeerJson.Default.KeySpaceHash,
        async (query, token) => await context.Hash(query.Revision, token));

    /// <summary>GET /members/position.</summary>
    public async Task PositionAsync(HttpContext http)
    {
        if (await gate.AdmitMemberAsync(http) != 0)
        {
            await http.Response.WriteAsJsonAsync(context.Position(), PeerJson.Default.LogPosition, cancellationToken: http.RequestAborted);
        }
    }

    /// <summary>GET /members/value.</summary>
    public Task ValueAsync(HttpContext http) => AnswerAsync(
        http, PeerJson.Default.ValueQuery, PeerJson.Default.ByteArray,
        (query, _) => context.Value(query.Revision, query.SubRevision));

    /// <summary>GET /members/backup.</summary>
    public Task BackupAsync(HttpContext http) => AnswerAsync(
        http, PeerJson.Default.BackupQuery, PeerJson.Default.BackupReport,
        (query, _) => Task.FromResult(context.Backup(query.After)));

    /// <summary>GET /members/figures.</summary>
    public Task FiguresAsync(HttpContext http, Func<long, MemberFigures> figures) => AnswerAsync(
        http, FiguresJson.Default.FiguresQuery, FiguresJson.Default.MemberFigures,
        (query, _) => Task.FromResult<MemberFigures?>(figures(query.Since)));

    /// <param name="questionType">Type of the request body.</param>
    /// <param name="answerType">Type of the response body.</param>
    /// <param name="answer">Handles the request; returns null if another member is the leader.</param>
    private async Task AnswerAsync<TQuestion, TAnswer>(
        HttpContext http, JsonTypeInfo<TQuestion> questionType, JsonTypeInfo<TAnswer> answerType,
        Func<TQuestion, CancellationToken, Task<TAnswer?>> answer)
        where TQuestion : class
        where TAnswer : class
    {
        if (await gate.AdmitMemberAsync(http) == 0)
        {
            return;
        }

        if (http.Request.ContentLength is null or > RequestBytesMax)
        {
            await gate.RefuseAsync(http, StatusCodes.Status413PayloadTooLarge, "the request body is too large or has no Content-Length");
            return;
        }

        try
        {
            var question = await PeerDocuments.ReadAsync(http.Request.Body, questionType, http.RequestAborted)
                ?? throw new JsonException();
            if (await answer(question, http.RequestAborted) is { } found)
            {
                http.Response.ContentType = "application/json";
                await JsonSerializer.SerializeAsync(http.Response.Body, found, answerType, http.RequestAborted);
                return;
            }

            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await http.Response.WriteAsync("not the leader\n", http.RequestAborted);
        }
        catch (JsonException)
        {
            await gate.RefuseAsync(http, StatusCodes.Status400BadRequest, "invalid request body");
        }
        catch (EtcdException error)
        {
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
            await http.Response.WriteAsync(error.Message + "\n", http.RequestAborted);
        }
    }
}

/// <summary>A request for the hash at a revision, with etcd's field name.</summary>
internal sealed record HashQuery([property: JsonPropertyName("revision")] long Revision);

/// <summary>A request for the value of a row.</summary>
internal sealed record ValueQuery(
    [property: JsonPropertyName("revision")] long Revision, [property: JsonPropertyName("sub")] long SubRevision);

/// <param name="After">The index after which the times of entries are needed.</param>
internal sealed record BackupQuery([property: JsonPropertyName("after")] ulong After);

/// <summary>A request to make a member the leader.</summary>
internal sealed record LeaderTransferRequest([property: JsonPropertyName("id")] ulong Id);

/// <summary>A request for a lease's remaining time.</summary>
internal sealed record LeaseQuery([property: JsonPropertyName("id")] long Id);

internal sealed record LeaseRenewalRequest([property: JsonPropertyName("ids")] long[] Ids);

/// <param name="Ttls">Granted seconds of each lease, in the order of the request; 0 if the lease does not exist.</param>
internal sealed record LeaseRenewalResponse([property: JsonPropertyName("ttls")] long[] Ttls);
