using System.Globalization;

namespace Harness;

/// <summary>The metrics of one member at one time.</summary>
internal sealed class Scrape
{
    private readonly Dictionary<string, string> _types = [];
    private readonly Dictionary<string, double> _samples = [];

    private Scrape()
    {
    }

    public static async Task<Scrape> OfAsync(HttpClient http, string url)
    {
        var scrape = new Scrape();
        foreach (var line in (await http.GetStringAsync($"{url}/metrics")).Split('\n'))
        {
            if (line.StartsWith("# TYPE ", StringComparison.Ordinal))
            {
                var words = line.Split(' ');
                scrape._types.Add(words[2], words[3]);
            }
            else if (line.Length > 0 && line[0] != '#')
            {
                var split = line.LastIndexOf(' ');
                scrape._samples.Add(line[..split], double.Parse(line[(split + 1)..], CultureInfo.InvariantCulture));
            }
        }

        return scrape;
    }

    /// <summary>The type of a metric, or null if it does not exist.</summary>
    public string? TypeOf(string name) => _types.GetValueOrDefault(name);

    /// <summary>The names of all samples with their labels.</summary>
    public IEnumerable<string> Samples => _samples.Keys;

    /// <summary>The names of all metrics.</summary>
    public IEnumerable<string> Names => _types.Keys;

    /// <summary>The label names of a metric, without the le label of buckets.</summary>
    public string[] LabelsOf(string name) =>
    [
        .. Values(name)
            .SelectMany(sample => sample.Key.Split('{', 2).Skip(1))
            .SelectMany(labels => labels.TrimEnd('}').Split("\",").Select(label => label.Split('=')[0]))
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>True if the metric has at least one sample.</summary>
    public bool HasValue(string name) => Values(name).Any();

    /// <summary>The value of the sample with exactly this name and labels; 0 if it does not exist.</summary>
    public double this[string sample] => _samples.GetValueOrDefault(sample);

    /// <summary>The sum over all labels.</summary>
    public double Sum(string name, string label = "") => Values(name)
        .Where(sample => sample.Key.Contains(label, StringComparison.Ordinal))
        .Sum(sample => sample.Value);

    /// <summary>The upper bounds of a histogram's buckets in order, without infinity.</summary>
    public double[] Bounds(string name) =>
    [
        .. _samples.Keys
            .Where(key => key.StartsWith(name + "_bucket{", StringComparison.Ordinal))
            .Select(key => key.Split("le=\"")[1].Split('"')[0])
            .Where(bound => bound != "+Inf")
            .Select(bound => double.Parse(bound, CultureInfo.InvariantCulture))
            .Distinct()
            .Order(),
    ];

    private IEnumerable<KeyValuePair<string, double>> Values(string name) => _samples.Where(sample =>
        sample.Key == name
        || sample.Key.StartsWith(name + "{", StringComparison.Ordinal)
        || (TypeOf(name) == "histogram" && sample.Key.StartsWith(name + "_count", StringComparison.Ordinal)));
}
