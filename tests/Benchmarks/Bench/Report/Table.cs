using System.Globalization;
using Bench.Rows;

namespace Bench.Report;

/// <summary>Prints the results of both systems side by side, each line as soon as it is complete.</summary>
internal interface ITable
{
    void PrintHead(string kvnode, string etcd);

    /// <summary>Prints the results of a row, which are in the order of its measures.</summary>
    void Print(Row row, double[] kvnode, double[] etcd, string cpu, string loadShares);
}

/// <summary>The table with all measures and their targets.</summary>
internal sealed class Table : ITable
{
    public void PrintHead(string kvnode, string etcd)
    {
        Console.WriteLine($"| {"name",-16} | {"work",-46} | {"figure",-28} | {kvnode,10} | {etcd,10} | {"ratio",6} | {"target",8} | {"met",3} | {"CPU µs each",11} | {"load's CPU",11} |");
        Console.WriteLine($"| {Line(16)} | {Line(46)} | {Line(28)} | {Line(10)} | {Line(10)} | {Line(6)} | {Line(8)} | {Line(3)} | {Line(11)} | {Line(11)} |");
    }

    public void Print(Row row, double[] kvnode, double[] etcd, string cpu, string loadShares)
    {
        for (var i = 0; i < row.Measures.Length; i++)
        {
            var (measure, own, other) = (row.Measures[i], kvnode[i], etcd[i]);
            Console.WriteLine(
                $"| {(i == 0 ? row.Name : ""),-16} | {(i == 0 ? row.Work : ""),-46} | {measure.Name,-28} "
                + $"| {Number(own, measure.Format),10} | {Number(other, measure.Format),10} | {Number(own / other, "F2"),6} "
                + $"| {Describe(measure.Target),8} | {Met(measure.Target, own, other),3} | {(i == 0 ? cpu : ""),11} | {(i == 0 ? loadShares : ""),11} |");
        }
    }

    private static string Line(int width) => new('-', width);

    private static string Number(double number, string format) => number.ToString(format, CultureInfo.InvariantCulture);

    private static string Met(Target? target, double kvnode, double etcd) =>
        target is null ? "" : target.IsMet(kvnode, etcd) ? "yes" : "NO";

    private static string Describe(Target? target) => target is null
        ? ""
        : (target.IsLeast ? "≥ " : "≤ ") + target.Bound.ToString(CultureInfo.InvariantCulture) + (target.IsRatio ? " ×" : "");
}
