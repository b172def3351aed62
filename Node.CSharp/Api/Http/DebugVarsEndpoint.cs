using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>/debug/vars</c>: the command line, memory statistics and Raft status, in the format of Go's expvar as in
/// etcd. It needs no login, so with authentication it masks the values of all flags, and otherwise only passwords.</summary>
internal sealed class DebugVarsEndpoint(NodeContext node, RaftLoop raft, ReplicatedStore store)
{
    private const string Mask = "***";

    private static readonly JsonWriterOptions Indented = new() { Indented = true };

    public async Task ServeAsync(HttpContext context)
    {
        if (!await TextResponses.RefuseUnlessGetAsync(context))
        {
            await TextResponses.JsonAsync(context.Response, Describe(Environment.GetCommandLineArgs(), store.State.Auth.IsEnabled, node.MemberId, raft.State.Status));
        }
    }

    private static string Describe(string[] arguments, bool masksAll, ulong member, RaftStatus raft)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Indented))
        {
            json.WriteStartObject();
            WriteCommandLine(json, arguments, masksAll);
            WriteMemory(json);
            WriteRaft(json, member, raft);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan) + "\n";
    }

    private static void WriteCommandLine(Utf8JsonWriter json, string[] arguments, bool masksAll)
    {
        json.WriteStartArray("cmdline");
        json.WriteStringValue(arguments[0]);
        for (var i = 1; i < arguments.Length; i++)
        {
            var parts = arguments[i].Split('=', 2);
            var flag = FlagTable.Find(parts[0].TrimStart('-'));
            json.WriteStringValue(flag is null ? Mask : parts is [var name, var value] ? $"{name}={Show(flag, value)}" : parts[0]);
            if (flag is { IsBoolean: false } && parts.Length == 1 && ++i < arguments.Length)
            {
                json.WriteStringValue(Show(flag, arguments[i]));
            }
        }

        json.WriteEndArray();

        string Show(OptionFlag flag, string value) => masksAll || flag.IsSecret ? Mask : UrlCredentials.Hide(value);
    }

    /// <summary>Writes .NET's equivalents of Go's memory statistics, under Go's names.</summary>
    private static void WriteMemory(Utf8JsonWriter json)
    {
        var info = GC.GetGCMemoryInfo();
        json.WriteStartObject("memstats");
        var allocated = GC.GetTotalMemory(forceFullCollection: false);
        json.WriteNumber("Alloc", allocated);
        json.WriteNumber("TotalAlloc", GC.GetTotalAllocatedBytes());
        json.WriteNumber("Sys", Environment.WorkingSet);
        json.WriteNumber("HeapAlloc", allocated);
        json.WriteNumber("HeapSys", info.TotalCommittedBytes);
        json.WriteNumber("HeapIdle", info.FragmentedBytes);
        json.WriteNumber("NumGC", GC.CollectionCount(0));
        json.WriteNumber("PauseTotalNs", (long)GC.GetTotalPauseDuration().TotalNanoseconds);
        json.WriteEndObject();
    }

    private static void WriteRaft(Utf8JsonWriter json, ulong member, RaftStatus raft)
    {
        json.WriteStartObject("raft.status");
        json.WriteString("id", Hex(member));
        json.WriteNumber("term", raft.Term);
        json.WriteNumber("commit", raft.Commit);
        json.WriteString("lead", Hex(raft.Leader));
        json.WriteString("raftState", $"State{raft.Role}");
        json.WriteNumber("applied", raft.Applied);
        json.WriteStartObject("progress");
        foreach (var follower in raft.Followers)
        {
            json.WriteStartObject(Hex(follower.Node));
            json.WriteNumber("match", follower.Match);
            json.WriteNumber("next", follower.Next);
            json.WriteString("state", follower.IsInSnapshot ? "StateSnapshot" : "StateReplicate");
            json.WriteEndObject();
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);
}
