// Times the calls of Kv.Client for Module/keys.ps1, which compares them with the cmdlets. Prints a name, a
// tab and the milliseconds for each call.
// usage: Client.Bench CONNECTION FIRST.json SECOND.json

using System.Diagnostics;
using System.Text.Json;
using Kv.Client;

var (first, second) = (Read(args[1]), Read(args[2]));
var large = new KvChangeOptions { AllowLarge = true };
await using var client = new KvClient(args[0]);
// The first round compiles the code.
await RunAsync(new(first.Take(1)), new(second.Take(1)), TextWriter.Null);
await RunAsync(first, second, Console.Out);

async Task RunAsync(Dictionary<string, KvValue> before, Dictionary<string, KvValue> after, TextWriter output)
{
    await TimeAsync("Import-KvKey", () => client.SyncPrefixAsync("client/a/", before, large));
    var revision = (await client.GetAsync("client/a/" + before.Keys.First()))!.ModRevision;
    await TimeAsync("Get-KvKey", () => client.GetAllAsync("client/a/"));
    await TimeAsync("Sync-KvKey", () => client.SyncPrefixAsync("client/a/", after, large));
    KvChangeSet? last = null;
    await TimeAsync(
        "Get-KvChange", async () => last = await client.GetChangesAsync("client/a/").FirstAsync());
    await TimeAsync("Undo-KvChange", () => client.UndoAsync(last!, large));
    await TimeAsync("Copy-KvKey", () => client.CopyPrefixAsync("client/a/", "client/b/", large));
    await TimeAsync("Rename-KvKey", () => client.RenamePrefixAsync("client/a/", "client/c/", large));
    await TimeAsync("Restore-KvKey", () => client.RestorePrefixAsync("client/a/", revision, large));
    await TimeAsync("Remove-KvKey", () => client.DeletePrefixAsync("client/a/"));
    await client.DeletePrefixAsync("client/");

    async Task TimeAsync(string cmdlet, Func<Task> call)
    {
        var elapsed = Stopwatch.StartNew();
        await call();
        await output.WriteLineAsync($"{cmdlet}\t{elapsed.ElapsedMilliseconds}");
    }
}

static Dictionary<string, KvValue> Read(string path) =>
    JsonSerializer.Deserialize<Dictionary<string, string>>(File.ReadAllText(path))!
        .ToDictionary(static pair => pair.Key, static pair => (KvValue)pair.Value);
