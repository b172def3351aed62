using System.Globalization;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class DiffCommand : CtlCommand
{
    private readonly Flag<string> _prefix = Flag.Text("prefix", "Compare only keys that start with this.");

    public DiffCommand()
        : base("diff", "Prints which keys differ between two revisions.", "[options] <revision> [revision]") => Add(_prefix);

    public override IReadOnlyList<OutputFormat> Missing => [OutputFormat.Table, OutputFormat.Fields, OutputFormat.Protobuf];

    public override string Details => """
        Without a second revision, the current keys are compared. With kvnode, a revision can also be
        a time such as 2026-05-01T10:00:00Z, 10:00 or 15m (ago). Lines start with - for the first
        revision and + for the second, followed by key and value, separated by a tab.
        """;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length is 1 or 2, "diff command needs one or two revisions");
        var prefix = KeyRange.WithoutStar(run.Get(_prefix)).Name;
        using var connection = await run.ConnectAsync();
        var first = await RevisionAsync(connection, run.Words[0]);
        var second = run.Words.Length == 2 ? await RevisionAsync(connection, run.Words[1]) : 0;
        var old = await ReadAsync(connection, prefix, first);
        var current = await ReadAsync(connection, prefix, second);
        var changes = old.Keys.Union(current.Keys)
            .Select(key => (Old: old.GetValueOrDefault(key), New: current.GetValueOrDefault(key)))
            .Where(change => change.Old?.Value != change.New?.Value)
            .OrderBy(change => (change.Old ?? change.New)!.Key.ToByteArray(), KeyBytes.Order)
            .ToList();
        run.Print(new Reply
        {
            Simple = output =>
            {
                foreach (var (before, after) in changes)
                {
                    Line(output, "-", before, Color.Red);
                    Line(output, "+", after, Color.Green);
                }
            },
            Json = json => json.Array(
                changes,
                change => json.Object(() => json.Optional("old", change.Old).Optional("new", change.New))),
        });
    }

    private static void Line(Out output, string sign, KeyValue? pair, Color color)
    {
        if (pair is not null)
        {
            output.Line($"{sign}{GoText.Escape(pair.Key)}\t{GoText.Escape(pair.Value)}", color);
        }
    }

    private static async Task<long> RevisionAsync(Connection connection, string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? revision : await RevisionTimes.FindAsync(connection, text);

    private static async Task<Dictionary<ByteString, KeyValue>> ReadAsync(Connection connection, string prefix, long revision)
    {
        var pager = new RangePager(
            connection.Core, KeyRanges.OfPrefix(KvText.Encode(prefix)) with { Revision = revision });
        return (await pager.ReadAllAsync(CancellationToken.None)).Select(Wire.ToWire).ToDictionary(
            pair => pair.Key);
    }
}
