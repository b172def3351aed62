// Long runs from the command line: `--requests 100000 --seed 1 --users true`. Prints statistics and the accepted differences, and
// exits with 1 if there are others. `--log 3.5` sends requests only to etcd and applies its log to the core. `--shadow 60` tests
// a kvnode in a cluster of etcd for an hour.
using System.Diagnostics;
using System.Globalization;
using Differential;
using Differential.Equality;
using Differential.Log;

if (Harness.XunitProgram.IsRequested(args))
{
    return Harness.XunitProgram.Run(args);
}

if (args.Length % 2 != 0 || args.Where((_, i) => i % 2 == 0).Except(["--requests", "--seed", "--shrink-seconds", "--users", "--log", "--shadow"]).Any())
{
    Console.Error.WriteLine("usage: [--requests N] [--seed S] [--shrink-seconds T] [--users true] [--log 3.4|3.5] [--shadow MINUTES]");
    return 2;
}

var requests = int.Parse(Value("--requests", "10000"), CultureInfo.InvariantCulture);
var seed = ulong.Parse(Value("--seed", $"{Environment.TickCount64}"), CultureInfo.InvariantCulture);
var limit = TimeSpan.FromSeconds(int.Parse(Value("--shrink-seconds", "300"), CultureInfo.InvariantCulture));
Console.WriteLine($"seed {seed}, {requests} requests");
if (Value("--shadow", "") is { Length: > 0 } minutes)
{
    var (part, played) = (TimeSpan.FromMinutes(double.Parse(minutes, CultureInfo.InvariantCulture)) / 3, Stopwatch.StartNew());
    var compared = await ShadowRun.PlayAsync(seed, (i, _) => played.Elapsed < (i + 1) * part, Console.Out);
    Console.WriteLine($"{compared} compactions with equal hashes; leases, users, members and alarms are equal at the end");
    return 0;
}

if (Value("--log", "") is { Length: > 0 } release)
{
    using var run = await LogRun.PlayAsync(release, seed, requests);
    var difference = Replay.Difference(run.Log);
    Console.WriteLine($"etcd {run.Release}: {run.Log.Entries.Count} entries, compared at {run.Log.Marks.Count} of them");
    Console.WriteLine(difference.Length == 0 ? "no difference" : difference);
    return difference.Length == 0 ? 0 : 1;
}

var watch = Stopwatch.StartNew();
var found = await Differences.FindAsync(seed, requests, limit, bool.Parse(Value("--users", "false")));
foreach (var (kind, count) in found.Kinds.OrderByDescending(pair => pair.Value))
{
    Console.WriteLine($"{count,8} {kind}");
}

Console.WriteLine($"{found.Kinds.Values.Sum(),8} in {watch.Elapsed.TotalSeconds:F0} s");
Console.WriteLine("accepted differences:");
foreach (var accepted in AcceptedDifferences.All)
{
    var times = accepted.Covers is null ? "" : $" (met {found.Met.GetValueOrDefault(accepted)} times)";
    Console.WriteLine($"  {accepted.What}{times}: {accepted.Reason}");
}

Console.WriteLine(found.Report ?? "no other difference");
return found.Report is null ? 0 : 1;

string Value(string name, string otherwise)
{
    var index = Array.IndexOf(args, name);
    return index < 0 ? otherwise : args[index + 1];
}
