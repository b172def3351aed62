using System.IO.Compression;
using System.Runtime.Versioning;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Tests.Leases;
using Kv.Node.Tests.Platform;
using Xunit;

namespace Kv.Node.Tests.Diagnostics;

[UnsupportedOSPlatform("windows")]
public sealed class RotatingFileTests : IDisposable
{
    private static readonly byte[] Full = new byte[1 << 20];

    private readonly TemporaryDirectory _directory = new();
    private readonly ManualClock _clock = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_full_file_is_put_aside_and_goes_on_from_there_after_a_restart()
    {
        using (var file = Open("{\"maxsize\":1}"))
        {
            file.Write(Full.AsSpan(0, 1000));
        }

        using (var file = Open("{\"maxsize\":1}"))
        {
            file.Write(Full.AsSpan(1000));
            Assert.Equal(["node.log 1048576"], Files());
            file.Write("x"u8);
        }

        Assert.Equal([$"node-{Stamp()}.log 1048576", "node.log 1"], Files());
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData(null, UnixFileMode.UserRead | UnixFileMode.UserWrite)]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead)]
    public void It_is_private_unless_somebody_made_the_first_one_readable(UnixFileMode? first, UnixFileMode expected)
    {
        if (first is { } mode)
        {
            File.Create(_directory.Path("node.log")).Dispose();
            File.SetUnixFileMode(_directory.Path("node.log"), mode);
        }

        using var file = Open("""{"maxSize":1,"compress":true}""");
        file.Write(Full);
        file.Write(Full);
        file.RemoveOldFiles();
        string[] files = [_directory.Path("node.log"), _directory.Path($"node-{Stamp()}.log.gz")];
        Assert.All(files, path => Assert.Equal(expected, File.GetUnixFileMode(path)));
    }

    [Fact]
    public void Older_files_are_compressed_and_only_so_many_are_kept_and_strangers_are_left_alone()
    {
        File.WriteAllText(_directory.Path("node-other.log"), "");
        File.WriteAllText(_directory.Path("node-2001-01-01T00-00-00.000.log.bak"), "");
        var names = new List<string>();
        using var file = Open("""{"maxSize":1,"maxbackups":2,"compress":true}""");
        file.Write(Full);
        for (var i = 0; i < 4; i++)
        {
            _clock.Advance(TimeSpan.FromHours(1));
            names.Add($"node-{Stamp()}.log.gz");
            file.Write(Full);
            file.RemoveOldFiles();
        }

        Assert.Equal(
            [.. names[2..], "node-2001-01-01T00-00-00.000.log.bak", "node-other.log", "node.log"],
            Files().Select(line => line.Split(' ')[0]).OrderBy(name => !names.Contains(name)).ThenBy(name => name, StringComparer.Ordinal));
        using var newest = new GZipStream(File.OpenRead(_directory.Path(names[^1])), CompressionMode.Decompress);
        using var content = new MemoryStream();
        newest.CopyTo(content);
        Assert.Equal(Full, content.ToArray());
    }

    [Fact]
    public void Files_that_are_too_old_go()
    {
        using var file = Open("""{"maxsize":1,"maxage":7}""");
        file.Write(Full);
        file.Write("x"u8);
        _clock.Advance(TimeSpan.FromDays(7));
        file.RemoveOldFiles();
        Assert.Equal(2, Files().Length);
        _clock.Advance(TimeSpan.FromSeconds(1));
        file.RemoveOldFiles();
        Assert.Equal(["node.log 1"], Files());
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void Of_a_link_the_file_behind_it_is_put_aside()
    {
        var volume = Directory.CreateDirectory(_directory.Path("volume"));
        File.CreateSymbolicLink(_directory.Path("node.log"), "volume/kv.log");
        using var file = Open("{\"maxsize\":1}");
        file.Write(Full);
        file.Write("x"u8);
        Assert.Equal("volume/kv.log", new FileInfo(_directory.Path("node.log")).LinkTarget);
        Assert.Equal([$"kv-{Stamp()}.log", "kv.log"], volume.GetFiles().Select(kept => kept.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void A_file_that_another_program_has_emptied_begins_again_at_its_start()
    {
        using var file = Open("{}");
        file.Write("before"u8);
        using (var other = File.OpenHandle(_directory.Path("node.log"), access: FileAccess.Write, share: FileShare.ReadWrite))
        {
            RandomAccess.SetLength(other, 0);
        }

        file.Write("after"u8);
        Assert.Equal("after", File.ReadAllText(_directory.Path("node.log")));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void A_file_that_was_deleted_is_made_again_once_it_is_full()
    {
        using var file = Open("{\"maxsize\":1}");
        file.Write(Full);
        File.Delete(_directory.Path("node.log"));
        file.Write("x"u8);
        Assert.Equal(["node.log 1"], Files());
    }

    private RotatingFile Open(string rotation) => new(_directory.Path("node.log"), LogRotation.Parse(rotation), _clock);

    private string Stamp() => _clock.GetUtcNow().ToString("yyyy-MM-dd'T'HH-mm-ss.fff", System.Globalization.CultureInfo.InvariantCulture);

    private string[] Files() =>
    [
        .. new DirectoryInfo(_directory.Root).GetFiles()
            .Select(file => $"{file.Name} {file.Length}").Order(StringComparer.Ordinal),
    ];
}
