using System.Diagnostics;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Uses npm's etcd3 package like a Node.js program.</summary>
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class NpmEtcd3Tests(ReferencePair pair) : IClassFixture<ReferencePair>
{
    [Fact]
    public async Task A_program_does_the_same_as_with_etcd()
    {
        const string Parts = "keys\ntransactions\nwatches\nleases\nlocks\nelections\nserver\n";
        Assert.Equal((0, Parts, ""), await RunAsync("program.js", pair.EtcdUrl));
        Assert.Equal((0, Parts, ""), await RunAsync("program.js", pair.KvUrl));
    }

    [Fact]
    public async Task What_a_client_had_open_when_it_closed_goes_on_as_with_etcd()
    {
        const string Parts = "closing\nstreams\n";
        Assert.Equal((0, Parts, ""), await RunAsync("closing.js", pair.EtcdUrl));
        Assert.Equal((0, Parts, ""), await RunAsync("closing.js", pair.KvUrl));
    }

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(string program, string url)
    {
        var modules = Path.Combine(Tools.NpmPrograms, "node_modules/etcd3");
        Assert.True(Directory.Exists(modules), "etcd3 is missing: run npm ci in tests/EndToEnd/Server.Tests/OtherClients/NpmEtcd3");
        var start = new ProcessStartInfo(Tools.NodeJs)
        {
            ArgumentList = { Path.Combine(Tools.NpmPrograms, program), url["http://".Length..] },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start) ?? throw new InvalidOperationException("node did not start");
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
        }

        return (process.ExitCode, await output, await error);
    }
}
