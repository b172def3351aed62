using System.Globalization;
using System.Text;
using Bench.Loads;

namespace Bench.Report;

/// <summary>Draws the results of a row for both systems as SVG: the distribution of the latencies, and the rate over
/// time.</summary>
internal sealed class Chart
{
    private const int PanelWidth = 360;
    private const int PanelHeight = 220;
    private const int Left = 60;
    private const int Top = 56;
    private const int Points = 200;

    // From all responses to the slowest one in ten thousand; each step is a tenth of the previous one.
    private const double NinesMax = 4;

    private static readonly string[] Colours = ["#1d4ed8", "#c2410c"];

    private readonly StringBuilder _svg = new();

    private Chart()
    {
    }

    public static void Write(string path, string title, string[] names, List<Run>[] runs)
    {
        var chart = new Chart();
        chart.Add($"<svg xmlns='http://www.w3.org/2000/svg' width='{2 * (Left + PanelWidth) + 20}' height='{Top + PanelHeight + 44}' font-family='sans-serif' font-size='12'>");
        chart.Add("<rect width='100%' height='100%' fill='white'/>");
        chart.Add($"<text x='{Left}' y='20' font-size='15'>{title}</text>");
        for (var i = 0; i < names.Length; i++)
        {
            chart.Add($"<text x='{Left + PanelWidth + Left + i * 80}' y='20' font-weight='bold' fill='{Colours[i]}'>{names[i]}</text>");
        }

        chart.DrawLatencies(Left, [.. runs.Select(of => of.SelectMany(run => run.Latencies).Order().ToArray())]);
        chart.DrawRates(2 * Left + PanelWidth, [.. runs.Select(MeanRates)]);
        chart.Add("</svg>");
        File.WriteAllText(path, chart._svg.ToString());
    }

    private static double[] MeanRates(List<Run> runs) =>
        [.. runs[0].Rates.Select((_, slice) => runs.Average(run => run.Rates[slice]))];

    private void DrawLatencies(int left, double[][] latencies)
    {
        var low = Math.Floor(Math.Log10(latencies.Min(sorted => sorted[0])));
        var high = Math.Ceiling(Math.Log10(latencies.Max(sorted => sorted[^1])));
        double Height(double milliseconds) => (Math.Log10(milliseconds) - low) / (high - low);

        Frame(left, "latency in ms, by percentile of the responses");
        for (var power = low; power <= high; power++)
        {
            Horizontal(left, Height(Math.Pow(10, power)), Math.Pow(10, power));
        }

        for (var nines = 0; nines <= NinesMax; nines++)
        {
            Below(left, nines / NinesMax, nines == 0 ? "0" : (100 - Math.Pow(10, 2 - nines)).ToString(CultureInfo.InvariantCulture) + " %");
        }

        for (var i = 0; i < latencies.Length; i++)
        {
            Line(left, Colours[i], at => Height(Run.Quantile(latencies[i], 1 - Math.Pow(10, -at * NinesMax))), Points);
        }
    }

    private void DrawRates(int left, double[][] rates)
    {
        var most = rates.Max(of => of.Max());
        var unit = Math.Pow(10, Math.Floor(Math.Log10(most)));
        var step = most / unit < 2 ? unit / 4 : most / unit < 5 ? unit : 2 * unit;
        var top = Math.Ceiling(most / step) * step;

        Frame(left, "responses per second, from start to end of a run");
        for (var rate = 0.0; rate <= top; rate += step)
        {
            Horizontal(left, rate / top, rate);
        }

        for (var i = 0; i < rates.Length; i++)
        {
            Line(left, Colours[i], at => rates[i][(int)(at * (rates[i].Length - 1))] / top, rates[i].Length - 1);
        }
    }

    private void Frame(int left, string title)
    {
        Add($"<text x='{left}' y='{Top - 12}' fill='#444'>{title}</text>");
        Add($"<rect x='{left}' y='{Top}' width='{PanelWidth}' height='{PanelHeight}' fill='none' stroke='#999'/>");
    }

    private void Horizontal(int left, double height, double label)
    {
        var y = Y(height);
        Add($"<line x1='{left}' x2='{left + PanelWidth}' y1='{y}' y2='{y}' stroke='#e5e5e5'/>");
        Add($"<text x='{left - 6}' y='{y}' dy='4' text-anchor='end'>{label.ToString("#,0.###", CultureInfo.InvariantCulture)}</text>");
    }

    private void Below(int left, double place, string label) =>
        Add($"<text x='{X(left, place)}' y='{Top + PanelHeight + 18}' text-anchor='middle'>{label}</text>");

    private void Line(int left, string colour, Func<double, double> height, int steps)
    {
        var points = Enumerable.Range(0, steps + 1).Select(i => $"{X(left, (double)i / steps)},{Y(height((double)i / steps))}");
        Add($"<polyline fill='none' stroke='{colour}' stroke-width='2' points='{string.Join(' ', points)}'/>");
    }

    private static string X(int left, double place) => (left + place * PanelWidth).ToString("F1", CultureInfo.InvariantCulture);

    private static string Y(double height) => (Top + (1 - height) * PanelHeight).ToString("F1", CultureInfo.InvariantCulture);

    private void Add(string line) => _svg.Append(line).Append('\n');
}
