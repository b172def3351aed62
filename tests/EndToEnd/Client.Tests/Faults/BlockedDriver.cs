using System.Diagnostics;
using Microsoft.Extensions.Hosting;

namespace Kv.Client.Tests.Faults;

/// <summary>The library, whose lock is held by a leader service in another process. That process has blocked its thread pool and a
/// callback forever.</summary>
internal sealed class BlockedDriver(Access access) : LibraryDriver(access, "blocked")
{
    private readonly string _connection = $"{access.ConnectionString};LockTimeToLive={LockSeconds}";
    private Process? _holder;

    public static void Main(string[] args)
    {
        if (XunitProgram.IsRequested(args))
        {
            Environment.ExitCode = XunitProgram.Run(args);
            return;
        }

        // WebApplicationFactory also starts its application at the assembly's entry point.
        if (args.Any(argument => argument.StartsWith("--applicationName", StringComparison.Ordinal)))
        {
            WebFactoryTests.RunApplication(args);
            return;
        }

        if (args is [SameSettingsTests.Mode, .. var settings])
        {
            SameSettingsTests.RunApplication(settings);
            return;
        }

        var builder = HostingTests.CreateBuilder(args[0]);
        builder.AddKvClient("kv").Services.AddKvLeaderService<Holder>(args[1]);
        builder.Build().Run();
    }

    public override Task<string> LockAsync(string name) => EtcdCtl.LineAsync(_holder = Command.Begin(
        "dotnet",
        new Dictionary<string, string> { ["DOTNET_ThreadPool_ForceMinWorkerThreads"] = "2", ["DOTNET_ThreadPool_ForceMaxWorkerThreads"] = "2" },
        [typeof(BlockedDriver).Assembly.Location, _connection, name]));

    public override async Task<bool> IsHeldAsync()
    {
        await _holder!.StandardInput.WriteLineAsync();
        return bool.Parse(await EtcdCtl.LineAsync(_holder));
    }

    public override void Dispose()
    {
        _holder?.Kill();
        base.Dispose();
    }

    private sealed class Holder : IKvLeaderService
    {
        public Task RunAsync(KvLock held, CancellationToken stop) => Task.Factory.StartNew(() =>
        {
            held.Lost.Register(() => Thread.Sleep(Timeout.Infinite));
            for (var i = 0; i < 1000; i++)
            {
                ThreadPool.QueueUserWorkItem(_ => Thread.Sleep(Timeout.Infinite));
            }

            Console.WriteLine(held.Key);
            while (Console.ReadLine() is not null)
            {
                Console.WriteLine(!stop.IsCancellationRequested);
            }

            Process.GetCurrentProcess().Kill();
        }, TaskCreationOptions.LongRunning);
    }
}
