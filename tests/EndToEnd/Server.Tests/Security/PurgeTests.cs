using System.Text;
using Harness;
using ServerTests.Backups;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests;

public sealed class PurgeTests : BackupTestBase
{
    [Fact]
    public async Task No_file_has_a_destroyed_version_or_a_compacted_value_after_a_defragmentation()
    {
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", Path.Combine(Folder, "backup"));
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, "secret", "old");
        var reference = (await CtlAsync(node, "get", "secret")).Split('\n')[1].Trim();
        await CtlAsync(node, "put", "small", "small-mark");
        await CtlAsync(node, "put", "large", "large-mark" + new string('x', 2_000));
        await CtlAsync(node, "put", "kept", "kept-mark" + new string('x', 100_000));

        // A start moves the large values to a file, which is almost full of the kept one.
        node.Kill();
        await node.Start().WhenReadyAsync();
        await CtlAsync(node, "del", "small");
        await CtlAsync(node, "del", "large");
        var revision = await SecretAccess.PutAsync(node.ClientUrl, "secret", "new");
        await CtlAsync(node, "secret", "clear", "secret");
        await CtlAsync(node, "compaction", $"{revision}");

        // The id of a version is stored next to its encrypted bytes.
        var version = Encoding.Latin1.GetString(Guid.Parse(reference.Split(':')[1]).ToByteArray());
        string[] marks = [version, "small-mark", "large-mark", "kept-mark"];
        Assert.Equal(marks, FindIn(node, marks));

        await CtlAsync(node, "defrag");

        Assert.Equal(["kept-mark"], FindIn(node, marks));
        node.Kill();
        await node.Start().WhenReadyAsync();
        Assert.Equal("new", await SecretAccess.ReadAsync(node.ClientUrl, "secret"));
        Assert.Contains("kept-mark", await CtlAsync(node, "get", "kept"));
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task Each_member_of_a_quiet_cluster_with_a_backup_finishes_repeatedly()
    {
        using var cluster = await TestCluster.StartAsync(3, "--backup-to", Path.Combine(Folder, "backup"));
        foreach (var node in cluster.Nodes)
        {
            await CtlAsync(node, "put", "key", $"mark-{node.Name}");
            var revision = await SecretAccess.PutAsync(node.ClientUrl, "other", "text");
            await CtlAsync(node, "put", "key", "later");
            await CtlAsync(node, "compaction", $"{revision + 1}");

            await CtlAsync(node, "defrag", "--cluster");

            Assert.All(cluster.Nodes, one => Assert.Empty(FindIn(one, [$"mark-{node.Name}"])));
        }
    }

    private static Task<string> CtlAsync(Node node, params string[] words) =>
        KvCtl.RunAsync([$"--endpoints={node.ClientUrl}", .. words]);

    private static List<string> FindIn(Node node, string[] marks)
    {
        var files = Directory.GetFiles(node.DataDirectory, "*", SearchOption.AllDirectories);
        var contents = files.Where(file => new FileInfo(file) is { Exists: true, Length: > 0 })
            .Select(Read).ToList();
        return [.. marks.Where(mark => contents.Exists(content => content.Contains(mark)))];
    }

    /// <summary>The node may delete a file at any time.</summary>
    private static string Read(string path)
    {
        try
        {
            var shared = FileShare.ReadWrite | FileShare.Delete;
            using var file = File.Open(path, FileMode.Open, FileAccess.Read, shared);
            using var reader = new StreamReader(file, Encoding.Latin1, false);
            return reader.ReadToEnd();
        }
        catch (FileNotFoundException)
        {
            return "";
        }
    }
}
