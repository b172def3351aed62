// alarm, defrag, downgrade and version.
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class AlarmCommand(string name) : CtlCommand(name, name == "list" ? "Lists the alarms." : "Clears all alarms.")
{
    public static string Text(AlarmType alarm) => alarm switch
    {
        AlarmType.Nospace => "NOSPACE",
        AlarmType.Corrupt => "CORRUPT",
        _ => "NONE",
    };

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 0, $"alarm {Name} command accepts no arguments");
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(Rpc.Alarm, new AlarmRequest());
        var header = response.Header;
        if (Name == "disarm")
        {
            var cleared = new AlarmResponse();
            foreach (var alarm in response.Alarms)
            {
                var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = alarm.MemberID, Alarm = alarm.Alarm };
                var one = await connection.WriteAsync(Rpc.Alarm, request);
                header = one.Header;
                cleared.Alarms.Add(one.Alarms);
            }

            response = cleared;
        }

        var lines = response.Alarms.Select(alarm => $"memberID:{alarm.MemberID} alarm:{Text(alarm.Alarm)} ");
        run.Print(Reply.Of(response, header, output => output.Lines(lines), fields =>
        {
            foreach (var alarm in response.Alarms)
            {
                fields.Id("MemberID", alarm.MemberID);
                fields.Field("AlarmType", Text(alarm.Alarm));
                fields.Blank();
            }
        }));
    }
}

internal sealed class DefragCommand : CtlCommand
{
    private readonly Flag<bool> _cluster = Flag.Switch("cluster", "Use the endpoints of all members instead of --endpoints.");
    private readonly Flag<string> _directory = Flag.Text("data-dir", "Not supported: use etcdutl defrag for a stopped member of etcd.");

    public DefragCommand()
        : base("defrag", "Releases unused space of members, one after the other.") => Add(_cluster, _directory);

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Get(_directory).Length == 0, "kvctl cannot defragment a data directory: kvnode must be running, and etcd's directory needs etcdutl defrag");
        var settings = await run.SettingsAsync();
        var endpoints = settings.Endpoints;
        if (run.Get(_cluster))
        {
            using var connection = await Connector.OpenAsync(settings);
            var members = await connection.ReadAsync(Rpc.MemberList, new MemberListRequest { Linearizable = true });
            endpoints = [.. members.Members.SelectMany(member => member.ClientURLs)];
        }

        await Connector.FindClusterAsync(settings);
        var failures = 0;
        foreach (var endpoint in endpoints)
        {
            try
            {
                using var member = await Connector.OpenAsync(settings with { Endpoints = [endpoint] });
                await member.WriteAsync(Rpc.Defragment, new DefragmentRequest(), run.Unlimited);
                run.Output.Line($"Finished defragmenting etcd member[{endpoint}]");
                run.Output.Flush();
            }
            catch (KvException problem)
            {
                failures++;
                await Console.Error.WriteLineAsync($"Failed to defragment etcd member[{endpoint}] ({problem.Message})");
            }
        }

        if (failures > 0)
        {
            throw new CtlException(ExitCode.Error, "");
        }
    }
}

internal sealed class DowngradeCommand(string name) : CtlCommand(
    name,
    name switch
    {
        "validate" => "Checks whether the cluster can be downgraded.",
        "enable" => "Lets members of an earlier version join.",
        _ => "Cancels a downgrade.",
    },
    name == "cancel" ? "" : "<target version>")
{
    public override async Task RunAsync(Invocation run)
    {
        var takesVersion = Name != "cancel";
        Invocation.Require(run.Words.Length > 0 || !takesVersion, "TARGET_VERSION not provided");
        Invocation.Require(run.Words.Length == (takesVersion ? 1 : 0), "too many arguments");
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(Rpc.Downgrade, new DowngradeRequest
        {
            Action = Name switch
            {
                "validate" => DowngradeRequest.Types.DowngradeAction.Validate,
                "enable" => DowngradeRequest.Types.DowngradeAction.Enable,
                _ => DowngradeRequest.Types.DowngradeAction.Cancel,
            },
            Version = run.Words.FirstOrDefault() ?? "",
        });
        run.Print(Reply.Of(response, response.Header, output => output.Line(
            $"Downgrade {Name} success, cluster version {response.Version}")));
    }
}

internal sealed class VersionCommand() : CtlCommand("version", "Prints the version.")
{
    public override IReadOnlyList<OutputFormat> Missing => [];

    public override Task RunAsync(Invocation run)
    {
        var release = run.Output.Is36 ? "3.6" : "3.5";
        run.Output.Line($"etcdctl version: {release}.16");
        run.Output.Line($"API version: {release}");
        run.Output.Line($"{Application.Name} version: {typeof(VersionCommand).Assembly.GetName().Version!.ToString(3)}");
        return Task.CompletedTask;
    }
}
