// Tests files that the module writes or reads through links.

using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace PSModule.Tests.Clusters;

public sealed class LocalFileTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-files-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    [Trait("Needs", "linux")]
    public void Behind_a_link_the_file_is_replaced_and_the_link_stays()
    {
        var (target, link) = (In("target"), In("link"));
        File.WriteAllText(target, "old");
        File.CreateSymbolicLink(link, "target");

        AtomicFile.Write(link, mayReplace: true, part =>
        {
            File.WriteAllText(part, "new");
            return 0;
        });

        Assert.Equal(("new", "target"), (File.ReadAllText(target), new FileInfo(link).LinkTarget));
        Assert.Equal(2, _directory.GetFiles().Length);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void A_device_is_never_replaced()
    {
        File.CreateSymbolicLink(In("link"), "/dev/null");
        Assert.Contains(
            "is a device", Assert.Throws<KvValueException>(() => AtomicFile.Write(In("link"), mayReplace: true, _ => 0)).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void What_a_linked_log_had_before_is_not_read_again()
    {
        File.WriteAllText(In("target"), "an earlier start, a long line: ready to serve client requests\n");
        File.CreateSymbolicLink(In("log"), "target");
        var log = new NodeLog(In("log"));
        File.AppendAllText(In("target"), "starting\n");

        log.Read();

        Assert.Equal((false, "starting"), (log.IsReady, log.Tail));
    }

    private string In(string name) => Path.Combine(_directory.FullName, name);
}
