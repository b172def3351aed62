using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using static Kv.Common.Protos.DowngradeRequest.Types;

namespace Kv.Node.Api.Maintenance;

/// <summary>Handles Maintenance.Downgrade. Checks that the target is one minor version lower, and replicates it so that etcd's
/// tools see it in Status. Members need not do anything, because all versions use the same file format. Throws
/// <see cref="EtcdException"/>.</summary>
internal sealed class DowngradeCalls(ReplicatedStore store, ResponseHeaders headers)
{
    public async ValueTask<DowngradeResponse> DowngradeAsync(DowngradeRequest request, Caller caller, CallToken token)
    {
        var state = await store.ReadAsync(token);
        var response = new DowngradeResponse { Version = MinorVersion(state.ClusterVersion) };
        if (request.Action == DowngradeAction.Cancel)
        {
            response.Header = await ProposeAsync("", caller, token);
            return response;
        }

        // Also accept tags such as v3.5.
        if (!Version.TryParse(request.Version.AsSpan().TrimStart('v'), out var target) || target.Revision >= 0)
        {
            throw EtcdErrors.WrongDowngradeVersionFormat;
        }

        if (!Version.TryParse(state.ClusterVersion, out var present))
        {
            throw EtcdErrors.ClusterVersionUnavailable;
        }

        if (target.Major != present.Major || target.Minor != present.Minor - 1 || target.Build > 0)
        {
            throw EtcdErrors.InvalidDowngradeTargetVersion;
        }

        if (state.DowngradeTarget.Length > 0)
        {
            throw EtcdErrors.DowngradeInProcess;
        }

        response.Header = request.Action == DowngradeAction.Enable
            ? await ProposeAsync($"{target.Major}.{target.Minor}.0", caller, token)
            : headers.Now();
        return response;
    }

    private static string MinorVersion(string version) =>
        Version.TryParse(version, out var parsed) ? $"{parsed.Major}.{parsed.Minor}" : "";

    private async ValueTask<ResponseHeader> ProposeAsync(string target, Caller caller, CallToken token)
    {
        var outcome = await store.ProposeAsync(Command.NewDowngrade(target), caller, token);
        return headers.At(outcome.ReplyOrThrow<Reply>().Revision);
    }
}
