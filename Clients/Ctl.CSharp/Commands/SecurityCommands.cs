// The commands that answer the questions of a security review. They need kvnode.
using System.Globalization;
using Kv.Client.Core.Messages;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal abstract class SecurityCommand(string name, string help, string usage = "")
    : CtlCommand(name, help, usage)
{
    public override IReadOnlyList<OutputFormat> Missing => [OutputFormat.Fields, OutputFormat.Protobuf];

    protected static Flag<bool> PrefixFlag() =>
        Flag.Switch("prefix", "Select all keys with this prefix. A key that ends in / is always a prefix.");

    /// <summary>Returns null without a key.</summary>
    protected static RangeRequest? RangeOf(Invocation run, Flag<bool> prefix)
    {
        if (run.Words.Length == 0)
        {
            Invocation.Require(!run.Get(prefix), "--prefix needs a key");
            return null;
        }

        var text = run.Words[0];
        Invocation.Require(text.Length > 0, "the key is empty: check that its variable is set");
        var selection = KeyRange.WithoutStar(text);
        var key = KvText.Encode(selection.Name);
        var isPrefix = run.Get(prefix) || selection.Form == SelectionForm.Folder;
        return isPrefix ? KeyRanges.OfPrefix(key) : new() { Key = key };
    }

    /// <summary>Prints a line with tabs for each row, a table, or an array in JSON.</summary>
    protected static void Print(Invocation run, string[] headings, IReadOnlyList<object[]> rows)
    {
        var table = new Table(headings, [.. rows.Select(row => Array.ConvertAll(row, Show))]);
        run.Print(new()
        {
            Simple = output => output.Lines(table.Rows.Select(row => string.Join('\t', row))),
            Table = table,
            Json = json => json.Array(rows, row => json.Object(() =>
            {
                foreach (var (heading, value) in headings.Zip(row))
                {
                    json.Name(heading).Value(value);
                }
            })),
        });
    }

    protected static void Warn(string text) => Console.Error.WriteLine($"Warning: {KeyText.Printable(text)}");

    protected static void Warn(IEnumerable<MemberFailure> failures)
    {
        foreach (var failure in failures)
        {
            Console.Error.WriteLine(
                KeyText.Printable($"Cannot ask member {failure.Member}: {failure.Cause.Message}"));
        }
    }

    /// <exception cref="CtlException">A member could not be asked.</exception>
    protected static void RequireComplete(List<MemberFailure> failures) => Invocation.Require(
        failures.Count == 0,
        $"the result lacks these members: {string.Join(", ", failures.Select(failure => failure.Member))}",
        ExitCode.Error);

    private static string Show(object value) =>
        KeyText.Printable(value is string[] names ? string.Join(',', names) : $"{value}");
}

internal sealed class AccessCommand : SecurityCommand
{
    private readonly Flag<bool> _prefix = PrefixFlag();

    public AccessCommand()
        : base("access", "Lists who may read or write a key.", "[options] [key]") => Add(_prefix);

    public override string Details => """
        Prints the user, the access, the keys and the role of each permission. The last column is
        "part" if the user has that access to only a part of the prefix. With a key, the command
        needs root or an auditor. Without a key, it lists your own permissions.
        """;

    public override async Task RunAsync(Invocation run)
    {
        var range = RangeOf(run, _prefix);
        using var connection = await run.ConnectAsync();
        var security = new SecurityClient(connection.Core, CancellationToken.None);
        var list = await security.ListAccessAsync(range);
        if (await security.CheckKeyAsync(range?.Key, range?.RangeEnd) is { } doubt)
        {
            Warn(doubt);
        }

        Print(run, ["user", "access", "keys", "role", "extent"], Array.ConvertAll(list.Entries, RowOf));
    }

    private static object[] RowOf(AccessEntry entry) =>
    [
        entry.User,
        (entry.Reads ? "read" : "") + (entry.Writes ? "write" : "")
            + (entry.ExcludesSecrets ? "-except-secrets" : ""),
        KeyBytes.Show(entry.Key, entry.RangeEnd),
        entry.Role,
        entry.IsPartial ? "part" : "all",
    ];
}

internal sealed class SettingsCommand()
    : SecurityCommand("settings", "Lists the settings of all members that differ from the defaults.")
{
    public override string Details => """
        Prints the name and the value of each setting, and the members that have this value. The last
        column is "differs" if the members disagree. The command needs root or an auditor.
        """;

    public override async Task RunAsync(Invocation run)
    {
        using var connection = await run.ConnectAsync();
        var (settings, failures) = await SettingsReview.ReadAsync(connection.Core, CancellationToken.None);
        Warn(failures);
        Print(
            run,
            ["name", "value", "members", "note"],
            settings.ConvertAll<object[]>(
                one => [one.Name, one.Value, one.Members, one.IsInconsistent ? "differs" : ""]));
        RequireComplete(failures);
    }
}

internal sealed class AuditCommand : SecurityCommand
{
    private readonly Flag<bool> _prefix = PrefixFlag();
    private readonly Flag<string> _by =
        Flag.NonEmptyText("by", "Only the calls of this user or domain account.");
    private readonly Flag<string> _since =
        Flag.NonEmptyText("since", "Leave out earlier calls: a time, or 24h (ago).");
    private readonly Flag<string> _until = Flag.NonEmptyText("until", "Leave out later calls.");
    private readonly Flag<long> _limit = Flag.Number("limit", "Maximum number of calls; 0 for no limit.");

    public AuditCommand()
        : base("audit", "Searches the audit logs of all members.", "[options] [key]") =>
        Add(_prefix, _by, _since, _until, _limit);

    public override IReadOnlyList<OutputFormat> Missing => [OutputFormat.Table, .. base.Missing];

    public override string Details => """
        Prints the newest call first: a line for each operation with its time, user, action, keys,
        result and member, separated by tabs. JSON has the whole line of the log for each call.
        Warnings name the gaps in the logs. The command needs root or an auditor, and fails if a
        member could not be searched.
        """;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Get(_limit) >= 0, "--limit must not be negative");
        var request = NewRequest(run);
        using var connection = await run.ConnectAsync();
        var search = new AuditSearch(connection.Core, request);
        var left = run.Get(_limit) > 0 ? run.Get(_limit) : long.MaxValue;
        List<MemberFailure> failures = [];
        while (left > 0 && await search.NextAsync(CancellationToken.None) is { } batch)
        {
            Warn(batch.Failures);
            failures.AddRange(batch.Failures);
            batch.Gaps.ForEach(Warn);
            foreach (var record in batch.Records.TakeWhile(_ => left-- > 0))
            {
                run.Print(
                    new() { Simple = output => Write(output, record), Json = json => Write(json, record) });
            }
        }

        RequireComplete(failures);
    }

    private static void Write(Out output, AuditRecord record)
    {
        var time = AuditTime.ToUtc(record.Entry.Time)
            .ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
        foreach (var operation in record.Entry.Operations)
        {
            var target = record.DescribeTarget(operation);
            string[] cells =
                [time, record.Author, operation.Action, target, record.Entry.Result, record.Member];
            output.Line(string.Join('\t', cells.Select(KeyText.Printable)));
        }
    }

    private static void Write(GoJson json, AuditRecord record) =>
        json.Object(() => json.Name("member").Value(record.Member).Name("call").Raw(record.Entry.Line));

    private static long TimeOf(string text) =>
        text.Length > 0 ? AuditTime.Of(RevisionTimes.Parse(text).UtcDateTime) : 0;

    private SearchAuditRequest NewRequest(Invocation run)
    {
        var range = RangeOf(run, _prefix);
        var (since, until) = (TimeOf(run.Get(_since)), TimeOf(run.Get(_until)));
        Invocation.Require(until == 0 || since <= until, "--since is later than --until");
        return new()
        {
            Key = range?.Key,
            RangeEnd = range?.RangeEnd,
            User = run.Get(_by),
            Since = since,
            Until = until,
        };
    }
}
