using Harness;

namespace Bench.Scenarios;

/// <summary><c>bench.sh load</c>: loads that take minutes and print measurements. They fail only if data is
/// lost; automated tests check correctness.</summary>
internal static class ScenarioCommand
{
    private const string Usage =
        """
        usage: bench.sh load NAME [ARGUMENT...]
          watcher [SECONDS] [PUTS PER SECOND]
              a watcher that stops reading and catches up
          leases [COUNT]
              many leases that expire within ten seconds
          idle-watchers [COUNT]
              memory of idle watchers
          hostile [SECONDS] [PAUSE]
              all attacks on both ports, with a pause in ms between attempts
          each-attack [SECONDS] [PAUSE] [NAME]
              each attack separately, or only those with NAME in their name
          client [SECONDS]
              Kv.Client next to dotnet-etcd, and with a frozen member
          handovers [SECONDS]
              20 clients of Kv.Client that compete for one lock
          identity [SECONDS]
              calls with an identity token next to calls with a password
          logins [COUNT]
              simultaneous logins while another client puts keys
          growth [CLIENTS]
              a cluster with 1, 3, 5 and again 3 members while clients put keys
          consoles [COUNT]
              resource usage of open web consoles, without and with load
          large [GB] [MEMORY]
              more data than memory: writes, reads, a restart, a new member
          readers [SECONDS] [MB] [MEMORY MiB]
              large ranges, prefix deletes, watchers and stalled readers in a cgroup; needs root
          keys [MILLIONS] [MEMORY] [VERSIONS]
              many small keys: writes, pauses, a restart
          versions [COUNT]
              a start and a compaction with many versions of one secret, next to separate secrets
          upgrade PROGRAM
              a rolling upgrade from an older kvnode (see upgrade.sh)
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        switch (args)
        {
            case ["watcher", .. var rest]:
                return await StalledWatcher.RunAsync(Number(rest, 0, 60), Number(rest, 1, 10_000));
            case ["leases", .. var rest]:
                return await EndingLeases.RunAsync(Number(rest, 0, 100_000));
            case ["idle-watchers", .. var rest]:
                return await IdleWatchers.RunAsync(Number(rest, 0, 10_000));
            case ["hostile", .. var rest]:
                return await HostileMix.RunAsync(Number(rest, 0, 300), Number(rest, 1, 200));
            case ["each-attack", .. var rest]:
                var selection = rest.ElementAtOrDefault(2) ?? "";
                return await HostileMix.RunEachAsync(Number(rest, 0, 10), Number(rest, 1, 200), selection);
            case ["attack", var seconds, var pause, var clients, var peers, var name, var port, .. var rest]:
                using (var end = new CancellationTokenSource(TimeSpan.FromSeconds(int.Parse(seconds))))
                {
                    Attackers.Pause = TimeSpan.FromMilliseconds(int.Parse(pause));
                    var practice = rest.Select(url => new Uri(url));
                    return await HostileMix.AttackAsync(
                        new Uri(clients), new Uri(peers), name, port, [.. practice], end.Token);
                }

            case ["client", .. var rest]:
                return await DotnetClients.RunAsync(Number(rest, 0, 3));
            case ["handovers", .. var rest]:
                return await LockHandovers.RunAsync(Number(rest, 0, 5));
            case ["identity", .. var rest]:
                return await DotnetClients.CompareLoginsAsync(Number(rest, 0, 3));
            case ["logins", .. var rest]:
                return await LoginStorm.RunAsync(Number(rest, 0, 200));
            case ["growth", .. var rest]:
                return await GrowingCluster.RunAsync(Number(rest, 0, 8));
            case ["consoles", .. var rest]:
                return await ConsoleCost.RunAsync(Number(rest, 0, 10));
            case ["large", .. var rest]:
                return await LargeStore.RunAsync(Number(rest, 0, 4), Number(rest, 1, 1));
            case ["readers", .. var rest]:
                return await GreedyReaders.RunAsync(
                    Number(rest, 0, 600), Number(rest, 1, 2_400), Number(rest, 2, 2_048));
            case ["keys", .. var rest]:
                return await ManyKeys.RunAsync(Number(rest, 0, 12), Number(rest, 1, 4), Number(rest, 2, 1));
            case ["versions", .. var rest]:
                return await SecretVersions.RunAsync(Number(rest, 0, 50_000));
            case ["upgrade", var old]:
                return await RollingUpgrade.RunAsync(old);
            default:
                Console.Error.WriteLine(Usage);
                return 2;
        }
    }

    private static int Number(string[] arguments, int index, int otherwise) =>
        arguments.Length > index ? int.Parse(arguments[index]) : otherwise;
}
