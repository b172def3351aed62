using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Responses;
using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Cluster;

/// <summary>Handles the Cluster service for gRPC and JSON. Methods throw <see cref="EtcdException"/>. As in etcd, response
/// headers of this service contain no revision.</summary>
internal sealed class ClusterCalls(ReplicatedStore store, NodeContext node, Leadership leadership, MembershipKeeper membership, ResponseHeaders headers, ITokens tokens)
{
    public async ValueTask<MemberListResponse> MemberListAsync(MemberListRequest request, Caller caller, CallToken token)
    {
        var state = request.Linearizable ? await store.ReadAsync(token) : store.State;
        var response = new MemberListResponse { Header = headers.At(revision: 0) };
        response.Members.Add(state.Members.Select(ToProto));
        return response;
    }

    public async ValueTask<MemberAddResponse> MemberAddAsync(MemberAddRequest request, Caller caller, CallToken token)
    {
        var urls = UrlList.Canonical(request.PeerURLs) ?? throw EtcdErrors.MemberBadUrls;
        var result = await ChangeAsync(MembershipRequest.Add(urls, request.IsLearner), caller, token);
        var response = new MemberAddResponse
        {
            Header = headers.At(revision: 0),
            Member = new Member { ID = result.AddedId, IsLearner = request.IsLearner },
        };
        response.Member.PeerURLs.Add(urls);
        response.Members.Add(result.Members.Select(ToProto));
        return response;
    }

    public async ValueTask<MemberRemoveResponse> MemberRemoveAsync(MemberRemoveRequest request, Caller caller, CallToken token)
    {
        var result = await ChangeAsync(MembershipRequest.Remove(request.ID), caller, token);
        var response = new MemberRemoveResponse { Header = headers.At(revision: 0) };
        response.Members.Add(result.Members.Select(ToProto));
        return response;
    }

    /// <summary>Accepts only valid URLs. etcd stores any text, even an empty one, and can then no longer reach the
    /// member.</summary>
    public async ValueTask<MemberUpdateResponse> MemberUpdateAsync(MemberUpdateRequest request, Caller caller, CallToken token)
    {
        var urls = UrlList.Canonical(request.PeerURLs) ?? throw EtcdErrors.MemberBadUrls;
        var result = await ChangeAsync(MembershipRequest.Update(request.ID, urls), caller, token);
        var response = new MemberUpdateResponse { Header = headers.At(revision: 0) };
        response.Members.Add(result.Members.Select(ToProto));
        return response;
    }

    public async ValueTask<MemberPromoteResponse> MemberPromoteAsync(MemberPromoteRequest request, Caller caller, CallToken token)
    {
        var promotion = MembershipRequest.Promote(request.ID);
        if (store.State is { Etcd: not null, Auth.IsEnabled: true } && leadership.Leader != node.MemberId)
        {
            // An etcd leader promotes a learner only for an authenticated user.
            promotion = promotion with { Token = await tokens.IssueAsync(caller.Name, caller.Revision, token) };
        }

        var result = await ChangeAsync(promotion, caller, token);
        var response = new MemberPromoteResponse { Header = headers.At(revision: 0) };
        response.Members.Add(result.Members.Select(ToProto));
        return response;
    }

    private ValueTask<MembershipResult> ChangeAsync(MembershipRequest request, Caller caller, CallToken token) =>
        membership.ChangeAsync(request with { User = caller.Name }, token);

    private static Member ToProto(Core.Apply.Member member)
    {
        var mapped = new Member { ID = member.Id, Name = member.Name, IsLearner = member.IsLearner };
        mapped.PeerURLs.Add(member.PeerUrls);
        mapped.ClientURLs.Add(member.ClientUrls);
        return mapped;
    }
}
