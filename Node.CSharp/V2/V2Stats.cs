using System.Globalization;
using System.Text;
using Kv.Common.V2;
using Kv.Core.V2;
using Kv.Node.Api.Http;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;
using Kv.Node.Peers;
using Kv.Node.Protocol;

namespace Kv.Node.V2;

/// <summary>Serves <c>/v2/stats/self</c>, <c>/v2/stats/leader</c> and <c>/v2/stats/store</c>.</summary>
internal sealed class V2Stats(
    ReplicatedStore store, NodeContext node, Leadership leadership, AppendTraffic traffic, V2WatchHub hub, V2ReadCounts reads)
{
    public static ReadOnlySpan<byte> Prefix => "/v2/stats"u8;

    public async Task ServeAsync(HttpContext context, V2Target target)
    {
        Action<V2Json>? write = Encoding.UTF8.GetString(target.Path.AsSpan(Prefix.Length)) switch
        {
            "/self" => WriteSelf,
            "/leader" => WriteLeader,
            "/store" => WriteStore,
            _ => null,
        };
        if (write is null)
        {
            await TextResponses.NotFoundAsync(context.Response);
            return;
        }

        if (await V2Responses.RefuseUnlessAsync(context, "GET"))
        {
            return;
        }

        if (write == WriteLeader && leadership.Leader != node.MemberId)
        {
            await V2Responses.WriteMessageAsync(context, StatusCodes.Status403Forbidden, "not current leader");
            return;
        }

        var json = new V2Json();
        write(json);
        await V2Responses.WriteAsync(context, StatusCodes.Status200OK, json.Written);
    }

    private void WriteSelf(V2Json json)
    {
        json.Open();
        json.Field("name"u8, node.Options.Name);
        json.Field("id"u8, Hex(node.MemberId));
        json.Field("state"u8, leadership.Leader == node.MemberId ? "StateLeader" : "StateFollower");
        json.Field("startTime"u8, Instant(node.StartedAt));
        json.Field("leaderInfo"u8);
        WriteLeaderInfo(json);
        WriteRate(json, traffic.Received, "recvAppendRequestCnt"u8, "recvPkgRate"u8, "recvBandwidthRate"u8);
        WriteRate(json, traffic.Sent, "sendAppendRequestCnt"u8, "sendPkgRate"u8, "sendBandwidthRate"u8);
        json.Close();
    }

    private void WriteLeaderInfo(V2Json json)
    {
        var hasLeader = leadership.Leader != 0;
        json.Open();
        json.Field("leader"u8, hasLeader ? Hex(leadership.Leader) : "");
        json.Field("uptime"u8, GoTime.Duration(hasLeader ? DateTimeOffset.UtcNow - leadership.Since : TimeSpan.Zero));
        json.Field("startTime"u8, Instant(hasLeader ? leadership.Since : node.StartedAt));
        json.Close();
    }

    private static void WriteRate(
        V2Json json, RateWindow window, ReadOnlySpan<byte> count, ReadOnlySpan<byte> items, ReadOnlySpan<byte> bytes)
    {
        var rate = window.Rate();
        json.Field(count, window.Count);
        if (rate.Items > 0)
        {
            json.Field(items, rate.Items);
        }

        if (rate.Bytes > 0)
        {
            json.Field(bytes, rate.Bytes);
        }
    }

    private void WriteLeader(V2Json json)
    {
        json.Open();
        json.Field("leader"u8, Hex(node.MemberId));
        json.Field("followers"u8);
        json.Open();
        foreach (var member in store.State.Members.Where(m => m.Id != node.MemberId))
        {
            json.Field(Encoding.ASCII.GetBytes(Hex(member.Id)));
            WriteFollower(json, traffic.To(member.Id));
        }

        json.Close();
        json.Close();
    }

    private static void WriteFollower(V2Json json, FollowerTraffic follower)
    {
        var (latency, succeeded, failed) = follower.Read();
        json.Open();
        json.Field("latency"u8);
        json.Open();
        json.Field("current"u8, latency.Current);
        json.Field("average"u8, latency.Average);
        json.Field("standardDeviation"u8, latency.StandardDeviation);
        json.Field("minimum"u8, latency.Minimum);
        json.Field("maximum"u8, latency.Maximum);
        json.Close();
        json.Field("counts"u8);
        json.Open();
        json.Field("fail"u8, failed);
        json.Field("success"u8, succeeded);
        json.Close();
        json.Close();
    }

    private void WriteStore(V2Json json)
    {
        var v2 = store.State.V2;
        json.Open();
        json.Field("getsSuccess"u8, reads.Succeeded);
        json.Field("getsFail"u8, reads.Failed);
        json.Field("setsSuccess"u8, v2.Count(V2Counter.SetSuccess));
        json.Field("setsFail"u8, v2.Count(V2Counter.SetFail));
        json.Field("deleteSuccess"u8, v2.Count(V2Counter.DeleteSuccess));
        json.Field("deleteFail"u8, v2.Count(V2Counter.DeleteFail));
        json.Field("updateSuccess"u8, v2.Count(V2Counter.UpdateSuccess));
        json.Field("updateFail"u8, v2.Count(V2Counter.UpdateFail));
        json.Field("createSuccess"u8, v2.Count(V2Counter.CreateSuccess));
        json.Field("createFail"u8, v2.Count(V2Counter.CreateFail));
        json.Field("compareAndSwapSuccess"u8, v2.Count(V2Counter.CompareAndSwapSuccess));
        json.Field("compareAndSwapFail"u8, v2.Count(V2Counter.CompareAndSwapFail));
        json.Field("compareAndDeleteSuccess"u8, v2.Count(V2Counter.CompareAndDeleteSuccess));
        json.Field("compareAndDeleteFail"u8, v2.Count(V2Counter.CompareAndDeleteFail));
        json.Field("expireCount"u8, v2.Count(V2Counter.Expire));
        json.Field("watchers"u8, hub.Count);
        json.Close();
    }

    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    private static string Instant(DateTimeOffset time) => GoTime.Instant(time.ToUnixTimeNanoseconds());
}

/// <summary>Counts reads of the v2 tree on this member since it started. Writes are counted in the replicated tree
/// itself.</summary>
internal sealed class V2ReadCounts
{
    private long _succeeded;
    private long _failed;

    public long Succeeded => Volatile.Read(ref _succeeded);

    public long Failed => Volatile.Read(ref _failed);

    public void Count(bool hasSucceeded) => _ = hasSucceeded
        ? Interlocked.Increment(ref _succeeded)
        : Interlocked.Increment(ref _failed);
}
