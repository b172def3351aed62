using System.Diagnostics;
using dotnet_etcd;
using Grpc.Core;
using Harness;
using Kv.Client;

namespace Bench.Scenarios;

/// <summary>Compares Kv.Client with dotnet-etcd, and measures how long its calls pause when a member freezes.</summary>
internal static class DotnetClients
{
    private const int Callers = 64;
    private const int Rounds = 5;

    public static async Task<int> RunAsync(int seconds)
    {
        using (var node = await TestCluster.StartAsync(1))
        {
            using var kv = new KvClient($"Endpoints={node.Endpoints}");
            using var other = new EtcdClient(node.Endpoints, configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);
            var value = new string('x', 100);
            await CompareAsync(
                seconds,
                ("put, Kv.Client", () => kv.PutAsync("key", value)), ("put, dotnet-etcd", () => other.PutAsync("key", value)),
                ("get, Kv.Client", () => kv.GetAsync("key")), ("get, dotnet-etcd", () => other.GetAsync("key")));
        }

        using var cluster = await TestCluster.StartAsync(3, Elections.AsShipped);
        foreach (var isLeader in new[] { false, true })
        {
            var pauses = new List<double>();
            while (pauses.Count < Rounds)
            {
                pauses.Add(await FreezeAsync(cluster, isLeader));
            }

            Console.WriteLine($"frozen {(isLeader ? "leader" : "follower")}: puts resume after {string.Join(", ", pauses.Order().Select(pause => $"{pause:0.00}"))} s");
        }

        return 0;
    }

    /// <summary>Compares calls after a login with a password, and with a token as long as GitHub's.</summary>
    public static async Task<int> CompareLoginsAsync(int seconds)
    {
        using var cluster = new IdentityCluster();
        await cluster.StartAsync();
        await cluster.AsRootAsync("user add app:pw", "user grant-role app deploy");
        using var password = new KvClient($"{cluster.ConnectionString};User=app;Password=pw");
        using var identity = new KvClient($"{cluster.ConnectionString};User=deploy;Identity=file:{cluster.Write("token", cluster.Issuer.Token())}");
        await CompareAsync(
            seconds,
            ("put, password", () => password.PutAsync("app/key", "x")), ("put, identity", () => identity.PutAsync("app/key", "x")),
            ("get, password", () => password.GetAsync("app/key")), ("get, identity", () => identity.GetAsync("app/key")));
        return 0;
    }

    /// <summary>Takes turns, and prints the medians. The first round only warms up.</summary>
    private static async Task CompareAsync(int seconds, params (string Name, Func<Task> Call)[] loads)
    {
        var samples = new List<(string Name, double Rate, long Bytes, double Micros)>();
        foreach (var (name, call) in Enumerable.Repeat(loads, Rounds + 1).SelectMany(round => round))
        {
            var (clock, bytes, processor, count) = (Stopwatch.StartNew(), GC.GetTotalAllocatedBytes(), Environment.CpuUsage.TotalTime, 0L);
            await Task.WhenAll(Enumerable.Range(0, Callers).Select(async _ =>
            {
                for (; clock.Elapsed.TotalSeconds < seconds; Interlocked.Increment(ref count))
                {
                    await call();
                }
            }));
            samples.Add((
                name, count / clock.Elapsed.TotalSeconds, (GC.GetTotalAllocatedBytes() - bytes) / count,
                (Environment.CpuUsage.TotalTime - processor).TotalMicroseconds / count));
        }

        foreach (var load in samples.Skip(loads.Length).GroupBy(sample => sample.Name))
        {
            var (name, rate, bytes, micros) = load.OrderBy(sample => sample.Rate).ElementAt(Rounds / 2);
            Console.WriteLine($"{name,-18}{rate,8:N0} calls/s {bytes,7:N0} bytes and {micros:0} µs of the client's CPU time per call");
        }
    }

    private static async Task<double> FreezeAsync(TestCluster cluster, bool isLeader)
    {
        foreach (var member in cluster.Nodes)
        {
            using var direct = new KvClient($"Endpoints={member.ClientUrl}");
            await direct.PingAsync();
        }

        var leader = await cluster.LeaderAsync();
        var members = cluster.Nodes.OrderBy(member => member == leader != isLeader).ToList();
        using var kv = new KvClient($"Endpoints={string.Join(',', members.Select(member => member.ClientUrl))}");
        await kv.PutAsync("key", "");
        members[0].Process!.Pause();
        var clock = Stopwatch.StartNew();
        await Eventually.Holds(() => kv.PutAsync("key", "").ContinueWith(put => put.IsCompletedSuccessfully, TaskScheduler.Default), "a put succeeds");
        members[0].Process!.Resume();
        return clock.Elapsed.TotalSeconds;
    }
}
