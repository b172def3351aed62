// The command line of `scripts/simulate.sh --mutations`.
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Kv.Mutations;

const string Usage = """
    usage: simulate.sh --mutations [OPTION]...
      --clients     change the clients' decisions instead of the core; must be the first option
      --file NAME   change only this file or folder, such as Reads.fs, Auth or UndoRules.cs
      --updates     change only the state updates of reads and leases
      --sample N    run only this many mutations
      --seed S      selects the sample (default: 1)
      --suite NAME  use only unit, host, cores, checker or nodes; for the clients, rules, tasks or access
      --seconds N   CPU time of each suite for each mutation (default: 2)
      --list        only list the mutations
    A run continues where the last one stopped.
    """;
const string Unexplained = "UNEXPLAINED";
const string Explained = "explained";

if (args is [Worker.Flag])
{
    Worker.Serve();
    return 0;
}

Dictionary<string, string> flags = new() { ["--file"] = "", ["--sample"] = $"{int.MaxValue}", ["--seed"] = "1", ["--suite"] = "", ["--seconds"] = "2" };
foreach (var pair in args.Where(word => word is not ("--list" or "--updates" or "--clients")).Chunk(2))
{
    if (pair.Length < 2 || !flags.ContainsKey(pair[0]))
    {
        return Fail(Usage);
    }

    flags[pair[0]] = pair[1];
}

var (sample, seconds) = (Number("--sample"), Number("--seconds"));
var isForClients = args is ["--clients", ..];
var known = isForClients ? Suite.OfClients : Suite.OfCore;
var suites = Array.FindAll(known, suite => flags["--suite"] is "" || flags["--suite"] == suite.Name);
if (sample < 1 || seconds < 1 || suites.Length == 0)
{
    return Fail(Usage);
}

try
{
    Directory.CreateDirectory(Files.Root);
    using var onlyRun = File.Open($"{Files.Root}/lock", FileMode.Create, FileAccess.Write, FileShare.None);
    var all = isForClients ? RewriteClients() : Rewriter.Write(known[0].Original, known[0].Mutated);
    var part = flags["--file"].Replace('\\', '/').Split("Core.FSharp/")[^1].Trim('/');
    // With a hash as the order, most of a sample stays the same when the code changes.
    var chosen = all.Where(one => part == "" || $"/{one.File}/".Contains($"/{part}/", StringComparison.OrdinalIgnoreCase))
        .Where(one => one.IsUpdate || !args.Contains("--updates"))
        .OrderBy(one => BitConverter.ToInt64(SHA256.HashData(Encoding.UTF8.GetBytes(flags["--seed"] + one.Name)))).Take(sample).OrderBy(one => one.Id).ToList();
    if (chosen.Count == 0)
    {
        return Fail($"no file with a mutation matches {part}");
    }

    if (args.Contains("--list"))
    {
        chosen.ForEach(one => Console.WriteLine($"{one.Name}, line {one.Line}"));
        return 0;
    }

    // Only the core must explain its survivors.
    var explained = (isForClients ? [] : File.ReadLines(Files.Survivors)).Select(line => line.Split(" # "))
        .Where(line => line is [_, { Length: > 0 }]).Select(line => line[0].Trim()).ToHashSet();
    Console.WriteLine($"{chosen.Count} of {all.Count} mutations. After a change, each suite first runs without them, which takes minutes.");
    var verdicts = Judge(chosen, explained);
    explained.Except(all.Select(one => one.Name)).ToList().ForEach(name => Console.WriteLine($"{Files.Survivors} has an outdated line: {name}"));
    var noticed = chosen.Where((_, i) => verdicts[i] is not (Explained or Unexplained)).Select(one => one.Name).ToList();
    explained.Intersect(noticed).ToList().ForEach(name => Console.WriteLine($"{Files.Survivors} lists a mutation that was noticed: {name}"));
    var counts = suites.Select(suite => suite.Name).Concat([Explained, Unexplained]).Select(name => $"{name} {verdicts.Count(name.Equals)}");
    Console.WriteLine($"{noticed.Count} of {chosen.Count} noticed ({(double)noticed.Count / chosen.Count:P1}): {string.Join(", ", counts)}");
    return verdicts.Contains(Unexplained) && !isForClients ? 1 : 0;
}
catch (Exception problem) when ((problem.InnerException ?? problem) is InvalidDataException or IOException)
{
    return Fail(problem.GetBaseException().Message);
}

List<Mutation> RewriteClients()
{
    List<Mutation> mutations = [];
    ClientRewriter.Write(known[0].Original, known[0].Mutated, "Clients/", mutations);
    ClientRewriter.Write(known[^1].Original, known[^1].Mutated, "PSModule/", mutations);
    return mutations;
}

string[] Judge(List<Mutation> mutations, HashSet<string> explained)
{
    var trials = InParallel(suites, suite => new Trial(suite));
    return InParallel(mutations, mutation =>
    {
        var (verdict, detail) = trials.Select(trial => (trial.Name, Test: trial.Run(mutation, seconds))).FirstOrDefault(
            run => run.Test != "",
            (Name: explained.Contains(mutation.Name) ? Explained : Unexplained, Test: trials.Any(trial => trial.Reaches(mutation)) ? "no test fails" : "no test has this case"));
        Console.WriteLine($"{verdict,-12}{mutation.Name} # line {mutation.Line}: {detail}");
        return verdict;
    });
}

static TResult[] InParallel<T, TResult>(IEnumerable<T> items, Func<T, TResult> run) =>
    [.. Partitioner.Create(items, EnumerablePartitionerOptions.NoBuffering).AsParallel().AsOrdered().Select(run)];

int Number(string flag) => int.TryParse(flags[flag], out var number) ? number : 0;

static int Fail(string message)
{
    Console.Error.WriteLine(message);
    return 2;
}
