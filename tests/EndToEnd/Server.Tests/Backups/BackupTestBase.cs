using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests.Backups;

public abstract partial class BackupTestBase : IDisposable
{
    private protected const string Missing = "does not contain the cluster's backup";

    private protected string Folder { get; } = Directory.CreateTempSubdirectory("kv-backups-").FullName;

    public void Dispose()
    {
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    private protected static void AddTo(Dictionary<string, string> environment, Dictionary<string, string> more)
    {
        foreach (var (name, value) in more)
        {
            environment[name] = value;
        }
    }

    private protected static async Task<JsonNode?> StatusAsync(Node node)
    {
        using var http = new HttpClient();
        return JsonNode.Parse(await http.GetStringAsync($"{node.ClientUrl}/kv/backup"));
    }

    private protected static Task WhenMissingAsync(Node node) => Eventually.Holds(
        async () => ((string)(await StatusAsync(node))!["problem"]!).Contains(Missing, StringComparison.Ordinal),
        "the member reports the empty destination");

    /// <summary>Waits until the backup has everything that is in the cluster now.</summary>
    private protected static async Task WhenUploadedAsync(Node node)
    {
        var now = DateTimeOffset.UtcNow;
        await Eventually.Holds(
            async () => (string?)(await StatusAsync(node))!["latest"] is { } latest && DateTimeOffset.Parse(latest, CultureInfo.InvariantCulture) > now,
            $"the backup includes {Text(now)}");
    }

    private protected static string Text(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);

    /// <summary>Runs a command that may use only 128 MB of memory for its objects. A restore has 14 MB of them at a time, but near
    /// its limit, the runtime sometimes fails to reuse the memory of large arrays.</summary>
    private protected static Task<CommandResult> TryKvNodeAsync(params string[] arguments) => Command.TryAsync(
        Tools.KvNode, new Dictionary<string, string>(ObjectStore.Credentials()) { ["DOTNET_GCHeapHardLimit"] = "0x8000000" }, arguments);

    private protected static string? OldestLogOf(Node node) => Directory.EnumerateFiles(node.DataDirectory, "*.wal", SearchOption.AllDirectories).Min();

    [GeneratedRegex("[0-9-]+T[0-9:]+Z")]
    private protected static partial Regex Time();

    private protected static async Task<string> KvNodeAsync(params string[] arguments)
    {
        var result = await TryKvNodeAsync(arguments);
        Assert.True(result.ExitCode == 0, result.Error + result.Output);
        return result.Output;
    }

    /// <summary>Creates a key for an encrypted backup, and returns the flag that names its file.</summary>
    private protected async Task<string> WriteKeyFileAsync()
    {
        var path = Path.Combine(Folder, "backup.key");
        await File.WriteAllLinesAsync(path, [Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))]);
        return $"--backup-key-file={path}";
    }

    /// <summary>Starts a new cluster with a restored state and its history.</summary>
    private protected Task<Node> RestoreAsync(params string[] source) =>
        RestoreWithAsync([.. source, "--bump-revision=0"]);

    private protected async Task<Node> RestoreWithAsync(string[] arguments)
    {
        var ports = Ports.Free(2);
        var node = new Node("r1", Folder, "http", ports[0], ports[1], $"r1=http://127.0.0.1:{ports[1]}");
        await KvNodeAsync([
            "snapshot", "restore", .. arguments, "--name", node.Name, "--data-dir", node.DataDirectory, "--initial-cluster", $"r1={node.PeerUrl}",
            "--initial-advertise-peer-urls", node.PeerUrl,
        ]);
        await node.Start().WhenReadyAsync();
        return node;
    }
}
