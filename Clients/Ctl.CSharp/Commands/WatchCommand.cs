using System.Collections.Concurrent;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Ctl.Supervision;
using WatchCreateRequest = Kv.Client.Core.Messages.WatchCreateRequest;

namespace Kv.Ctl.Commands;

internal sealed class WatchCommand : CtlCommand
{
    /// <summary>Each watch of --interactive uses memory until the command ends.</summary>
    private const int WatchesMax = 10_000;

    private readonly Flag<bool> _interactive = Flag.Switch("interactive", "Read watch commands from standard input.", letter: "i");
    private readonly Flag<bool> _prefix = Flag.Switch("prefix", "Watch all keys that start with the given key.");
    private readonly Flag<long> _revision = Flag.Number("rev", "Start with the changes of this revision.");
    private readonly Flag<bool> _previous = Flag.Switch("prev-kv", "Also print the value before the change.");
    private readonly Flag<bool> _progress = Flag.Switch("progress-notify", "Report the revision periodically while nothing changes.");
    private readonly Flag<bool> _oneLine = Flag.Switch("one-line", "Print type, key and value of a change on one line, separated by tabs.");

    public WatchCommand()
        : base("watch", "Prints changes to keys as they happen.", "[options] [key] [range_end] [-- program arguments...]") =>
        Add(_interactive, _prefix, _revision, _previous, _progress, _oneLine);

    public override string Details => """
        A program after -- runs for each change, with ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE,
        ETCD_WATCH_KEY and ETCD_WATCH_VALUE in its environment.
        The key can also be set with ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END.
        With --interactive, the lines are "watch KEY ..." and "progress".
        """;

    public override bool ReadsInput(Invocation run) => run.Get(_interactive);

    public override async Task RunAsync(Invocation run)
    {
        if (run.Get(_interactive))
        {
            await InteractAsync(run);
            return;
        }

        var (request, program) = Request(run);
        using var connection = await run.ConnectAsync();
        using var watch = new WatchStream(connection.Core, request, CancellationToken.None);
        await PrintAsync(run, watch, program, run.Get(_oneLine));
        throw new CtlException(ExitCode.Interrupted, "watch is canceled by the server");
    }

    private (WatchCreateRequest Request, string[] Program) Request(Invocation run)
    {
        var (key, end) = (Environment.GetEnvironmentVariable("ETCDCTL_WATCH_KEY") ?? "", Environment.GetEnvironmentVariable("ETCDCTL_WATCH_RANGE_END") ?? "");
        Invocation.Require(key.Length > 0 || end.Length == 0, $"ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END={GoText.Quote(end)}");
        var words = run.Words[..(run.Dash ?? run.Words.Length)];
        var program = run.Words[words.Length..];
        Invocation.Require(run.Dash is null || program.Length > 0, "bad number of arguments (found separator --, but no commands)");
        Invocation.Require(key.Length == 0 || words.Length == 0, "bad number of arguments (found conflicting environment key)");
        words = key.Length == 0 ? words : end.Length == 0 ? [key] : [key, end];
        Invocation.Require(words.Length > 0, "bad number of arguments");
        RefuseExtra(words, countMax: 2);
        Invocation.Require(words.Length != 2 || !run.Get(_prefix), "`range_end` and `--prefix` are mutually exclusive");
        var (first, last) = KeyRange.Of(words[0], words.Length == 2 ? words[1] : null, run.Get(_prefix), isFromKey: false);
        var request = new WatchCreateRequest
        {
            Key = first.ToCore(),
            RangeEnd = last.ToCore(),
            StartRevision = run.Get(_revision),
            PrevKv = run.Get(_previous),
            ProgressNotify = run.Get(_progress),
        };
        return (request, program);
    }

    /// <summary>Reads commands until the end of standard input.</summary>
    private async Task InteractAsync(Invocation run)
    {
        using var connection = await run.ConnectAsync();
        using var end = new CancellationTokenSource();
        var watches = new ConcurrentBag<WatchStream>();
        using var input = StandardInput.OpenCommands().AsText();
        while (await input.ReadLineAsync() is { } line)
        {
            switch (TypedLine.Split(line))
            {
                case ["watch"] when string.IsNullOrEmpty(Environment.GetEnvironmentVariable("ETCDCTL_WATCH_KEY")):
                    await Console.Error.WriteLineAsync($"Invalid command {line} (command type or key is not provided)");
                    break;
                case ["watch", ..] when watches.Count == WatchesMax:
                    await end.CancelAsync();
                    throw new CtlException(
                        ExitCode.InvalidInput, $"standard input exceeds the maximum of {WatchesMax} watches");
                case ["watch", ..] words:
                    var global = new GlobalFlags();
                    var inner = Application.Read(CommandTree.Create(global, ["watch"]), global, words, run.Output);
                    var typed = (WatchCommand)inner.Parsed.CommandResult.Command;
                    var (request, program) = typed.Request(inner);
                    var watch = new WatchStream(connection.Core, request, CancellationToken.None);
                    watches.Add(watch);
                    _ = PrintInBackgroundAsync(run, watch, program, run.Get(_oneLine) || inner.Get(typed._oneLine), end.Token);
                    break;
                case ["progress"]:
                    watches.ToList().ForEach(watch => watch.RequestProgress());
                    break;
                case []:
                    await Console.Error.WriteLineAsync($"Invalid command: {line} (watch and progress supported)");
                    break;
                default:
                    await Console.Error.WriteLineAsync($"Invalid command {line} (only support watch)");
                    break;
            }
        }

        await end.CancelAsync();
        throw new CtlException(ExitCode.InvalidInput, "error reading watch request line: EOF");
    }

    private static async Task PrintInBackgroundAsync(Invocation run, WatchStream watch, string[] program, bool isOneLine, CancellationToken end)
    {
        try
        {
            await PrintAsync(run, watch, program, isOneLine);
        }
        catch (Exception) when (end.IsCancellationRequested)
        {
        }
        catch (KvException problem)
        {
            await Console.Error.WriteLineAsync($"Error: {problem.Message}", CancellationToken.None);
            Environment.Exit((int)CtlException.CodeOf(problem));
        }
    }

    private static async Task PrintAsync(Invocation run, WatchStream watch, string[] program, bool isOneLine)
    {
        for (var isCanceled = false; !isCanceled;)
        {
            var response = ToWire(await watch.NextAsync());
            isCanceled = response.Canceled;
            if (isCanceled)
            {
                var reason = response.CompactRevision != 0 ? "etcdserver: mvcc: required revision has been compacted" : response.CancelReason;
                await Console.Error.WriteLineAsync($"watch was canceled ({reason})");
            }

            lock (run.Output)
            {
                if (!response.Canceled && response.Events.Count == 0)
                {
                    run.Output.Line($"progress notify: {response.Header.Revision}");
                }

                if (isOneLine && run.Format == OutputFormat.Simple)
                {
                    PrintLines(run.Output, response);
                }
                else
                {
                    run.Print(WatchReply.Of(response));
                }
            }

            if (program.Length > 0)
            {
                foreach (var change in response.Events)
                {
                    await RunAsync(program, response.Header.Revision, change);
                }
            }
        }
    }

    private static WatchResponse ToWire(Client.Core.Messages.WatchResponse response) => new()
    {
        Header = response.Header.ToWire(),
        WatchId = response.WatchId,
        Created = response.Created,
        Canceled = response.Canceled,
        CompactRevision = response.CompactRevision,
        CancelReason = response.CancelReason,
        Events = { response.Events.Select(Wire.ToWire) },
    };

    private static void PrintLines(Out output, WatchResponse response)
    {
        foreach (var change in response.Events)
        {
            output.Write(WatchReply.TypeOf(output, change));
            output.Write($"\t{GoText.Escape(change.Kv.Key)}\t{GoText.Escape(change.Kv.Value)}\n");
        }

        output.Flush();
    }

    private static async Task RunAsync(string[] program, long revision, Event change)
    {
        var code = await Subprocess.RunAsync(program, new Dictionary<string, string?>
        {
            ["ETCD_WATCH_REVISION"] = $"{revision}",
            ["ETCD_WATCH_EVENT_TYPE"] = GoText.Quote(WatchReply.TypeOf(change)),
            ["ETCD_WATCH_KEY"] = GoText.Quote(change.Kv.Key.Span),
            ["ETCD_WATCH_VALUE"] = GoText.Quote(change.Kv.Value.Span),
        }, hasInput: false);
        if (code != 0)
        {
            throw new CtlException(ExitCode.Error, $"command {string.Join(' ', program)} failed with exit code {code}");
        }
    }
}
