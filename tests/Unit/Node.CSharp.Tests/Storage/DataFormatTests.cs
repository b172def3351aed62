using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Times;
using Kv.Node.Storage.Upgrades;
using Xunit;

namespace Kv.Node.Tests.Storage;

public sealed class DataFormatTests : IDisposable
{
    private const ulong Cluster = 7;

    /// <summary>One mark, as release 0.4.0 wrote it.</summary>
    private const string OldMark = "bdac386b0000000001000000000000000300000000000000010000000000000070a1d943";

    private readonly PhysicalDisk _disk = new();
    private readonly NodeOptions _options =
        new() { DataDir = Directory.CreateTempSubdirectory("kv-format-").FullName };

    public DataFormatTests() => Directory.CreateDirectory(DataDirectory.Own(_options));

    private string FormatFile => DataDirectory.Format(_options);

    private string OldTimes => Path.Combine(DataDirectory.Own(_options), "backup-times");

    public void Dispose() => Directory.Delete(_options.DataDir, recursive: true);

    [Fact]
    public void A_repeated_upgrade_imports_the_backup_times_of_release_0_4_once()
    {
        for (var attempt = 0; attempt < 2; attempt++)
        {
            File.Delete(FormatFile);
            File.WriteAllBytes(OldTimes, Convert.FromHexString(OldMark));
            new DataFormat(_disk, _options).Upgrade(Cluster);
        }

        using var times = TimesFile.Open(_disk, DataDirectory.Times(_options), Cluster);
        Assert.Equal([new TimeMark(1_798_876_349, 1, 3, 1)], times.Marks);
        Assert.False(File.Exists(OldTimes));
        Assert.Equal(DataFormat.Encode(DataFormat.Current), File.ReadAllText(FormatFile));
    }

    [Fact]
    public void A_later_format_is_refused_by_a_start_and_by_a_salvage()
    {
        File.WriteAllText(FormatFile, DataFormat.Encode(DataFormat.WithReleases + 1));

        var refusal =
            Assert.Throws<DataDirectoryException>(new StartInspection(_options, _disk).RequireUsable);
        Assert.Contains("use a later kvnode", refusal.Message, StringComparison.Ordinal);
        Assert.Throws<DataDirectoryException>(() => SalvagedMember.Read(_disk, _options));
    }

    [Fact]
    public void A_damaged_number_is_replaced()
    {
        var intact = DataFormat.Encode(DataFormat.Current);
        File.WriteAllText(FormatFile, "9" + intact);

        new StartInspection(_options, _disk).RequireUsable();
        new DataFormat(_disk, _options).Upgrade(Cluster);

        Assert.Equal(intact, File.ReadAllText(FormatFile));
    }
}
