using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;

namespace Kv.Client.Tests;

/// <summary>Uses marked secrets in every way, and then searches all files and all output for the mark. A
/// plain key with another mark shows that the search finds what is there.</summary>
[Trait("Tier", "extended")]
[Trait("Needs", "linux")]
public sealed class SecretLeakTests : IDisposable
{
    private const string Secret = "SecretMark-7f3a91c2";
    private const string Plain = "PlainMark-51d0e8b4";

    /// <summary>The secrets come from the environment, so that no error can quote them from a script.</summary>
    private const string Script = """
        $VerbosePreference = $DebugPreference = $InformationPreference = 'Continue'
        $ConfirmPreference = 'None'
        $null = Connect-KvCluster $env:ENDPOINTS.Split(',')
        & {
            $start = (Set-KvKey app/start 1 -PassThru).ModRevision
            Set-KvKey app/Module (ConvertTo-SecureString "$env:MARK first" -AsPlainText) -PassThru
            Set-KvKey app/Module "$env:MARK second" -Secret -WhatIf
            Set-KvKey app/Module "$env:MARK second" -Secret -Comment rotation -PassThru
            Set-KvKey app/Bytes ([Text.Encoding]::UTF8.GetBytes($env:MARK * 1000)) -Secret
            Get-KvChange app/Module | Select-Object -First 1 | Undo-KvChange
            Copy-KvKey app/Module app/Copy
            Rename-KvKey app/Copy app/Moved
            Remove-KvKey app/Moved
            Get-KvSecret app/Module
            Get-KvKey app/ -Prefix | Format-List *
            Get-KvKey app/ -Prefix | ConvertTo-Json -Depth 4
            Get-KvKey app/ -Prefix | Export-Clixml keys.xml
            Get-KvKeyHistory app/Module | Format-List *
            Get-KvChange app/ | Format-List *
            Watch-KvKey app/ -Prefix -FromRevision $start | Select-Object -First 5 | Format-List *
            Set-Content app.yaml "Color: $((Get-KvKey app/Plain).Value)"
            Sync-KvKey app.yaml app/ -Delete -OutPlan app.plan
            Export-KvKey without.jsonl -Prefix app/ -ExcludeSecrets
            Export-KvKey with.jsonl -Prefix app/ -IncludeSecrets
            Import-KvKey with.jsonl
            Invoke-KvTask module -Schedule '* * * * *' { $null = Get-KvSecret app/Module -AsPlainText }
            try { Invoke-KvTask quoting -Schedule '* * * * *' { throw $env:MARK } } catch { }
            Set-Content imported.env "Imported=$env:MARK"
            Import-KvKey imported.env -Prefix app/ -Secret -WhatIf
            Import-KvKey imported.env -Prefix app/ -Secret
            Remove-Item imported.env
            Get-KvSecret -Prefix app/ -Info | Format-List *
            $vault = @{ VaultName = 'kv'; AdditionalParameters = @{ Endpoint = $env:ENDPOINTS; Verbose = $true } }
            foreach ($version in 'first', 'second') {
                & (Get-Module Kv) Kv.Extension\Set-Secret -Name vaulted -Secret "$env:MARK $version" @vault
            }
            $vaulted = & (Get-Module Kv) Kv.Extension\Get-Secret -Name vaulted @vault
            if ($vaulted -ne "$env:MARK second") { throw 'The vault has lost its secret.' }
            & (Get-Module Kv) Kv.Extension\Remove-Secret -Name vaulted @vault
            Save-KvSnapshot module.db
            $refused = @(
                { Set-KvKey app/Module "$env:MARK plain" }
                { Set-KvKey app/Huge ($env:MARK * 40000) -Secret }
                { Export-KvKey refused.jsonl -Prefix app/ }
            )
            foreach ($command in $refused) {
                $failure = try { $null = & $command } catch { $_ }
                if (-not $failure) { throw "$command has succeeded." }
                $failure | Format-List * -Force
                $failure.Exception.ToString()
            }
            Clear-KvSecret app/Moved
            Update-KvDataKey
            Save-KvDataKey saved.data-keys
        } *>&1 | Out-String -Width 500
        """;

    private readonly TestCluster _cluster =
        TestCluster.Plan(3, "--console=write", "--log-level=debug", "--snapshot-count=20");

    private readonly StringBuilder _output = new();

    private string Url => _cluster.Nodes[0].ClientUrl;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void The_search_finds_a_mark_in_every_form()
    {
        var search = new MarkSearch(Secret);
        foreach (var text in new[] { Secret, "a" + Secret + "b", "ab" + Secret })
        {
            var bytes = Encoding.UTF8.GetBytes(text);
            using var packed = new MemoryStream();
            using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
            {
                gzip.Write(Encoding.Unicode.GetBytes(text));
            }

            Assert.True(search.IsIn(Convert.ToBase64String(bytes)));
            Assert.True(search.IsIn(Convert.ToHexStringLower(bytes)));
            Assert.True(search.IsIn(packed.ToArray()));
        }

        Assert.False(search.IsIn(Plain));
    }

    [Fact]
    public async Task Only_the_export_that_includes_secrets_contains_their_text()
    {
        var processes = _cluster.Nodes.Select(Start).ToList();
        await Task.WhenAll(processes.Select(process => process.WhenReadyAsync()));
        await KvctlAsync("", "put", "app/Plain", string.Concat(Enumerable.Repeat(Plain, 100)));
        await UseLibraryAsync();
        await UseKvctlAsync();
        await UseConsoleAsync();
        await UseModuleAsync();
        await ReadBackupAsync();
        await _cluster.WhenAppliedAsync();
        processes.ForEach(process => process.Kill());
        processes.ForEach(process => _output.Append(process.Log));

        var (secret, plain) = (new MarkSearch(Secret), new MarkSearch(Plain));
        Assert.Equal(["with.jsonl"], secret.FilesIn(_cluster.Directory));
        Assert.DoesNotContain(_output.ToString().Split('\n'), secret.IsIn);
        Assert.True(plain.IsIn(_output.ToString()));
        var found = plain.FilesIn(_cluster.Directory).ToList();
        // The backup is compressed, so the search reads its content from restored.db.
        string[] places = ["/wal/", "kvctl.db", "module.db", "restored.db", "app.plan", "keys.xml"];
        Assert.All(places, place => Assert.Contains(found, file => file.Contains(place)));
        Assert.All(["Library", "Kvctl", "Console", "Module"], AssertReadIsAudited);
    }

    private string PathOf(string name) => Path.Combine(_cluster.Directory, name);

    private ServerProcess Start(Server node) =>
        node.Start("--backup-to", PathOf("backup"), "--audit-log", PathOf($"{node.Name}.audit"));

    private void AssertReadIsAudited(string client)
    {
        var secrets = _cluster.Nodes.SelectMany(node => File.ReadLines(PathOf($"{node.Name}.audit")))
            .Where(line => line.Contains("kvpb.Secrets/Read"))
            .SelectMany(line => JsonNode.Parse(line)!["secrets"]!.AsArray());
        Assert.Contains(secrets, one => (string?)one!["key"] == $"app/{client}" && one["version"] is not null);
    }

    private async Task UseLibraryAsync()
    {
        using var log = new TestLog();
        var connection = TestClients.Settings($"Endpoints={_cluster.Endpoints}");
        await using var kv = log.Connect(connection);
        await kv.PutSecretAsync("app/Library", Secret + " first");
        await kv.Transaction().PutSecret("app/Library", Secret + " second").CommitAsync();
        var refusal = await Assert.ThrowsAnyAsync<KvException>(() => kv.PutAsync("app/Library", Secret));
        using var settings = (ConfigurationRoot)new ConfigurationBuilder().AddKv(connection, "app/").Build();
        Assert.Equal(Secret + " second", settings["Library"]);
        _output.AppendLine($"{refusal} {await kv.GetAsync("app/Library")} {await kv.GetSecretAsync("app/Library")}");
        _output.AppendLine(log.Text);
    }

    private async Task UseKvctlAsync()
    {
        await KvctlAsync(Secret + " first", "--debug", "secret", "put", "app/Kvctl");
        await KvctlAsync(Secret + " second", "secret", "put", "app/Kvctl");
        await KvctlAsync(Secret, "secret", "put", "app/Removed");
        await KvctlAsync("", "del", "app/Removed", "--prev-kv");
        await KvctlAsync("", "get", "app/", "--prefix", "-w", "json");
        await KvctlAsync("", "--debug", "exec", "--prefix", "app/", "--", "sh", "-c", "test -n \"$Kvctl\"");
        await KvctlAsync("", "task", "run", "kvctl", "--schedule=* * * * *", "--", "true");
        var failed = await KvCtl.TryWithInputAsync(
            Secret, $"--endpoints={Url}", "task", "run", "failing", "--schedule=* * * * *", "--",
            "sh", "-c", "cat >&2; exit 1");
        Assert.Contains(Secret, failed.Error);
        var kept = await KvCtl.RunAsync($"--endpoints={Url}", "task", "history", "failing", "--output");
        Assert.Contains(Secret, kept);
        await KvctlAsync("", "task", "history", "failing", "-w", "json");
        await KvctlAsync("", "secret", "clear", "app/Kvctl");
        await KvctlAsync("", "snapshot", "save", PathOf("kvctl.db"));
        Assert.Equal(Secret + " second", await KvCtl.RunAsync($"--endpoints={Url}", "secret", "get", "app/Kvctl"));
    }

    private async Task KvctlAsync(string input, params string[] arguments)
    {
        var result = await KvCtl.TryWithInputAsync(input, [$"--endpoints={Url}", .. arguments]);
        Assert.True(result.ExitCode == 0, result.Error);
        _output.AppendLine(result.Output).AppendLine(result.Error);
    }

    private async Task UseConsoleAsync()
    {
        using var http = new HttpClient { BaseAddress = new(Url), Timeout = Eventually.TimeLimit };
        var key = JsonClient.Base64("app/Console");
        var order = new JsonObject
        {
            ["action"] = "write",
            ["key"] = key,
            ["value"] = JsonClient.Base64(Secret),
            ["secretType"] = "text",
        };
        var preview = JsonNode.Parse(await PostAsync("/console/api/preview", order.ToJsonString()))!;
        var id = Convert.ToBase64String(Guid.NewGuid().ToByteArray());
        order["approval"] = new JsonObject { ["id"] = id, ["revision"] = (long)preview["revision"]!, ["count"] = 1 };
        await PostAsync("/console/api/apply", order.ToJsonString());
        foreach (var page in new[] { "folder", "changes", "export" })
        {
            await PostAsync($"/console/api/{page}", """{"key":"YXBwLw==","rangeEnd":"YXBwMA==","from":1,"to":8}""");
        }

        _output.AppendLine(await http.GetStringAsync("/metrics")).AppendLine(await http.GetStringAsync("/debug/vars"));
        using var json = new JsonClient(Url);
        var revealed = await json.PostAsync("/v3/secrets/read", $$"""{"keys":["{{key}}"]}""");
        Assert.Equal(Secret, JsonClient.Text(revealed.Body["secrets"]![0]!["value"]));

        // A client forgets to encode the value.
        var malformed = await json.PostAsync(
            "/v3/secrets/store", $$"""{"secrets":[{"key":"{{key}}","value":"{{Secret}}!"}]}""");
        Assert.Equal(HttpStatusCode.BadRequest, malformed.Status);
        _output.AppendLine(malformed.Body.ToJsonString());

        async Task<string> PostAsync(string path, string body)
        {
            using var content = new StringContent(body, null, "application/json");
            using var response = await http.PostAsync(new Uri(path, UriKind.Relative), content);
            var text = await response.Content.ReadAsStringAsync();
            Assert.True(response.IsSuccessStatusCode, $"{path}: {text}");
            _output.AppendLine(text);
            return text;
        }
    }

    private async Task UseModuleAsync()
    {
        Dictionary<string, string> environment = new() { ["MARK"] = Secret, ["ENDPOINTS"] = _cluster.Endpoints };
        var arguments = Pwsh.Arguments($"Set-Location '{_cluster.Directory}'\n{Script}");
        var result = await Command.TryAsync("dotnet", environment, arguments);
        Assert.True(result.ExitCode == 0, result.Error);
        _output.AppendLine(result.Output).AppendLine(result.Error);
    }

    /// <summary>Waits until the backup has all writes, and turns it into a snapshot file.</summary>
    private async Task ReadBackupAsync()
    {
        await KvctlAsync("", "put", "app/last", "1");
        await Eventually.Holds(
            async () =>
            {
                var keys = await Command.TryAsync(
                    Tools.KvNode, "backup", "keys", PathOf("backup"), "--prefix", "app/");
                _output.AppendLine(keys.Output);
                return keys.Output.Contains(JsonClient.Base64("app/last"));
            },
            "the backup has the last write");
        await Command.RunAsync(
            Tools.KvNode, "snapshot", "restore", "--from", PathOf("backup"), "--to-file", PathOf("restored.db"));
    }
}
