using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Ctl.Supervision;

namespace Kv.Ctl.V2;

internal static class V2Keys
{
    private const string Path = "/v2/keys";
    private const string KeyRequired = "key required";

    public static IEnumerable<Command> Commands =>
    [
        new V2Command("get", "Prints the value of a key.", "<key>", GetAsync, Sort(), Quorum()),
        new V2Command("ls", "Lists a directory.", "[key]", ListAsync, Sort(), Quorum(), Recursive(), Flag.Switch("p", "Append a slash to directories.", letter: "p")),
        new V2Command("set", "Sets the value of a key.", "<key> <value>", run => SetAsync(run, null), Life(),
            Flag.Text("swap-with-value", "Set only if this is the current value."), Flag.Number("swap-with-index", "Set only if this is the index of the current value.")),
        new V2Command("mk", "Creates a key.", "<key> <value>", MakeAsync, Life(), Flag.Switch("in-order", "Create a key with the next number in the directory.")),
        new V2Command("update", "Changes the value of an existing key.", "<key> <value>", run => SetAsync(run, true), Life()),
        new V2Command("mkdir", "Creates a directory.", "<key>", run => SetDirectoryAsync(run, false), Life()),
        new V2Command("setdir", "Creates a directory, or changes its time to live.", "<key>", run => SetDirectoryAsync(run, null), Life()),
        new V2Command("updatedir", "Changes the time to live of a directory.", "<key>", run => SetDirectoryAsync(run, true), Life()),
        new V2Command("rm", "Deletes a key or directory.", "<key>", run => RemoveAsync(run, run.Get<bool>("--dir")), Recursive(),
            Flag.Switch("dir", "Also delete an empty directory."), Flag.Text("with-value", "Delete only if this is the current value."),
            Flag.Number("with-index", "Delete only if this is the index of the current value.")),
        new V2Command("rmdir", "Deletes an empty directory.", "<key>", run => RemoveAsync(run, true)),
        new V2Command("watch", "Prints the next change to a key.", "<key>", WatchAsync, Recursive(), After(), Flag.Switch("forever", "Print all changes until Ctrl+C.", letter: "f")),
        new V2Command("exec-watch", "Runs a program for each change to a key.", "<key> <program> [arguments...]", RunForChangesAsync, Recursive(), After()),
    ];

    private static Flag<bool> Sort() => Flag.Switch("sort", "Sort the keys.");

    private static Flag<bool> Quorum() => Flag.Switch("quorum", "Read the latest value, which needs a quorum.", letter: "q");

    private static Flag<bool> Recursive() => Flag.Switch("recursive", "Include everything below.", letter: "r");

    private static Flag<long> Life() => Flag.Number("ttl", "Time to live in seconds; 0 for no expiry.");

    private static Flag<long> After() => Flag.Number("after-index", "Start with the first change after this index.");

    private static async Task GetAsync(V2Run run)
    {
        var response = await ReadAsync(run, run.Word(0, KeyRequired), isRecursive: false);
        if (response["node"]!["dir"] is not null)
        {
            await Console.Error.WriteLineAsync($"{response["node"]!["key"]}: is a directory");
            throw V2Run.Fail("");
        }

        Print(run, response);
    }

    private static async Task ListAsync(V2Run run)
    {
        var node = (await ReadAsync(run, run.Words.FirstOrDefault() ?? "/", run.Get<bool>("--recursive")))["node"]!;
        if (node["dir"] is null)
        {
            run.Output.Line($"{node["key"]}");
        }

        Below(node);

        void Below(JsonNode directory)
        {
            foreach (var child in directory["nodes"] as JsonArray ?? [])
            {
                run.Output.Line($"{child!["key"]}{(child["dir"] is not null && run.Get<bool>("--p") ? "/" : "")}");
                Below(child);
            }
        }
    }

    private static async Task<JsonNode> ReadAsync(V2Run run, string key, bool isRecursive) => (await run.Client.SendAsync(
        HttpMethod.Get, Target(key, ("quorum", run.Get<bool>("--quorum")), ("recursive", isRecursive), ("sorted", run.Get<bool>("--sort")))))!;

    private static async Task SetAsync(V2Run run, bool? mustExist) => Print(run, await WriteAsync(
        run, HttpMethod.Put, mustExist, ("value", Value(run)),
        ("prevValue", mustExist is null ? run.Get<string>("--swap-with-value") : ""),
        ("prevIndex", mustExist is null ? Text(run.Get<long>("--swap-with-index")) : "")));

    private static async Task MakeAsync(V2Run run) => Print(run, run.Get<bool>("--in-order")
        ? await WriteAsync(run, HttpMethod.Post, null, ("value", Value(run)))
        : await WriteAsync(run, HttpMethod.Put, false, ("value", Value(run))));

    private static async Task SetDirectoryAsync(V2Run run, bool? mustExist)
    {
        run.Word(0, KeyRequired);
        await WriteAsync(run, HttpMethod.Put, mustExist, ("dir", "true"));
    }

    private static async Task<JsonNode> WriteAsync(V2Run run, HttpMethod method, bool? mustExist, params (string Name, string Value)[] fields)
    {
        var form = fields.Append(("ttl", Text(run.Get<long>("--ttl"))))
            .Append(("prevExist", mustExist switch { true => "true", false => "false", _ => "" }))
            .Where(field => field.Item2.Length > 0 || field.Item1 == "value")
            .ToDictionary(field => field.Item1, field => field.Item2);
        return (await run.Client.SendAsync(method, Target(run.Words[0]), () => new FormUrlEncodedContent(form)))!;
    }

    private static async Task RemoveAsync(V2Run run, bool isDirectory)
    {
        var key = run.Word(0, KeyRequired);
        var isPlain = run.Parsed.CommandResult.Command.Name == "rm";
        var response = (await run.Client.SendAsync(HttpMethod.Delete, Target(
            key, ("dir", isDirectory), ("recursive", isPlain && run.Get<bool>("--recursive")),
            ("prevValue", isPlain ? run.Get<string>("--with-value") : ""), ("prevIndex", isPlain ? run.Get<long>("--with-index") : 0))))!;
        if (response["node"]!["dir"] is null)
        {
            Print(run, response);
        }
    }

    private static async Task WatchAsync(V2Run run)
    {
        await foreach (var response in ChangesAsync(run, run.Word(0, KeyRequired)))
        {
            if (response["node"]!["dir"] is not null)
            {
                continue;
            }

            if (run.Get<bool>("--recursive"))
            {
                run.Output.Line($"[{response["action"]}] {response["node"]!["key"]}");
            }

            Print(run, response);
            run.Output.Flush();
            if (!run.Get<bool>("--forever"))
            {
                return;
            }
        }
    }

    private static async Task RunForChangesAsync(V2Run run)
    {
        V2Run.Require(run.Words.Length >= 2, "key and command to exec required");
        await foreach (var response in ChangesAsync(run, run.Words[0]))
        {
            var node = response["node"]!;
            if (node["dir"] is not null)
            {
                await Console.Error.WriteLineAsync($"Ignored dir {node["key"]} change");
                continue;
            }

            await Subprocess.RunAsync(run.Words[1..], new Dictionary<string, string?>
            {
                ["ETCD_WATCH_ACTION"] = $"{response["action"]}",
                ["ETCD_WATCH_MODIFIED_INDEX"] = $"{node["modifiedIndex"]}",
                ["ETCD_WATCH_KEY"] = $"{node["key"]}",
                ["ETCD_WATCH_VALUE"] = $"{node["value"]}",
            }, hasInput: false);
        }
    }

    private static async IAsyncEnumerable<JsonNode> ChangesAsync(V2Run run, string key)
    {
        // Unlike the watch of the v3 API, this one counts Ctrl+C as a success.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit((int)ExitCode.Success));
        var after = run.Get<long>("--after-index");
        var next = after == 0 ? 0 : after + 1;
        while (true)
        {
            var response = await run.Client.SendAsync(
                HttpMethod.Get, Target(key, ("wait", true), ("recursive", run.Get<bool>("--recursive")), ("waitIndex", next)), isWatch: true);
            if (response is not null)
            {
                next = (long)response["node"]!["modifiedIndex"]! + 1;
                yield return response;
            }
        }
    }

    private static void Print(V2Run run, JsonNode response)
    {
        var (node, previous) = (response["node"]!, response["prevNode"]);
        var isDeletion = (string?)response["action"] == "delete";
        switch (run.Format)
        {
            case "simple":
                run.Output.Line(isDeletion ? $"PrevNode.Value: {previous?["value"]}" : $"{node["value"]}");
                break;
            case "extended":
                run.Output.Line($"Key: {node["key"]}");
                run.Output.Line($"Created-Index: {node["createdIndex"]}");
                run.Output.Line($"Modified-Index: {node["modifiedIndex"]}");
                if (previous is not null)
                {
                    run.Output.Line($"PrevNode.Value: {previous["value"]}");
                }

                run.Output.Line($"TTL: {node["ttl"] ?? 0}");
                run.Output.Line($"Index: {run.Client.Index}");
                if (!isDeletion)
                {
                    run.Output.Line();
                    run.Output.Line($"{node["value"]}");
                }

                break;
            case "json":
                var json = new GoJson();
                json.Object(() =>
                {
                    json.Name("action").Value((string?)response["action"]);
                    Node(json.Name("node"), node);
                    Node(json.Name("prevNode"), previous);
                });
                run.Output.Line(json.ToString());
                break;
            default:
                Console.Error.WriteLine($"Unsupported output format: {run.Format}");
                break;
        }
    }

    private static void Node(GoJson json, JsonNode? node)
    {
        if (node is null)
        {
            json.Value(null);
            return;
        }

        json.Object(() =>
        {
            json.Name("key").Value((string?)node["key"] ?? "");
            json.Optional("dir", node["dir"] is null ? null : true);
            json.Name("value").Value((string?)node["value"] ?? "");
            json.Name("nodes");
            if (node["nodes"] is JsonArray below)
            {
                json.Array(below, child => Node(json, child));
            }
            else
            {
                json.Value(null);
            }

            json.Name("createdIndex").Value((long?)node["createdIndex"] ?? 0);
            json.Name("modifiedIndex").Value((long?)node["modifiedIndex"] ?? 0);
            if (node["expiration"] is { } expiration)
            {
                json.Name("expiration").Value((string?)expiration).Name("ttl").Value((long?)node["ttl"] ?? 0);
            }
        });
    }

    private static string Value(V2Run run)
    {
        run.Word(0, KeyRequired);
        if (run.Words.Length > 1)
        {
            return run.Words[1];
        }

        using var input = StandardInput.OpenData().AsText();
        return input.ReadToEnd() is { Length: > 0 } text ? text : throw V2Run.Fail("value required");
    }

    private static string Target(string key, params (string Name, object Value)[] query) =>
        Path + string.Concat($"/{key.Trim('/')}".Split('/').Skip(1).Select(part => $"/{Uri.EscapeDataString(part)}"))
        + string.Concat(query.Where(part => part.Value is not (false or "" or 0L))
            .Select((part, i) => $"{(i == 0 ? '?' : '&')}{part.Name}={Uri.EscapeDataString(part.Value is true ? "true" : $"{part.Value}")}"));

    private static string Text(long number) => number == 0 ? "" : $"{number}";
}
