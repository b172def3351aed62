using System.Globalization;
using Bench.Rows;

namespace Bench.Report;

/// <summary>The main table of docs/performance.md: a few measures, in words that need no knowledge of the
/// benchmark.</summary>
internal sealed class Summary : ITable
{
    private static readonly (string Row, string Measure, string Text)[] Lines =
    [
        ("tls-put", "puts/s", "puts per second, 300 clients"),
        ("tls-put", "CPU µs, each", "CPU µs per put"),
        ("tls-get", "gets/s", "linearizable gets per second, 300 clients"),
        ("tls-get", "CPU µs, each", "CPU µs per get"),
        ("tls-put-apart", "puts/s", "puts per second, 300 clients with a connection each"),
        ("tls-put-apart", "CPU µs, each", "CPU µs per put"),
        ("tls-get-apart", "gets/s", "linearizable gets per second, 300 clients with a connection each"),
        ("tls-get-apart", "CPU µs, each", "CPU µs per get"),
        ("tls-watch", "events/s", "events per second, 1,000 watchers of one key"),
        ("tls-watch", "CPU µs, each", "CPU µs per event"),
        ("tls-lock", "handovers/s", "handovers per second, 20 clients of one lock"),
        ("tls-lock", "CPU µs, each", "CPU µs per handover"),
        ("tls-lock-call", "handovers/s", "handovers per second with the call `Lock`"),
        ("tls-lock-call", "CPU µs, each", "CPU µs per handover"),
        ("tls-connect", "CPU µs, each", "CPU µs per new connection with a client certificate"),
        ("tls-steady", "CPU µs, put after 30 s", "CPU µs per put at 200 puts per second"),
        ("tls-steady", "p50, ms", "median latency of these puts, ms"),
        ("tls-steady", "CPU µs, idle second", "CPU µs per idle second"),
        ("tls-steady", "MB memory of a member", "resident memory of a member, MB"),
        ("tls-steady", "MB of that which is private", "private memory of a member, MB"),
        ("tls-start", "CPU ms of a member", "CPU ms to start a member with a cluster key"),
        ("tls-start", "CPU ms, certificate files", "CPU ms to start a member with certificate files"),
    ];

    public static bool Has(Row row) => Array.Exists(Lines, line => line.Row == row.Name);

    public void PrintHead(string kvnode, string etcd)
    {
        Console.WriteLine($"| row | figure | {kvnode} | {etcd} | ratio |");
        Console.WriteLine("| --- | --- | ---: | ---: | ---: |");
    }

    public void Print(Row row, double[] kvnode, double[] etcd, string cpu, string loadShares)
    {
        var name = $"`{row.Name}` ";
        foreach (var line in Lines.Where(line => line.Row == row.Name))
        {
            var (i, measure) = row.Measures.Index().Single(known => known.Item.Name == line.Measure);
            var figures = $"{Number(kvnode[i], measure.Format)} | {Number(etcd[i], measure.Format)}";
            Console.WriteLine($"| {name}| {line.Text} | {figures} | {Number(kvnode[i] / etcd[i], "F2")} |");
            name = "";
        }
    }

    private static string Number(double number, string format) =>
        number.ToString(format, CultureInfo.InvariantCulture);
}
