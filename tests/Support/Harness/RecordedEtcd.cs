using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;

namespace Harness;

/// <summary>Logs, results and peer traffic recorded from clusters of real etcd releases (tests/testdata/etcd).</summary>
/// <param name="release">The release, such as "3.6.14".</param>
/// <param name="set">The name of the recorded cluster.</param>
internal sealed class RecordedEtcd(string release, string set)
{
    private readonly string _folder = Path.Combine(Tools.Scripts, "../tests/testdata/etcd", release, set);

    /// <summary>Reads the state that etcd reported at the end and at many log indexes.</summary>
    public JsonElement ReadExpected() => JsonSerializer.Deserialize<JsonElement>(Read("expected.json"));

    /// <summary>Reads a recorded file.</summary>
    /// <param name="name">Without the extension .gz.</param>
    public byte[] Read(string name)
    {
        using var file = new GZipStream(File.OpenRead(Path.Combine(_folder, name + ".gz")), CompressionMode.Decompress);
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }

    /// <summary>Reads the complete log of the first member.</summary>
    public IReadOnlyList<WalEntry> ReadLog()
    {
        var directory = Directory.CreateTempSubdirectory("kv-recorded-etcd-");
        try
        {
            ExtractData(directory.FullName, ".wal");
            return EtcdWal.Read(directory.FullName);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <summary>Extracts files of the first member's data directory.</summary>
    /// <param name="ending">How the names of the files end.</param>
    public void ExtractData(string directory, string ending)
    {
        using var tar = new TarReader(new GZipStream(File.OpenRead(Path.Combine(_folder, "data.tar.gz")), CompressionMode.Decompress));
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.Name.EndsWith(ending, StringComparison.Ordinal))
            {
                var path = Path.Combine(directory, entry.Name);
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                entry.ExtractToFile(path, overwrite: false);
            }
        }
    }
}
