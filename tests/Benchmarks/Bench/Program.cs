// Compares the performance of kvnode and etcd, and prints a table with ratios and targets.
using Bench;
using Bench.Report;
using Bench.Rows;
using Bench.Scenarios;
using Bench.Servers;

if (args is ["load", .. var scenario])
{
    return await ScenarioCommand.RunAsync(scenario);
}

var root = args[0];
try
{
    var options = Options.Parse(args[1..]);
    if (options.IsHelp)
    {
        Console.WriteLine(Options.Usage);
        return 0;
    }

    var unknown = options.Only.Except(Catalogue.Rows.Select(row => row.Name)).ToList();
    if (unknown.Count > 0)
    {
        throw new ArgumentException($"unknown row {unknown[0]}; see --list");
    }

    var rows = Catalogue.Rows.Where(row => options.Only.Count > 0
        ? options.Only.Contains(row.Name)
        : options.IsSummary ? Summary.Has(row)
        : row.Pace <= (options.IsAll ? Pace.Endless : options.IsQuick ? Pace.Quick : Pace.Slow)).ToList();
    if (options.IsSummary && rows.Find(row => !Summary.Has(row)) is { } other)
    {
        throw new ArgumentException($"the row {other.Name} is not part of --summary; see --summary --list");
    }

    if (options.IsList)
    {
        rows.ForEach(row => Console.WriteLine($"{row.Name,-16} {row.Work}"));
        return 0;
    }

    if (rows.Exists(row => row.Name is "tls-h2load" or "tls-json") && !File.Exists("/usr/bin/h2load"))
    {
        throw new ArgumentException("h2load is missing: apt-get install nghttp2-client, or select other rows with --quick or --only");
    }

    var folder = Directory.CreateDirectory(Path.Combine(root, "artifacts/bench"));
    const string Data = "data-";
    foreach (var left in folder.GetDirectories(Data + "*").Where(left => !Directory.Exists("/proc/" + left.Name[Data.Length..])))
    {
        // The previous run was killed.
        left.Delete(recursive: true);
    }

    var data = Path.Combine(folder.FullName, Data + Environment.ProcessId);
    var program = Path.GetFullPath(Harness.Tools.KvNode);
    var kvnode = new Contender(options.IsBackup ? "backup" : "kvnode", program, data, options.Consoles, options.IsBackup);
    var etcd = options.IsBackup
        ? new Contender("no backup", program, data, options.Consoles)
        : new Contender(Path.GetFileName(options.Etcd) == "kvnode" ? "other" : "etcd", Path.GetFullPath(options.Etcd ?? Path.Combine(root, "artifacts/etcd/etcd")), data);
    AppDomain.CurrentDomain.ProcessExit += (_, _) =>
    {
        Array.ForEach([kvnode, etcd], contender => contender.Dispose());
        Directory.Delete(data, recursive: true);
    };
    // There is an upload every 5 seconds. Runs include some, and the last one must not slow down the next run.
    var (time, pause) = options.IsBackup ? (10, 6) : options.IsQuick ? (1, 0) : (3, 0);
    ITable table = options.IsSummary ? new Summary() : new Table();
    var comparison = new Comparison(
        kvnode, etcd, table, options.Runs, TimeSpan.FromSeconds(time), TimeSpan.FromSeconds(pause),
        folder.FullName);
    table.PrintHead(kvnode.Name, etcd.Name);

    try
    {
        // Run rows with the same cluster consecutively, so that it is started only once.
        foreach (var row in rows.OrderBy(row => row.Members == 0).ThenBy(row => (row.Login == Login.None, row.Login, row.Members)))
        {
            comparison.Measure(options.IsBackup ? row.ForBackup() : row);
        }
    }
    // Report the error here, including the output of the servers. They are stopped when the process exits.
    catch (Exception e)
    {
        Console.Error.WriteLine($"bench.sh: {e}");
        foreach (var words in kvnode.LogOfEnded.Concat(etcd.LogOfEnded))
        {
            Console.Error.WriteLine($"a server has exited:\n{words}");
        }

        return 1;
    }

    return 0;
}
catch (ArgumentException e)
{
    Console.Error.WriteLine($"bench.sh: {e.Message}");
    return 2;
}
