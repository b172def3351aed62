using System.Globalization;
using Harness;
using Torture.Hosts;

namespace Torture.Runs;

/// <summary>Measures the resources of members between rounds. Over a whole run they must not grow: the median of the last third
/// may exceed that of the middle third by 10% and a small amount of noise. The first third is the warm-up.</summary>
internal sealed class ResourceSamples(string? authorityFile) : IDisposable
{
    private const long Megabyte = 1 << 20;

    private static readonly (string Name, long Unit, long Noise)[] Measures =
    [
        ("memory, MB", Megabyte, 40 * Megabyte), ("GC heap, MB", Megabyte, 40 * Megabyte), ("handles", 1, 20), ("threads", 1, 5),
        ("files", 1, 5), ("log, MB", Megabyte, 64 * Megabyte), ("snapshots, MB", Megabyte, 10 * Megabyte),
    ];

    private readonly HttpClient _http = new(TestCertificates.Trusting(authorityFile));
    private readonly List<long[]> _taken = [];

    /// <summary>Measures a member.</summary>
    public async Task TakeAsync(Member member)
    {
        var process = $"/proc/{member.Process!.Pid}";
        var status = (await File.ReadAllLinesAsync($"{process}/status")).Select(line => line.Split(':', 2))
            .ToDictionary(pair => pair[0], pair => pair[1].Trim().Split(' ')[0]);
        var data = new DirectoryInfo(member.Disk.Directory).GetFiles("*", SearchOption.AllDirectories);
        _taken.Add(
        [
            Number("VmRSS") * 1024, (long)(await Scrape.OfAsync(_http, member.ClientUrl))["process_heap_bytes"],
            Directory.GetFileSystemEntries($"{process}/fd").Length, Number("Threads"),
            data.Length, BytesIn("wal"), BytesIn("snap"),
        ]);

        long Number(string name) => long.Parse(status[name], CultureInfo.InvariantCulture);

        long BytesIn(string folder) => data.Where(file => file.Directory!.Name == folder).Sum(file => file.Length);
    }

    /// <summary>Prints the medians of each third.</summary>
    /// <returns>True if no resource has grown.</returns>
    public bool Print(TextWriter output, string title)
    {
        output.WriteLine($"{title,-24}{"1st third",10}{"2nd third",10}{"3rd third",10}");
        var areFlat = true;
        for (var measure = 0; measure < Measures.Length; measure++)
        {
            var (name, unit, noise) = Measures[measure];
            var medians = Enumerable.Range(0, 3).Select(third => Median(third, measure)).ToArray();
            var isFlat = medians[2] <= (medians[1] * 1.1) + noise;
            areFlat &= isFlat;
            output.WriteLine(
                $"{name,-24}{medians[0] / unit,10:n0}{medians[1] / unit,10:n0}{medians[2] / unit,10:n0}  {(isFlat ? "flat" : "GROWS")}");
        }

        return areFlat;
    }

    public void Dispose() => _http.Dispose();

    private long Median(int third, int measure)
    {
        var values = _taken[(_taken.Count * third / 3)..(_taken.Count * (third + 1) / 3)].Select(sample => sample[measure]).Order().ToArray();
        return values.Length == 0 ? 0 : values[values.Length / 2];
    }
}
