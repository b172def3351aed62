using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Kv.Client.Tests.Faults;

internal sealed class KvctlDriver(Access access) : Driver("kvctl")
{
    private readonly string[] _flags = access.Flags;
    private Process? _holder;
    private Process? _watch;

    public override async Task<Outcome> PutAsync(string key)
    {
        var result = await KvCtl.TryAsync([.. _flags, "--command-timeout=20s", "put", key, "x"]);
        Assert.DoesNotMatch("auth token|Exception", result.Error);
        return result.ExitCode == 0 ? Outcome.Applied
            : Regex.IsMatch(result.Error, "may have been made|etcdserver: (request timed out|leader changed|server stopped)") ? Outcome.Unknown
            : Outcome.NotApplied;
    }

    public override async Task<string> LockAsync(string name)
    {
        _holder = Start("lock", name, $"--ttl={LockSeconds}", "--", "sh", "-c", "echo $ETCD_LOCK_KEY; exec cat");
        return await EtcdCtl.LineAsync(_holder);
    }

    public override async Task<bool> IsHeldAsync()
    {
        // cat returns each line for as long as it runs.
        await Record.ExceptionAsync(() => _holder!.StandardInput.WriteLineAsync("running"));
        if (await _holder!.StandardOutput.ReadLineAsync().WaitAsync(Eventually.TimeLimit) == "running")
        {
            return true;
        }

        await _holder.WaitForExitAsync();
        Assert.Equal(1, _holder.ExitCode);
        Assert.Contains("the lock was lost", await _holder.StandardError.ReadToEndAsync());
        return false;
    }

    public override void Dispose()
    {
        _holder?.Kill(entireProcessTree: true);
        _watch?.Kill();
    }

    protected override async Task<string> WatchAsync(string prefix, long from)
    {
        _watch = Start("watch", prefix, "--prefix", "--one-line", $"--rev={from}");
        while (await _watch.StandardOutput.ReadLineAsync() is { } line)
        {
            Seen.Enqueue(line.Split('\t')[1]);
        }

        await _watch.WaitForExitAsync();
        Assert.NotEqual(0, _watch.ExitCode);
        return await _watch.StandardError.ReadToEndAsync();
    }

    private Process Start(params string[] arguments) => KvCtl.Begin([.. _flags, .. arguments]);
}
