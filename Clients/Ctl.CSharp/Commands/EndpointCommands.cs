// The commands under "endpoint". Each sends requests to all given members.
using System.CommandLine;
using System.Diagnostics;
using Kv.Common.Options;
using Kv.Common.Protos;
using Kv.Common.V2;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

/// <summary>A command that sends a separate request to each member.</summary>
internal abstract class EndpointCommand(string name, string help, Flag<bool> cluster) : CtlCommand(name, help)
{
    public override IReadOnlyList<OutputFormat> Missing => [OutputFormat.Protobuf];

    /// <summary>Creates the group of commands, with their common flag.</summary>
    public static Command CreateGroup()
    {
        var all = Flag.Switch("cluster", "Use the endpoints of all members instead of --endpoints.");
        Command[] commands =
            [new EndpointHealthCommand(all), new EndpointStatusCommand(all), new EndpointHashCommand(all)];
        return new CommandGroup("endpoint", "Shows the state of members.", commands).With(all);
    }

    /// <summary>Returns the settings for a connection to each member.</summary>
    protected async Task<IReadOnlyList<ClientSettings>> MembersAsync(Invocation run)
    {
        var settings = await run.SettingsAsync();
        var endpoints = settings.Endpoints;
        if (run.Get(cluster))
        {
            // Listing members may work without a login, but not in every release.
            using var connection = await Connector.OpenAsync(settings);
            try
            {
                var list = await connection.ReadAsync(Rpc.MemberList, new MemberListRequest { Linearizable = true });
                endpoints = [.. list.Members.SelectMany(member => member.ClientURLs)];
            }
            catch (KvException problem)
            {
                throw new CtlException(ExitCode.Error, $"failed to fetch endpoints from etcd cluster member list: {problem.Message}", problem);
            }
        }

        await Connector.FindClusterAsync(settings);
        return [.. endpoints.Select(endpoint => settings with { Endpoints = [endpoint] })];
    }

    /// <summary>Calls all members at the same time. Writes the reasons of failures to standard error.</summary>
    protected static async Task<(List<(string Endpoint, T Response)> Responses, KvException? Failure)> AskAsync<T>(
        IReadOnlyList<ClientSettings> members, string what, Func<Connection, Task<T>> ask)
    {
        var asked = members.Select(async member =>
        {
            try
            {
                using var connection = await Connector.OpenAsync(member);
                return (Response: await ask(connection), Failure: (KvException?)null);
            }
            catch (KvException problem)
            {
                return (default!, problem);
            }
        }).ToList();
        var responses = new List<(string, T)>();
        KvException? failure = null;
        foreach (var (member, answer) in members.Zip(await Task.WhenAll(asked)))
        {
            if (answer.Failure is null)
            {
                responses.Add((member.Endpoints[0], answer.Response));
                continue;
            }

            failure = answer.Failure;
            await Console.Error.WriteLineAsync($"Failed to get the {what} of endpoint {member.Endpoints[0]} ({Reason(failure, member)})");
        }

        return (responses, failure);
    }

    /// <summary>Returns the message without the endpoint, which the line already names.</summary>
    protected static string Reason(KvException problem, ClientSettings member) =>
        problem.Message.Replace($"{member.Endpoints[0]}: ", "", StringComparison.Ordinal);
}

/// <summary><c>endpoint health</c>: checks that each member can answer a linearizable read, and
/// reports no problem.</summary>
internal sealed class EndpointHealthCommand(Flag<bool> cluster)
    : EndpointCommand("health", "Checks whether each member can serve requests.", cluster)
{
    public override async Task RunAsync(Invocation run)
    {
        var members = await MembersAsync(run);
        var checks = await Task.WhenAll(members.Select(CheckAsync));
        run.Print(new Reply
        {
            Simple = output =>
            {
                foreach (var check in checks)
                {
                    if (check.Error.Length == 0)
                    {
                        output.Line($"{check.Endpoint} is {output.Paint("healthy", Color.Green)}: successfully committed proposal: took = {check.Took}");
                    }
                    else
                    {
                        Console.Error.WriteLine($"{check.Endpoint} is {output.Paint("unhealthy", Color.Red)}: failed to commit proposal: {check.Error}");
                    }
                }
            },
            Json = json => json.Array(checks, check => json.Object(() =>
            {
                json.Name("endpoint").Value(check.Endpoint).Name("health").Value(check.Error.Length == 0).Name("took").Value(check.Took);
                json.Optional("error", check.Error.Length > 0 ? check.Error : null);
            })),
            Fields = fields =>
            {
                foreach (var check in checks)
                {
                    fields.Quoted("Endpoint", check.Endpoint);
                    fields.Field("Health", check.Error.Length == 0);
                    fields.Field("Took", check.Took);
                    fields.Field("Error", check.Error);
                    fields.Blank();
                }
            },
            Table = new Table(
                ["endpoint", "health", "took", "error"],
                [.. checks.Select(check => (string[])[check.Endpoint, check.Error.Length == 0 ? "true" : "false", check.Took, check.Error])]),
        });
        if (checks.Any(check => check.Error.Length > 0))
        {
            throw new CtlException(ExitCode.Error, "unhealthy cluster");
        }
    }

    private static async Task<Check> CheckAsync(ClientSettings member)
    {
        var clock = Stopwatch.StartNew();
        var error = "";
        try
        {
            using var connection = await Connector.OpenAsync(member);
            clock.Restart();
            try
            {
                await connection.ReadAsync(Rpc.Range, new RangeRequest { Key = RawText.Encode("health") });
            }
            catch (KvException problem) when (problem.Message.EndsWith("permission denied", StringComparison.Ordinal))
            {
                // The linearizable read has already detected this.
            }

            var alarms = await connection.ReadAsync(Rpc.Alarm, new AlarmRequest());
            var status = await ReadStatusAsync(connection);
            // An alarm may concern only another member, which a verdict takes into account.
            error = alarms.Alarms.Count > 0 && status.Verdict is not { Problems.Count: 0 }
                ? $"Active Alarm(s): {string.Concat(alarms.Alarms.Select(alarm => $"{AlarmCommand.Text(alarm.Alarm)} "))}"
                : string.Join("; ", status.Verdict?.Problems ?? status.Errors);
        }
        catch (KvException problem)
            when (problem.Message.EndsWith("user name is empty", StringComparison.Ordinal))
        {
            error = await OpenHealthCheck.FindProblemAsync(member);
        }
        catch (KvException problem)
        {
            error = Reason(problem, member);
        }

        return new Check(member.Endpoints[0], GoTime.Duration(clock.Elapsed), error);
    }

    /// <summary>Returns an empty status if the user may not read it, because etcd requires root.</summary>
    private static async Task<StatusResponse> ReadStatusAsync(Connection connection)
    {
        try
        {
            return await connection.ReadAsync(Rpc.Status, new StatusRequest());
        }
        catch (KvException problem)
            when (problem.Message.EndsWith("permission denied", StringComparison.Ordinal))
        {
            return new StatusResponse();
        }
    }

    private sealed record Check(string Endpoint, string Took, string Error);
}

internal sealed class EndpointStatusCommand(Flag<bool> cluster)
    : EndpointCommand("status", "Shows the version, size and Raft state of each member.", cluster)
{
    private static readonly Column[] Columns =
    [
        new("ID", status => $"{status.Header.MemberId:x}"),
        new("version", status => status.Version),
        new("storage version", status => status.StorageVersion, IsOnly36: true),
        new("db size", status => GoSize.Show(status.DbSize)),
        new("in use", status => GoSize.Show(status.DbSizeInUse), IsOnly36: true),
        new("percentage not in use", status => $"{UnusedPercent(status)}%", IsOnly36: true),
        new("quota", status => GoSize.Show(status.DbSizeQuota), IsOnly36: true),
        new("is leader", status => Boolean(status.Leader == status.Header.MemberId)),
        new("is learner", status => Boolean(status.IsLearner)),
        new("raft term", status => $"{status.RaftTerm}"),
        new("raft index", status => $"{status.RaftIndex}"),
        new("raft applied index", status => $"{status.RaftAppliedIndex}"),
        new("errors", status => string.Join(", ", status.Errors)),
        new("downgrade target version", status => status.DowngradeInfo?.TargetVersion ?? "", IsOnly36: true),
        new("downgrade enabled", status => Boolean(status.DowngradeInfo?.Enabled ?? false), IsOnly36: true),
    ];

    public override async Task RunAsync(Invocation run)
    {
        var (found, failure) = await AskAsync(
            await MembersAsync(run), "status",
            connection => connection.ReadAsync(Rpc.Status, new StatusRequest()));
        foreach (var warning in found.SelectMany(one => one.Response.Warnings).Distinct())
        {
            await Console.Error.WriteLineAsync($"Warning: {warning}");
        }

        foreach (var (_, status) in found)
        {
            // Scripts parse this output, so it has only the fields of etcd.
            (status.EqualToEtcdAt, status.LeaderPriority, status.Verdict) = (0, 0, null);
            status.Warnings.Clear();
            status.ReplacedClusters.Clear();
            if (!run.Output.Is36)
            {
                (status.StorageVersion, status.DbSizeQuota, status.DowngradeInfo) = ("", 0, null);
            }
        }

        var columns = Array.FindAll(Columns, column => run.Output.Is36 || !column.IsOnly36);
        var table = new Table(
            ["endpoint", .. columns.Select(column => column.Heading)],
            [.. found.Select(one => (string[])[one.Endpoint, .. columns.Select(c => c.Cell(one.Response))])]);
        run.Print(new Reply
        {
            Simple = table.WriteSimple,
            Table = table,
            Json = json => json.Array(found, one => json.Object(() => json.Name("Endpoint").Value(one.Endpoint).Name("Status").Message(one.Response))),
            Fields = fields =>
            {
                foreach (var (endpoint, status) in found)
                {
                    fields.Header(status.Header);
                    fields.Quoted("Version", status.Version);
                    fields.Only36?.Quoted("StorageVersion", status.StorageVersion);
                    fields.Field("DBSize", status.DbSize);
                    fields.Only36?.Field("DBSizeInUse", status.DbSizeInUse);
                    fields.Only36?.Field("DBSizeQuota", status.DbSizeQuota);
                    fields.Field("Leader", status.Leader);
                    fields.Field("IsLearner", status.IsLearner);
                    fields.Field("RaftIndex", status.RaftIndex);
                    if (!run.Output.Is36)
                    {
                        // The header has it as well.
                        fields.Field("RaftTerm", status.RaftTerm);
                    }

                    fields.Field("RaftAppliedIndex", status.RaftAppliedIndex);
                    fields.Field("Errors", $"[{string.Join(' ', status.Errors)}]");
                    fields.Quoted("Endpoint", endpoint);
                    fields.Only36?.Quoted(
                        "DowngradeTargetVersion", status.DowngradeInfo?.TargetVersion ?? "");
                    fields.Only36?.Field("DowngradeEnabled", status.DowngradeInfo?.Enabled ?? false);
                    fields.Blank();
                }
            },
        });
        if (failure is not null)
        {
            throw new CtlException(ExitCode.Error, "", failure);
        }
    }

    private static long UnusedPercent(StatusResponse status) =>
        status.DbSize == 0 ? 0 : 100 - (status.DbSizeInUse * 100 / status.DbSize);

    private static string Boolean(bool value) => value ? "true" : "false";

    private sealed record Column(string Heading, Func<StatusResponse, string> Cell, bool IsOnly36 = false);
}

/// <summary><c>endpoint hashkv</c>: shows the hash of each member's keys, which must be equal.</summary>
internal sealed class EndpointHashCommand : EndpointCommand
{
    private readonly Flag<long> _revision = Flag.Number("rev", "Hash the history up to this revision; 0 for all.");

    public EndpointHashCommand(Flag<bool> cluster)
        : base("hashkv", "Shows the hash of each member's keys and history.", cluster) => Add(_revision);

    public override async Task RunAsync(Invocation run)
    {
        var request = new HashKVRequest { Revision = run.Get(_revision) };
        var (found, failure) = await AskAsync(
            await MembersAsync(run), "hash",
            connection => connection.ReadAsync(Rpc.HashKV, request));
        foreach (var (_, hash) in found)
        {
            hash.HashRevision = run.Output.Is36 ? hash.HashRevision : 0;
        }

        var table = new Table(
            run.Output.Is36 ? ["endpoint", "hash", "hash_revision"] : ["endpoint", "hash"],
            [.. found.Select(one => (string[])
            [
                one.Endpoint, $"{one.Response.Hash}", .. run.Output.Is36 ? [$"{one.Response.HashRevision}"] : Array.Empty<string>(),
            ])]);
        run.Print(new Reply
        {
            Simple = table.WriteSimple,
            Table = table,
            Json = json => json.Array(found, one => json.Object(() => json.Name("Endpoint").Value(one.Endpoint).Name("HashKV").Message(one.Response))),
            Fields = fields =>
            {
                foreach (var (endpoint, hash) in found)
                {
                    fields.Header(hash.Header);
                    fields.Quoted("Endpoint", endpoint);
                    fields.Field("Hash", hash.Hash);
                    fields.Only36?.Field("HashRevision", hash.HashRevision);
                    fields.Blank();
                }
            },
        });
        if (failure is not null)
        {
            throw new CtlException(ExitCode.Error, failure.Message, failure);
        }
    }
}
