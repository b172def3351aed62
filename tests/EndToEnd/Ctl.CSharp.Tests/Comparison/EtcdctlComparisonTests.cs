using System.Text;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>Runs each command in each output format with kvctl and with Debian's etcdctl 3.5. Two servers, a kvnode and an etcd,
/// get the same commands in the same order, so that even revisions are equal: first etcdctl talks to etcd and kvctl to kvnode,
/// then the other way around.</summary>
[Collection(OneByOne.Name)]
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed partial class EtcdctlComparisonTests(Servers servers) : IClassFixture<Servers>
{
    private const int UnsupportedFormat = 4;

    /// <summary>Commands for every format, and standard input after a bar. {f} is the format, and {lease} the latest lease.</summary>
    private static readonly string[] Commands =
    [
        "put {f} 1", "put {f} 2 --prev-kv", "put {f} --ignore-value --prev-kv", "put {f} -- -x", "put k/{f} <&>\"ü\"\t\\", "put {f} |from stdin",
        "get {f}", "get {f} --hex", "get missing", "get k --prefix", "get k/f --from-key --limit=2", "get k --prefix --keys-only",
        "txn |mod(\"{f}\") > \"0\"\n\nput {f} yes\nget {f}\ndel k/none\n\nput {f} no\n\n", "txn |value(\"{f}\") = \"other\"\n\n\nput {f} no --prev-kv\nget k --prefix\n\n",
        "del k/{f} --prev-kv", "del none", "lease grant 600", "lease grant 600 -w simple", "put leased-{f} 1 --lease={lease}", "lease timetolive {lease}",
        "lease timetolive {lease} --keys", "lease list", "lease keep-alive {lease} --once", "lease revoke {lease}", "lease timetolive {lease}",
        "put w-{f} 1", "watch w-{f} --rev=3 --prev-kv -- false",
        "member add l --learner --peer-urls={peer}", "member list -w simple",
        "member remove {learner}", "member list", "mem li --hex", "endpoint health", "endpoint status", "endpoint hashkv --rev=5", "alarm list",
        "auth status", "role add r-{f}", "role grant-permission r-{f} read a", "role grant-permission r-{f} write a b",
        "role grant-permission r-{f} readwrite k --prefix", "role grant-permission r-{f} read z --from-key", "role get r-{f}", "role list",
        "user add u-{f}:pw", "user passwd u-{f} --interactive=false |secret\n", "user grant-role u-{f} r-{f}", "user get u-{f}", "user get u-{f} --detail",
        "user list", "user revoke-role u-{f} r-{f}", "role revoke-permission r-{f} a", "user delete u-{f}", "role delete r-{f}",
    ];

    /// <summary>Commands whose output has no formats, and errors.</summary>
    private static readonly string[] Others =
    [
        // Flags before their command
        "--prefix=true --limit 1 get k", "--rev 3 --prefix=true get simple", "--prev-kv=true put simple again", "endpoint --cluster health",
        "member --peer-urls {peer} --learner=true add l", "member list", "member remove {learner}",

        // Words that parsers of command lines give a meaning, and an empty key
        "put  x", "get  --prefix --limit=1", "put a:b c=d=", "get a:b", "put @a [b]", "get @a", "put flag --prev-kv true", "get --limit 1 -w=simple flag",
        "put nothing --ignore-value", "put a v --lease=77", "get k/a k/t", "get k --prefix --print-value-only", "get k --prefix --sort-by=VALUE --order=DESCEND",
        "get k --prefix --sort-by=CREATE", "get --prefix --rev=3 simple", "get simple --rev=99999", "get simple --consistency=s",
        "txn |create(\"x\") = \"0\"\nversion(\"x\") < \"1\"\n\nget \"k\"\n\n\n", "txn |\nput d 1\nput d 2\n\n\n", "txn -i |\nget simple\n\n\n", "del k/ --prefix --prev-kv",
        "lease revoke 99", "lease keep-alive --once 99",
        "member add l --learner --peer-urls={peer}", "member promote {learner}",
        "member remove {learner}", "member remove {learner}", "move-leader 77", "endpoint health --cluster", "endpoint hashkv --cluster --rev=5", "alarm disarm",
        "defrag", "defrag --cluster", "compaction 3", "compaction 3", "compaction 99999", "get simple --rev=2", "watch simple --rev=2",
        "auth enable", "role add r", "role add r", "role grant-permission nobody read a", "role get nobody",
        "user add n --no-password", "user add n --no-password", "user add p --new-user-password=x", "user add s --interactive=false |secret\n",
        "user grant-role n nobody", "user get nobody", "user revoke-role n r", "role grant-permission r readwrite a b", "role revoke-permission r a",
        "role revoke-permission r a b", "role grant-permission r read k --prefix", "role revoke-permission r k --prefix",
        "role grant-permission r read k --from-key", "role revoke-permission r k --from-key",
        "role revoke-permission r  --from-key", "user add empty --interactive=false |\n",
        "user delete n", "user delete p", "user delete s", "user delete s", "role delete r", "role delete r",
        "user add root:pw", "auth enable", "get a", "--user=root:bad get a", "--user=root:pw get a", "--user=root --password=pw get a",
        "--user=root:pw auth disable", "--user=root:pw get a", "user delete root", "role delete root",
    ];

    /// <summary>Mistakes that are found without a server.</summary>
    private static readonly string[] Mistakes =
    [
        "get --order=x a", "get --sort-by=x a", "get --consistency=x a", "get", "get a b --prefix", "get a --prefix --from-key", "get a -w x",
        "get a --keys-only --count-only", "put", "put a b --lease=zz", "put a b --ignore-value", "del", "del a b c", "txn a",
        "txn |nonsense\n\n\n\n", "txn |mod(\"a\") > \"x\"\n\n\n\n", "txn |\nput a\n\n\n", "txn |\nfoo a b\n\n\n", "txn |\n",
        "lease grant", "lease grant x", "lease revoke zz", "lease timetolive", "lease keep-alive", "member add", "member add a", "member add a b",
        "member remove", "member remove zz", "member update 1", "member promote", "move-leader", "move-leader zz", "alarm list x", "alarm disarm x",
        "compaction x", "compaction", "watch", "watch a b --prefix", "watch a --", "elect", "elect a", "elect a b -l", "lock", "make-mirror",
        "role list x", "role add", "role get", "role delete", "role grant-permission", "role grant-permission r foo a", "role revoke-permission r",
        "user add", "user add :x", "user delete", "user get", "user list x", "user grant-role a", "user revoke-role a", "auth enable x", "snapshot save",
        "check perf --load=z", "check datascale --load=z", "--cert= get a",
    ];

    private int _commandCount;

    [Fact]
    public async Task Every_command_prints_the_same_as_etcdctl()
    {
        var differences = new StringBuilder();
        var first = new Pair(new Side(servers.EtcdUrl), new Side(servers.KvUrl));
        foreach (var mistake in Mistakes)
        {
            await CompareAsync(first, mistake, "simple", differences);
        }

        foreach (var pair in new[] { first, new Pair(first.Kvctl, first.Etcdctl) })
        {
            foreach (var format in new[] { "simple", "json", "fields", "protobuf", "table" })
            {
                foreach (var command in Commands.Where(command => Exists(command, format)))
                {
                    await CompareAsync(pair, command, format, differences);
                }
            }

            foreach (var command in Others)
            {
                await CompareAsync(pair, command, "simple", differences);
            }
        }

        // etcdctl leaves the lease of a lock behind.
        await CompareAsync(first, "lock l true", "simple", differences);
        await CompareAsync(first, "lock l false", "simple", differences);
        Assert.True(differences.Length == 0, differences.ToString());
    }

    private async Task CompareAsync(Pair pair, string command, string format, StringBuilder mistakes)
    {
        // etcd derives a member's id from its URL and the current second, and refuses a removed member's id.
        var peer = $"http://127.0.{++_commandCount / 256}.{_commandCount % 256}:1";
        command = command.Replace("{peer}", peer, StringComparison.Ordinal);
        var parts = command.Replace("{f}", format, StringComparison.Ordinal).Split('|', 2);
        var (line, input) = (parts[0].TrimEnd(), parts.ElementAtOrDefault(1) ?? "");
        var running = RunEtcdctlAsync(input, pair.Etcdctl.Arguments(line, format));
        var ours = await InProcess.RunAsync(input, pair.Kvctl.Arguments(line, format));
        var theirs = await running;
        var (expected, actual) = (Text(line, format, theirs.Output), Text(line, format, ours.Output));
        var isOurs = format is "fields" or "protobuf" && theirs.ExitCode == UnsupportedFormat && ours.ExitCode == 0;
        if (!isOurs && Sorted(line, $"{theirs.ExitCode} {Neutral(expected)}{Errors(theirs.Error)}") != Sorted(line, $"{ours.ExitCode} {Neutral(actual)}{Errors(ours.Error)}"))
        {
            mistakes.Append($"""

                {line} -w {format}
                etcdctl: {theirs.ExitCode} {Neutral(expected)}{Errors(theirs.Error)}
                kvctl:   {ours.ExitCode} {Neutral(actual)}{Errors(ours.Error)}

                """);
        }

        pair.Etcdctl.Learn(expected);
        pair.Kvctl.Learn(actual);
        if (ours.ExitCode == UnsupportedFormat && format is "table" or "protobuf")
        {
            // etcdctl made the change before it found out that the command does not have this format.
            await InProcess.RunAsync(input, pair.Kvctl.Arguments(line, "simple"));
        }
    }

    /// <summary>Returns whether the output in this format can be compared. etcdctl prints the user's name before it fails.</summary>
    private static bool Exists(string command, string format) =>
        format != "table" || !command.EndsWith("--detail", StringComparison.Ordinal);

    /// <summary>Members are in the order of their ids, which are random.</summary>
    private static string Sorted(string line, string text) =>
        line.StartsWith("member", StringComparison.Ordinal) ? string.Concat(text.Order()) : text;

    private static async Task<(int ExitCode, byte[] Output, string Error)> RunEtcdctlAsync(string input, string[] arguments)
    {
        using var command = new RunningCommand([Tools.NewEtcdCtl, .. arguments]);
        await command.TypeAsync(input);
        return await command.FinishAsync();
    }

    /// <summary>Shows protobuf messages as text. With --detail, one follows after a line of text.</summary>
    private static string Text(string line, string format, byte[] output)
    {
        var start = output is [0x08 or 0x0a, ..] ? 0 : output.AsSpan().IndexOf("\n\n"u8) + 2;
        if (format != "protobuf" || start == 1)
        {
            return Encoding.UTF8.GetString(output);
        }

        var message = ProtobufText.Show(output.AsSpan(start));
        // Of leases, etcdctl prints only the header.
        return Encoding.UTF8.GetString(output, 0, start) + (
            !line.StartsWith("lease", StringComparison.Ordinal) ? message
            : output[0] == 0x08 ? $"1{{{message}}}"
            : message[..(message.IndexOf('}', StringComparison.Ordinal) + 1)]);
    }

    private string Errors(string error) =>
        Neutral(string.Join('\n', error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Distinct()));

    private string Neutral(string text)
    {
        text = Number().Replace(servers.Neutral(text), "ID");
        text = FailedProgram().Replace(text, "FAILED");
        text = Left().Replace(text, "$1LEFT");
        text = Changing().Replace(text, "$1N");
        text = HeaderTerm().Replace(text, "$1 4:TERM");
        return Positions().Replace(text, "$1, TERM, INDEX, APPLIED,");
    }

    [GeneratedRegex(@"\b[0-9]{15,20}\b")]
    private static partial Regex Number();

    /// <summary>The error after the program of a watch has failed, which is how these tests end a watch.</summary>
    [GeneratedRegex(@"command \[""false""\] error \(exit status 1\)|Error: command false failed with exit code 1")]
    private static partial Regex FailedProgram();

    /// <summary>The remaining seconds of a lease of 600 seconds.</summary>
    [GeneratedRegex("(remaining\\(|\"ttl\":|\"TTL\" : )5[0-9][0-9]")]
    private static partial Regex Left();

    [GeneratedRegex(@"(1\{1:ID 2:ID(?: 3:\d+)?) 4:\d+")]
    private static partial Regex HeaderTerm();

    [GeneratedRegex("((?:true|false), (?:true|false)), [^,]+, [^,]+, [^,]+,")]
    private static partial Regex Positions();

    /// <summary>What differs between the servers: durations, and the positions in their logs.</summary>
    [GeneratedRegex(
        "(\"(?:took|Took|RaftIndex|RaftTerm|RaftAppliedIndex|DBSize|dbSizeInUse|version|Version)\" ?: ?|\\| (?=[0-9.]+[mµ]?s \\|))[^,\n} ]+")]
    private static partial Regex Changing();

    private sealed record Pair(Side Etcdctl, Side Kvctl);

    /// <summary>One of the programs with its server, and the ids that the server has given it.</summary>
    private sealed partial class Side(string url)
    {
        private readonly Dictionary<string, string> _ids = new() { ["{lease}"] = "1", ["{learner}"] = "1" };

        public string[] Arguments(string line, string format)
        {
            foreach (var (name, id) in _ids)
            {
                line = line.Replace(name, id, StringComparison.Ordinal);
            }

            // A line may have its own format, and kvctl refuses a second one.
            string[] flag = line.Contains(" -w", StringComparison.Ordinal) ? [] : ["-w", format];
            return KvCtl.WithLimits([$"--endpoints={url}", .. flag, .. line.Split(' ')]);
        }

        /// <summary>Remembers the ids in a response in the simple format.</summary>
        public void Learn(string output)
        {
            foreach (var name in new[] { "lease", "learner" })
            {
                if (NewId().Match(output).Groups[name] is { Success: true } id)
                {
                    _ids[$"{{{name}}}"] = id.Value;
                }
            }
        }

        [GeneratedRegex(@"^lease (?<lease>\w+) granted|^Member +(?<learner>\w+) added|^(?<learner>\w+), unstarted,", RegexOptions.Multiline)]
        private static partial Regex NewId();
    }
}
