// What the module costs, in the real engine against a node of this machine: import, one request beside the
// same request by HttpClient, keys piped in, keys streamed out, keys in files, Ctrl-C. Prints one line a figure.
// usage: PSModule.Bench MODULE KVNODE FOLDER

using System.Diagnostics;
using System.Globalization;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Text;

var (module, kvnode, folder) = (args[0], args[1], args[2]);
const int Requests = 2_000;
const int Piped = 10_000;
const int Streamed = 100_000;
const int Filed = 100_000;

// The first import loads the engine's parts too; a person has those when the prompt is there.
using var warm = RunspaceFactory.CreateRunspace(InitialSessionState.CreateDefault2());
warm.Open();
Run(warm, "Get-Command Get-Help | Out-Null; Get-Help Get-Command | Out-Null");
var elapsed = Stopwatch.StartNew();
Run(warm, "Import-Module $a", module);
Show("import", elapsed.Elapsed.TotalMilliseconds, "ms");

Run(warm, "$env:KVNODE = $b; New-KvCluster bench -Count 1 -Path $c | Start-KvNode; $connection = Connect-KvCluster", module, kvnode, folder);
try
{
    var url = (string)Run(warm, "$connection.Endpoint[0]")[0].BaseObject;
    await OneRequest(url);
    PipedIn();
    StreamedOut();
    InFiles();
    ManyKeys();
    Stopped();
}
finally
{
    Run(warm, "Remove-KvCluster -Path $a -Force -Confirm:$false", folder);
}

async Task OneRequest(string url)
{
    Run(warm, "Set-KvKey one value");
    var body = $"{{\"key\":\"{Convert.ToBase64String(Encoding.UTF8.GetBytes("one"))}\"}}";
    using var http = new HttpClient();
    var raw = new List<double>();
    var own = new List<double>();
    using var shell = PowerShell.Create(warm);
    shell.AddScript("""
        param([System.Collections.Generic.List[double]] $times, [int] $count)
        for ($i = 0; $i -lt $count; $i++) {
            $start = [System.Diagnostics.Stopwatch]::GetTimestamp()
            $null = Get-KvKey one
            $times.Add([System.Diagnostics.Stopwatch]::GetElapsedTime($start).TotalMilliseconds)
        }
        """).AddArgument(own).AddArgument(Requests);
    for (var round = 0; round < 2; round++)
    {
        raw.Clear();
        own.Clear();
        for (var i = 0; i < Requests; i++)
        {
            var start = Stopwatch.GetTimestamp();
            using var content = new StringContent(body, Encoding.UTF8, "application/json");
            using var answer = await http.PostAsync(new Uri(url + "/v3/kv/range"), content);
            await answer.Content.ReadAsStringAsync();
            raw.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        shell.Invoke();
    }

    Show("one read by HttpClient, median", Median(raw), "ms");
    Show("Get-KvKey, median", Median(own), "ms");
    Show("its overhead", Median(own) - Median(raw), "ms");
}

void PipedIn()
{
    var objects = $"1..{Piped} | ForEach-Object {{ [pscustomobject]@{{ Key = \"in/$_\"; Value = \"value $_\" }} }}";
    elapsed.Restart();
    Run(warm, $"{objects} | Set-KvKey");
    Show($"{Piped} objects into Set-KvKey", elapsed.Elapsed.TotalSeconds, "s");
    elapsed.Restart();
    Run(warm, $"{objects} | Set-KvKey -Batch 100");
    Show($"{Piped} objects into Set-KvKey -Batch 100", elapsed.Elapsed.TotalSeconds, "s");
}

void StreamedOut()
{
    Run(warm, $"1..{Streamed} | ForEach-Object {{ [pscustomobject]@{{ Key = \"out/$_\"; Value = 'x' * 100 }} }} | Set-KvKey -Batch 100");
    for (var round = 0; round < 2; round++)
    {
        GC.Collect();
        var (before, most) = (GC.GetTotalMemory(true), 0L);
        using var shell = PowerShell.Create(warm);
        shell.AddScript("Get-KvKey out/ -Prefix | ForEach-Object { $seen = 0 } { $seen++; if ($seen -eq 1 -or $seen % 10000 -eq 0) { $seen } }");
        using var output = new PSDataCollection<PSObject>();
        var first = TimeSpan.Zero;
        elapsed.Restart();
        output.DataAdded += (_, _) =>
        {
            first = first == TimeSpan.Zero ? elapsed.Elapsed : first;
            most = Math.Max(most, GC.GetTotalMemory(true) - before);
        };
        shell.Invoke<PSObject, PSObject>(null, output, null);
        if (round == 1)
        {
            Show("first of 100,000 keys after", first.TotalMilliseconds, "ms");
            Show("all of them after", elapsed.Elapsed.TotalSeconds, "s");
            Show("most memory held meanwhile", most / 1048576.0, "MiB");
        }
    }
}

void InFiles()
{
    foreach (var format in new[] { "csv", "yaml" })
    {
        var file = Path.Combine(folder, "keys." + format);
        File.WriteAllLines(file, format == "csv"
            ? Enumerable.Range(0, Filed).Select(static i => $"file/{i % 500}/key{i},value {i}").Prepend("key,value")
            : Enumerable.Range(0, Filed).SelectMany(static i => i % 400 == 0 ? [$"  {i / 400}:", $"    key{i}: value {i}"] : new[] { $"    key{i}: value {i}" }).Prepend("file:"));
        Measure($"{Filed} keys in from {format}", "Import-KvKey $a -Large", file);
        Measure($"{Filed} keys out to {format}", "Export-KvKey $a -Prefix file/ -Force", file);
        Run(warm, "Remove-KvKey file/ -Prefix -Force");
    }
}

void ManyKeys()
{
    // This host has only the engine, which lacks cmdlets such as Select-Object and Copy-Item.
    const string Newest = "do { Get-KvChange many/ | ForEach-Object { $last = $_; break } } while ($false)";
    const string Items = "$null = $ExecutionContext.InvokeProvider.Item";
    (string Name, string Script)[] commands =
    [
        ("Import-KvKey", "$null = Import-KvKey $a -Prefix many/"),
        ("Sync-KvKey", "Sync-KvKey $b many/ -Delete"),
        ("Undo-KvChange", $"{Newest}; $last | Undo-KvChange"),
        ("Sync-KvKey -OutPlan", "$null = Sync-KvKey $b many/ -Delete -OutPlan \"$b.plan\""),
        ("Sync-KvKey -Plan", "Sync-KvKey -Plan \"$b.plan\"; $synced = (Get-KvKey many/k1).ModRevision"),
        ("Copy-KvKey", "Copy-KvKey many/ copied/ -Prefix"),
        ("Rename-KvKey", "Rename-KvKey many/ renamed/ -Prefix"),
        ("Restore-KvKey", "Restore-KvKey many/ -Revision $synced -Confirm:$false"),
        ("Copy-Item", $"{Items}.Copy('bench:/many', 'bench:/second', $true, 'CopyTargetContainer')"),
        ("Move-Item", $"{Items}.Move('bench:/second', 'bench:/third')"),
        ("Remove-KvKey", "Remove-KvKey third/k?* -Force"),
    ];
    Run(warm, "Remove-KvKey * -Force; $null = Connect-KvCluster $connection.Endpoint -Drive bench");
    var id = (int)Run(warm, "(Get-KvNode -Path $a).Pid", folder)[0].BaseObject;
    using var node = Process.GetProcessById(id);
    // The sizes take turns. The median leaves out the compiler's work in the first rounds.
    List<(string Name, double Milliseconds)> samples = [];
    foreach (var count in Enumerable.Repeat<int[]>([2_000, 20_000], 7).SelectMany(static sizes => sizes))
    {
        var (first, second) = (Path.Combine(folder, "first.env"), Path.Combine(folder, "second.env"));
        File.WriteAllLines(first, Enumerable.Range(0, count).Select(static i => $"k{i}=first{i}"));
        File.WriteAllLines(second, Enumerable.Range(0, count).Select(static i => $"k{i}=second{i}"));
        foreach (var (name, script) in commands)
        {
            GC.Collect();
            var before = CpuTime();
            Run(warm, script, first, second);
            samples.Add(($"CPU time of {name}, {count} keys", (CpuTime() - before).TotalMilliseconds));
        }

        Run(warm, "Remove-KvKey * -Force");
    }

    foreach (var same in samples.GroupBy(static one => one.Name, static one => one.Milliseconds))
    {
        Show(same.Key, Median([.. same]), "ms");
    }

    TimeSpan CpuTime()
    {
        node.Refresh();
        return Environment.CpuUsage.TotalTime + node.TotalProcessorTime;
    }
}

void Measure(string name, string script, string file)
{
    var (before, most) = (GC.GetTotalMemory(true), 0L);
    elapsed.Restart();
    using (new Timer(_ => most = Math.Max(most, GC.GetTotalMemory(true) - before), null, 100, 500))
    {
        Run(warm, script, file);
    }

    Show(name, elapsed.Elapsed.TotalSeconds, "s");
    Show("most memory held meanwhile", most / 1048576.0, "MiB");
}

void Stopped()
{
    var times = new List<double>();
    for (var i = 0; i < 20; i++)
    {
        using var shell = PowerShell.Create(warm);
        using var waiting = new ManualResetEventSlim();
        shell.Streams.Verbose.DataAdded += (_, _) => waiting.Set();
        shell.AddScript("Wait-KvKey never -Verbose").BeginInvoke();
        waiting.Wait();
        elapsed.Restart();
        shell.Stop();
        times.Add(elapsed.Elapsed.TotalMilliseconds);
    }

    Show("Ctrl-C until Wait-KvKey has ended, median", Median(times), "ms");
}

static IReadOnlyList<PSObject> Run(Runspace runspace, string script, params object[] values)
{
    for (var i = 0; i < values.Length; i++)
    {
        runspace.SessionStateProxy.SetVariable(((char)('a' + i)).ToString(), values[i]);
    }

    using var shell = PowerShell.Create(runspace);
    var output = shell.AddScript(script).Invoke();
    return shell.HadErrors ? throw new InvalidOperationException(string.Join("; ", shell.Streams.Error)) : output;
}

static double Median(List<double> values)
{
    var sorted = values.Order().ToList();
    return sorted[sorted.Count / 2];
}

static void Show(string name, double value, string unit) =>
    Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name,-42} {value,9:0.00} {unit}"));
