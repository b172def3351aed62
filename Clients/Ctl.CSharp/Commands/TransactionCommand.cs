using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

/// <summary><c>txn</c>: reads comparisons and requests from standard input, and runs them as one transaction.</summary>
internal sealed class TransactionCommand : CtlCommand
{
    /// <summary>Endless short lines would take minutes to reach the limit in bytes. By default, servers
    /// accept 128 lines in each part.</summary>
    private const int LinesMax = 50_000;

    /// <summary>The flags of get, put and del that are no part of their requests.</summary>
    private static readonly string[] CommandFlags =
        ["--comment", "--as-of", "--raw", "--stream", "--print-value-only"];

    private readonly Flag<bool> _interactive = Flag.Switch("interactive", "Prompt for each part.", letter: "i");
    private readonly Flag<string> _comment = ChangesCommand.CommentFlag();

    public TransactionCommand()
        : base("txn", "Runs a transaction that is read from standard input.", "[options]") =>
        Add(_interactive, _comment);

    public override string Details => """
        Reads three parts, each of which ends with an empty line: comparisons, the requests
        to run if all are true, and those to run otherwise. For example:

        mod("key") > "0"
        value("key") = "old"

        put key new
        get other

        get key
        """;

    public override bool ReadsInput(Invocation run) => true;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 0, "txn command does not accept argument");
        using var connection = await run.ConnectAsync();
        using var input = StandardInput.OpenData(run.Global.RequestBytesMax(run.Parsed)).AsText();
        var lines = 0;
        var request = new TxnRequest();
        request.Compare.Add(Part("compares:").Select(Comparison.Parse));
        request.Success.Add(Part("success requests (get, put, del):").Select(line => Operation(run, line)));
        request.Failure.Add(Part("failure requests (get, put, del):").Select(line => Operation(run, line)));
        var response = await connection.WriteAsync(Rpc.Txn, request, comment: run.Get(_comment));
        run.Print(KeyReplies.Of(response));

        IEnumerable<string> Part(string prompt)
        {
            if (run.Get(_interactive))
            {
                run.Output.Line(prompt);
                run.Output.Flush();
            }

            while (true)
            {
                var line = input.ReadLine()?.Trim() ?? throw new CtlException(ExitCode.InvalidInput, "EOF");
                if (line.Length == 0)
                {
                    yield break;
                }

                if (++lines > LinesMax)
                {
                    throw new CtlException(
                        ExitCode.InvalidInput, $"the transaction exceeds the maximum of {LinesMax} lines");
                }

                yield return line;
            }
        }
    }

    /// <summary>Parses a line with a get, put or del command.</summary>
    private static RequestOp Operation(Invocation run, string line)
    {
        var words = TypedLine.Split(line);
        Invocation.Require(words.Length >= 2, $"invalid txn compare request: {line}", ExitCode.InvalidInput);
        var global = new GlobalFlags();
        var root = CommandTree.Create(global, words[..1]);
        try
        {
            var inner = Application.Read(root, global, words, run.Output);
            var operation = inner.Parsed.CommandResult.Command switch
            {
                GetCommand get => new RequestOp { RequestRange = get.Request(inner) },
                PutCommand put => new RequestOp { RequestPut = put.Request(inner, hasInput: false) },
                DeleteCommand delete => new RequestOp { RequestDeleteRange = delete.Request(inner) },
                _ => throw Invalid(line),
            };
            inner.RefuseExtra();
            RefuseUnusedFlags(inner);
            return operation;
        }
        catch (CtlException problem) when (problem.Code == ExitCode.Error)
        {
            throw Invalid(line);
        }
    }

    private static void RefuseUnusedFlags(Invocation inner)
    {
        var unused = FlagRules.Given(inner.Parsed)
            .FirstOrDefault(flag => inner.Global.All.Contains(flag) || CommandFlags.Contains(flag.Name));
        Invocation.Require(
            unused is null || ProgramName.IsEtcdctl,
            $"{unused?.Name} has no effect in a request of a transaction: remove it, "
            + "or pass it to txn if txn has this flag");
    }

    private static CtlException Invalid(string line) => new(ExitCode.InvalidInput, $"invalid txn request: {line}");
}
