using System.Runtime.Versioning;
using System.ServiceProcess;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Microsoft.Extensions.Hosting.WindowsServices;

namespace Kv.Node.Hosting;

/// <summary>Runs a node as a Windows service, controlled by the service control manager instead of signals.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsService : ServiceBase
{
    /// <summary>ERROR_BAD_CONFIGURATION.</summary>
    private const int BadConfiguration = 1610;

    /// <summary>A starting service cannot be stopped, and a node may wait indefinitely for other members.</summary>
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(15);

    private readonly string[] _arguments;
    private readonly StopSignals _stop = new();
    private Task<int> _running = Task.FromResult(0);

    private WindowsService(string[] arguments)
    {
        _arguments = arguments;
        AutoLog = false;
        // Also shut the node down properly when Windows shuts down, so that it transfers its leadership first.
        CanShutdown = true;
    }

    /// <summary>True if the service control manager started this process.</summary>
    public static bool IsThis => WindowsServiceHelpers.IsWindowsService();

    /// <summary>Runs until the service is stopped or the node exits.</summary>
    /// <returns>The node's exit code.</returns>
    public static int Run(string[] arguments)
    {
        using var service = new WindowsService(arguments);
        Run(service);
        return service.ExitCode;
    }

    protected override void OnStart(string[] args)
    {
        RequestAdditionalTime(2 * StartTimeMax);
        var ready = new TaskCompletionSource();
        try
        {
            var loaded = ServiceSettings.Load(_arguments);
            _running = Task.Run(() => RunNodeAsync(loaded, ready.SetResult));
        }
        catch (Exception error)
        {
            Report(error);
            ExitCode = BadConfiguration;
            throw;
        }

        Task.WaitAny([ready.Task, _running], StartTimeMax);
        if (_running is { IsCompleted: true, Result: not 0 })
        {
            // Only an exception makes the start fail.
            throw new IOException("the node did not start");
        }

        _ = StopWithNodeAsync(_stop.Token);
    }

    protected override void OnStop()
    {
        _stop.Request();
        ExitCode = _running.GetAwaiter().GetResult();
    }

    protected override void OnShutdown() => OnStop();

    protected override void Dispose(bool disposing)
    {
        _stop.Dispose();
        base.Dispose(disposing);
    }

    private async Task<int> RunNodeAsync(LoadedOptions loaded, Action onReady)
    {
        try
        {
            return await NodeHost.RunAsync(loaded, _stop, onReady, Report);
        }
        catch (Exception error)
        {
            Report(error);
            return 1;
        }
    }

    /// <summary>Stops the service when the node exits on its own. An exit code other than 0 is a failure, which triggers the
    /// service's recovery settings. After a requested stop nothing is reported, because Windows treats a second stop report as a
    /// crash.</summary>
    private async Task StopWithNodeAsync(CancellationToken stopRequested)
    {
        ExitCode = await _running;
        if (ExitCode != 0 && !stopRequested.IsCancellationRequested)
        {
            Environment.Exit(ExitCode);
        }

        // Stop does nothing until the start has been reported, which happens after OnStart returns.
        while (!stopRequested.IsCancellationRequested)
        {
            await Task.Delay(100, stopRequested);
            Stop();
        }
    }

    private void Report(Exception error) => Report(StartFailure.Explain(error) ?? error.ToString());

    private void Report(string reason) => WindowsEventLog.Error($"kvnode {string.Join(' ', _arguments)} failed: {reason}");
}
