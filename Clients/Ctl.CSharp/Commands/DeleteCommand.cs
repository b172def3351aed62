using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class DeleteCommand : CtlCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly Flag<bool> _prefix = Flag.Switch("prefix", "Delete all keys that start with the given key.");
    private readonly Flag<bool> _fromKey = Flag.Switch("from-key", "Delete all keys from the given key onwards.");
    private readonly Flag<bool> _range = Flag.Switch("range", "Confirm that the keys from the first to the second argument are deleted.");
    private readonly Flag<bool> _all = Flag.Switch("all", "Delete all keys. Takes no key.");
    private readonly Flag<bool> _previous = Flag.Switch("prev-kv", "Print the deleted keys and values.");
    private readonly Flag<string> _comment = ChangesCommand.CommentFlag();

    public DeleteCommand()
        : base("del", "Deletes a key or a range of keys.", "[options] <key> [range_end]") =>
        Add(_prefix, _fromKey, _range, _all, _previous, _comment);

    /// <summary>Creates the request, also for a transaction.</summary>
    /// <exception cref="CtlException">The arguments are invalid.</exception>
    public DeleteRangeRequest Request(Invocation run)
    {
        var words = run.Words;
        var (isPrefix, isFromKey) = (run.Get(_prefix), run.Get(_fromKey));
        if (run.Get(_all))
        {
            var all = KeyRange.All(words.Length > 0 || isPrefix || isFromKey || run.Get(_range));
            return new DeleteRangeRequest { Key = all.Key, RangeEnd = all.End, PrevKv = run.Get(_previous) };
        }

        KeyRange.RefuseEmpty(words, "del --all");
        Invocation.Require(words.Length is 1 or 2, "del command needs one argument as key and an optional argument as range_end");
        Invocation.Require(!isPrefix || !isFromKey, "`--prefix` and `--from-key` cannot be set at the same time, choose one");
        Invocation.Require(words.Length == 1 || (!isPrefix && !isFromKey), "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        // A space in a key by mistake makes two arguments, and can delete thousands of keys.
        Invocation.Require(
            words.Length == 1 || run.Get(_range) || ProgramName.IsEtcdctl,
            "two arguments delete all keys from the first to the second: add --range to confirm that, "
            + "or put quotes around a key with spaces");
        var (key, end) = KeyRange.Of(words[0], words.ElementAtOrDefault(1), isPrefix, isFromKey);
        return new DeleteRangeRequest { Key = key, RangeEnd = end, PrevKv = run.Get(_previous) };
    }

    public override async Task RunAsync(Invocation run)
    {
        var request = Request(run);
        using var connection = await run.ConnectAsync();
        if (run.Words.Length == 2 && !run.Get(_range))
        {
            await WarnOfRangeAsync(connection, request);
        }

        var comment = run.Get(_comment);
        var response = request.RangeEnd.IsEmpty || ProgramName.IsEtcdctl
            ? await connection.WriteAsync(Rpc.DeleteRange, request, comment: comment)
            : await RemoveManyAsync(connection, request, comment);
        run.Print(KeyReplies.Of(response));
    }

    private static async Task<DeleteRangeResponse> RemoveManyAsync(
        Connection connection, DeleteRangeRequest request, string? comment)
    {
        var (key, end) = (request.Key.ToCore(), request.RangeEnd.ToCore());
        var intent = new RemoveIntent(new() { Key = key, RangeEnd = end }) { ReturnsKeys = request.PrevKv };
        var writer = new ChangeWriter(connection.Core, maySplit: true);
        var call = new Call(CancellationToken.None) { Comment = comment, Command = new() };
        var removed = await writer.RemoveAsync(await writer.PlanRemovalAsync(intent, call), call);
        return new()
        {
            Header = removed.Header.ToWire(),
            Deleted = removed.Deleted,
            PrevKvs = { removed.PrevKvs.Select(row => row.ToWire()) },
        };
    }

    /// <summary>Under the name etcdctl, people get time to press Ctrl+C.</summary>
    private static async Task WarnOfRangeAsync(Connection connection, DeleteRangeRequest request)
    {
        var isWatched = !Console.IsInputRedirected && !Console.IsErrorRedirected;
        await Console.Error.WriteLineAsync(
            $"Warning: deleting {await CountAsync(connection, request)} from {GoText.Quote(request.Key.Span)} up to {GoText.Quote(request.RangeEnd.Span)}"
            + $"{(isWatched ? $" in {Pause.TotalSeconds} seconds; press Ctrl+C to stop" : "")}. Add --range to confirm this.");
        if (isWatched)
        {
            await Task.Delay(Pause);
        }
    }

    private static async Task<string> CountAsync(Connection connection, DeleteRangeRequest request)
    {
        try
        {
            var range = new RangeRequest { Key = request.Key, RangeEnd = request.RangeEnd, CountOnly = true };
            var count = (await connection.ReadAsync(Rpc.Range, range)).Count;
            return count == 1 ? "1 key" : $"{count} keys";
        }
        catch (KvException)
        {
            // Some users may delete keys, but not read them.
            return "all keys";
        }
    }
}
