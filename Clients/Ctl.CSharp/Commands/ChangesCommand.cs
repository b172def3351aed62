using System.Globalization;
using Kv.Client.Core.Messages;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class ChangesCommand : CtlCommand
{
    private readonly Flag<bool> _prefix = Flag.Switch(
        "prefix", "List the changes of all keys with this prefix.");
    private readonly Flag<long> _limit = Flag.Number("limit", "Maximum number of revisions; 0 for no limit.");

    public ChangesCommand()
        : base("changes", "Prints when, by whom and why keys were changed.", "[options] <key>") =>
        Add(_prefix, _limit);

    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Table, OutputFormat.Fields, OutputFormat.Protobuf];

    public override string Details => """
        Prints the newest revision first: a line with its number, time, author and comment,
        separated by tabs, and then an indented line for each key. JSON has one line for each
        revision, and includes the values. It needs kvnode.
        """;

    public static Flag<string> CommentFlag() =>
        Flag.Text("comment", "Why the change is made. kvctl changes shows it.");

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "changes command needs one key or prefix");
        Invocation.Require(run.Get(_limit) >= 0, "--limit must not be negative");
        var selection = KeyRange.WithoutStar(run.Words[0]);
        Invocation.Require(
            selection.Form != SelectionForm.Folder || run.Get(_prefix),
            $"for the changes of a folder, add --prefix. {Selection.Escape}");
        var (key, end) = KeyRange.Of(selection.Name, null, run.Get(_prefix), isFromKey: false);
        using var connection = await run.ConnectAsync();
        var list = new ChangeList(connection.Core, new() { Key = key.ToCore(), RangeEnd = end.ToCore() });
        var left = run.Get(_limit) > 0 ? run.Get(_limit) : long.MaxValue;
        while (left > 0 && await list.NextAsync(CancellationToken.None) is { } changes)
        {
            foreach (var change in changes.TakeWhile(_ => left-- > 0))
            {
                run.Print(
                    new() { Simple = output => Write(output, change), Json = json => Write(json, change) });
            }
        }
    }

    private static string TimeOf(ChangeRecord change) =>
        change.Moment?.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture) ?? "";

    private static void Write(Out output, ChangeRecord change)
    {
        var author = change.Principal.Length > 0 ? $"{change.User} ({change.Principal})" : change.User;
        var texts = $"{KeyText.Printable(author)}\t{KeyText.Printable(change.Comment)}";
        output.Line($"{change.Revision}\t{TimeOf(change)}\t{texts}");
        foreach (var one in change.Events)
        {
            output.Line(
                $"  {(one.Type == EventType.Put ? "PUT" : "DELETE")} {KeyText.Printable(one.Kv.Key)}");
        }
    }

    private static void Write(GoJson json, ChangeRecord change) => json.Object(() =>
    {
        json.Name("revision").Value(change.Revision);
        json.Name("time").Value(TimeOf(change));
        json.Name("user").Value(change.User);
        json.Name("principal").Value(change.Principal);
        json.Name("comment").Value(change.Comment);
        json.Name("events").Array(change.Events, one => json.Message(one.ToWire()));
    });
}
