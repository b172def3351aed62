// The commands under "lease".
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class LeaseGrantCommand() : CtlCommand("grant", "Creates a lease.", "<ttl>")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "lease grant command needs TTL argument");
        var seconds = CtlException.Parse(() => GoText.ParseInteger(run.Words[0]), why => $"bad TTL ({why})");
        using var connection = await run.ConnectAsync();
        var response = await LeaseId.ExplainAsync("grant", connection.WriteAsync(Rpc.LeaseGrant, new LeaseGrantRequest { TTL = seconds }));
        var line = $"lease {response.ID:x16} granted with TTL({response.TTL}s)";
        run.Print(
            LeaseId.ReplyOf(response, response.Header, response.ID, response.TTL, line, response.Error));
    }
}

internal sealed class LeaseRevokeCommand() : CtlCommand("revoke", "Revokes a lease, and deletes its keys.", "<leaseID>")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "lease revoke command needs 1 argument");
        var id = LeaseId.Parse(run.Words[0]);
        using var connection = await run.ConnectAsync();
        var response = await LeaseId.ExplainAsync("revoke", connection.WriteAsync(Rpc.LeaseRevoke, new LeaseRevokeRequest { ID = id }));
        run.Print(Reply.Of(response, response.Header, output => output.Line($"lease {id:x16} revoked")));
    }
}

internal sealed class LeaseTimeToLiveCommand : CtlCommand
{
    private readonly Flag<bool> _keys = Flag.Switch("keys", "Also print the keys attached to the lease.");

    public LeaseTimeToLiveCommand()
        : base("timetolive", "Shows the remaining time of a lease.", "<leaseID> [options]") => Add(_keys);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "lease timetolive command needs lease ID as argument");
        var id = LeaseId.Parse(run.Words[0]);
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(
            Rpc.LeaseTimeToLive, new LeaseTimeToLiveRequest { ID = id, Keys = run.Get(_keys) });
        run.Print(Reply.Of(response, response.Header, output => output.Line(Describe(response, run.Get(_keys))), fields =>
        {
            fields.Lease("ID", response.ID);
            fields.Field("TTL", response.TTL);
            fields.Field("GrantedTTL", response.GrantedTTL);
            foreach (var key in response.Keys)
            {
                fields.Quoted("Key", key);
            }
        }) with
        {
            Json = json => json.Object(() => json.Fields(response.Header)
                .Name("id").Value(response.ID).Name("ttl").Value(response.TTL).Name("granted-ttl").Value(response.GrantedTTL)
                .Name("keys").Value(response.Keys.Count > 0 ? response.Keys : null)),
        });
    }

    private static string Describe(LeaseTimeToLiveResponse response, bool hasKeys) =>
        response is { GrantedTTL: 0, TTL: -1 }
            ? $"lease {response.ID:x16} already expired"
            : $"lease {response.ID:x16} granted with TTL({response.GrantedTTL}s), remaining({response.TTL}s)"
                + (hasKeys ? $", attached keys([{string.Join(' ', response.Keys.Select(key => key.ToStringUtf8()))}])" : "");
}

internal sealed class LeaseListCommand() : CtlCommand("list", "Lists all leases.")
{
    public override async Task RunAsync(Invocation run)
    {
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(Rpc.LeaseLeases, new LeaseLeasesRequest());
        run.Print(Reply.Of(response, response.Header, output =>
        {
            output.Line($"found {response.Leases.Count} leases");
            output.Lines(response.Leases.Select(lease => $"{lease.ID:x16}"));
        }, fields =>
        {
            foreach (var lease in response.Leases)
            {
                fields.Lease("ID", lease.ID);
            }
        }) with
        {
            Json = json => json.Object(() => json.Fields(response.Header)
                .Name("leases").Array(response.Leases, lease => json.Object(() => json.Name("id").Value(lease.ID)))),
        });
    }
}

internal sealed class LeaseKeepAliveCommand : CtlCommand
{
    private readonly Flag<bool> _once = Flag.Switch("once", "Renew the lease once, and exit.");

    public LeaseKeepAliveCommand()
        : base("keep-alive", "Renews a lease until it is stopped.", "[options] <leaseID>") => Add(_once);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "lease keep-alive command needs lease ID as argument");
        var id = LeaseId.Parse(run.Words[0]);
        using var connection = await run.ConnectAsync();
        var renewal = await connection.Core.RenewAsync(id, CancellationToken.None);
        while (true)
        {
            var response = new LeaseKeepAliveResponse
            {
                Header = renewal.Response.Header.ToWire(),
                ID = id,
                TTL = renewal.Response.Ttl,
            };
            if (response.TTL <= 0)
            {
                if (run.Get(_once))
                {
                    throw new CtlException(ExitCode.BadConnection, "etcdserver: requested lease not found");
                }

                run.Output.Line($"lease {id:x16} expired or revoked.");
                return;
            }

            var line = $"lease {id:x16} keepalived with TTL({response.TTL})";
            run.Print(LeaseId.ReplyOf(response, response.Header, id, response.TTL, line));
            if (run.Get(_once))
            {
                return;
            }

            renewal = await connection.Core.RenewLaterAsync(renewal, CancellationToken.None);
        }
    }
}

internal static class LeaseId
{
    /// <summary>Creates the reply for a lease that was granted or renewed.</summary>
    public static Reply ReplyOf(
        IMessage response, ResponseHeader header, long id, long seconds, string line, string? error = null) =>
        Reply.Of(response, header, output => output.Line(line), fields =>
        {
            fields.Lease("ID", id);
            fields.Field("TTL", seconds);
        }) with
        {
            Json = json => json.Object(() => json.Fields(header)
                .Name("ID").Value(id).Name("TTL").Value(seconds).Optional("Error", error)),
        };

    /// <summary>Reports a failed call in etcdctl's words.</summary>
    public static async Task<T> ExplainAsync<T>(string verb, Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (KvException problem)
        {
            throw new CtlException(ExitCode.Error, $"failed to {verb} lease ({problem.Message})", problem);
        }
    }

    /// <exception cref="CtlException">The text is not an id.</exception>
    public static long Parse(string text) => CtlException.Parse(
        () => GoText.ParseLease(text), why => $"bad lease ID arg ({why}), expecting ID in Hex");
}
