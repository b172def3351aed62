using Grpc.Core;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class GetCommand : CtlCommand
{
    private readonly Flag<string> _consistency = Flag.Text("consistency", "l: linearizable; s: serializable, which is faster and may be outdated.", "l");
    private readonly Flag<string> _order = Flag.Text("order", "ASCEND or DESCEND.");
    private readonly Flag<string> _sortBy = Flag.Text("sort-by", "CREATE, KEY, MODIFY, VALUE or VERSION.");
    private readonly Flag<long> _limit = Flag.Number("limit", "Maximum number of keys; 0 for all.");
    private readonly Flag<bool> _prefix = Flag.Switch("prefix", "Get all keys that start with the given key.");
    private readonly Flag<bool> _fromKey = Flag.Switch("from-key", "Get all keys from the given key onwards.");
    private readonly Flag<long> _revision = Flag.Number("rev", "Get the keys as they were at this revision.");
    private readonly Flag<string> _asOf = Flag.NonEmptyText("as-of", "Get the keys as they were at this time, such as 2026-05-01T10:00:00Z, 10:00 or 15m (ago). Only with kvnode.");
    private readonly Flag<bool> _keysOnly = Flag.Switch("keys-only", "Get only the keys.");
    private readonly Flag<bool> _countOnly = Flag.Switch("count-only", "Get only the number of keys.");
    private readonly Flag<bool> _valueOnly = Flag.Switch("print-value-only", "Print only the values, in the format simple.");
    private readonly Flag<bool> _raw = Flag.Switch("raw", "Print only the value, without a line break after it. Fails if there is no such key.");
    private readonly Flag<bool> _stream =
        Flag.Switch("stream", "Receive a large result in parts. Needs kvnode or etcd 3.7.");
    private readonly Flag<long> _createMin = Flag.Number("min-create-rev", "Skip keys created before this revision.");
    private readonly Flag<long> _createMax = Flag.Number("max-create-rev", "Skip keys created after this revision.");
    private readonly Flag<long> _modifiedMin = Flag.Number("min-mod-rev", "Skip keys last changed before this revision.");
    private readonly Flag<long> _modifiedMax = Flag.Number("max-mod-rev", "Skip keys last changed after this revision.");

    public GetCommand()
        : base("get", "Prints keys and their values.", "[options] <key> [range_end]") => Add(
            _consistency, _order, _sortBy, _limit, _prefix, _fromKey, _revision, _asOf, _keysOnly, _countOnly, _valueOnly, _raw,
            _stream, _createMin, _createMax, _modifiedMin, _modifiedMax);

    public override string Details => """
        In JSON, keys and values are in base64. To decode them:
        kvctl get KEY -w json | jq -r '.kvs[].value | @base64d'
        """;

    /// <summary>Creates the request, also for a transaction.</summary>
    /// <exception cref="CtlException">The arguments are invalid.</exception>
    public RangeRequest Request(Invocation run)
    {
        var words = run.Words;
        var (isPrefix, isFromKey) = (run.Get(_prefix), run.Get(_fromKey));
        Invocation.Require(words.Length > 0, "get command needs one argument as key and an optional argument as range_end");
        Invocation.Require(!isPrefix || !isFromKey, "`--prefix` and `--from-key` cannot be set at the same time, choose one");
        Invocation.Require(!run.Get(_keysOnly) || !run.Get(_countOnly), "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        Invocation.Require(words.Length == 1 || (!isPrefix && !isFromKey), "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        var (key, end) = KeyRange.Of(words[0], words.ElementAtOrDefault(1), isPrefix, isFromKey);
        var target = SortTarget(run.Get(_sortBy));
        return new RangeRequest
        {
            Key = key,
            RangeEnd = end,
            Limit = run.Get(_limit),
            Revision = run.Get(_revision),
            Serializable = run.Get(_consistency) switch
            {
                "l" => false,
                "s" => true,
                var other => throw new CtlException(ExitCode.BadFeature, $"unknown consistency flag {GoText.Quote(other)}"),
            },
            KeysOnly = run.Get(_keysOnly),
            CountOnly = run.Get(_countOnly),
            SortTarget = target,
            SortOrder = SortOrder(run.Get(_order), target),
            MinCreateRevision = run.Get(_createMin),
            MaxCreateRevision = run.Get(_createMax),
            MinModRevision = run.Get(_modifiedMin),
            MaxModRevision = run.Get(_modifiedMax),
        };
    }

    public override async Task RunAsync(Invocation run)
    {
        var request = Request(run);
        Invocation.Require(
            !run.Get(_valueOnly) || run.Format == OutputFormat.Simple, "print-value-only is only for `--write-out=simple`");
        Invocation.Require(!run.Get(_raw) || run.Format == OutputFormat.Simple, "--raw is only for `--write-out=simple`");
        using var connection = await run.ConnectAsync();
        if (run.Get(_asOf) is { Length: > 0 } time)
        {
            Invocation.Require(!_revision.IsGiven(run.Parsed), "--as-of and --rev cannot be used together");
            request.Revision = await RevisionTimes.FindAsync(connection, time);
        }

        var response = run.Get(_stream)
            ? await StreamAsync(run, connection, request)
            : await connection.ReadAsync(Rpc.Range, request);
        RefuseSecrets(run, response);
        if (run.Get(_raw))
        {
            PrintRaw(run, response);
            return;
        }

        run.Print(request.CountOnly && run.Format == OutputFormat.Simple
            ? Reply.Of(response, response.Header, output => output.Line($"{response.Count}"))
            : KeyReplies.Of(response, !run.Get(_valueOnly)));
    }

    /// <summary>Returns what is left to print. The simple format prints keys as they arrive; the others start
    /// with the header, which arrives last.</summary>
    private Task<RangeResponse> StreamAsync(Invocation run, Connection connection, RangeRequest request)
    {
        var printsParts = run.Format == OutputFormat.Simple && !run.Get(_raw);
        return connection.RunAsync(ReceiveAsync, isRepeatable: true, run.Unlimited);

        async Task<RangeResponse> ReceiveAsync(MemberChannel member, CallOptions options)
        {
            var (rest, hasPrinted) = (new RangeResponse(), false);
            using var call = member.Invoker.AsyncServerStreamingCall(Rpc.RangeStream, null, options, request);
            try
            {
                await foreach (var part in call.ResponseStream.ReadAllAsync())
                {
                    rest.MergeFrom(part.RangeResponse);
                    if (printsParts && rest.Kvs.Count > 0)
                    {
                        RefuseSecrets(run, rest);
                        hasPrinted = true;
                        run.Print(KeyReplies.Of(rest, !run.Get(_valueOnly)));
                        rest.Kvs.Clear();
                    }
                }
            }
            catch (Exception problem)
                when (hasPrinted && problem is RpcException or OperationCanceledException)
            {
                // Another attempt would print the first keys again.
                var reason = problem is RpcException failure
                    ? member.Explain(failure).Message
                    : problem.Message;
                throw new CtlException(ExitCode.Error, $"the output is incomplete: {reason}", problem);
            }

            return rest;
        }
    }

    /// <summary>A script that asks only for values would take a secret's reference for the
    /// password.</summary>
    private void RefuseSecrets(Invocation run, RangeResponse response)
    {
        var printsValues = run.Get(_raw) || (run.Get(_valueOnly) && !ProgramName.IsEtcdctl);
        if (printsValues
            && response.Kvs.FirstOrDefault(row => SecretReferences.Contains(row.Value)) is { } secret)
        {
            throw new CtlException(
                ExitCode.Error,
                $"the key '{KeyText.Printable(secret.Key.ToCore())}' is a secret: read it with "
                + "\"kvctl secret get\", or with Get-KvSecret in PowerShell");
        }
    }

    private static void PrintRaw(Invocation run, RangeResponse response)
    {
        foreach (var pair in response.Kvs)
        {
            run.Output.Bytes(pair.Value);
        }

        run.Output.Flush();
        if (response.Kvs.Count == 0)
        {
            throw new CtlException(ExitCode.Error, $"there is no key {GoText.Quote(run.Words[0])}");
        }
    }

    private static RangeRequest.Types.SortTarget SortTarget(string text) => text.ToUpperInvariant() switch
    {
        "" or "KEY" => RangeRequest.Types.SortTarget.Key,
        "CREATE" => RangeRequest.Types.SortTarget.Create,
        "MODIFY" => RangeRequest.Types.SortTarget.Mod,
        "VALUE" => RangeRequest.Types.SortTarget.Value,
        "VERSION" => RangeRequest.Types.SortTarget.Version,
        _ => throw new CtlException(ExitCode.BadFeature, $"bad sort target {text}"),
    };

    private static RangeRequest.Types.SortOrder SortOrder(string text, RangeRequest.Types.SortTarget target) => text.ToUpperInvariant() switch
    {
        "" => RangeRequest.Types.SortOrder.None,
        // Keys are in ascending order already. If asked to sort, etcd would read all of them before it applies the limit.
        "ASCEND" => target == RangeRequest.Types.SortTarget.Key ? RangeRequest.Types.SortOrder.None : RangeRequest.Types.SortOrder.Ascend,
        "DESCEND" => RangeRequest.Types.SortOrder.Descend,
        _ => throw new CtlException(ExitCode.BadFeature, $"bad sort order {text}"),
    };
}
