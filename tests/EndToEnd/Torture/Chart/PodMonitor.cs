using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace Torture.Chart;

/// <summary>Tracks the pods of a namespace and collects their logs. Kubernetes would hide a crash by
/// restarting the container, so a container that fails also fails the test.</summary>
internal sealed class PodMonitor(Workspace workspace) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly SemaphoreSlim _listing = new(1);
    private readonly Dictionary<string, Pod> _byUid = [];
    private volatile Pod[] _current = [];

    /// <summary>Returns the pod with a name as of the last listing.</summary>
    public Pod? Find(string name) => Array.Find(_current, pod => pod.Name == name);

    /// <summary>Runs a test, and ends early if a container fails.</summary>
    public async Task WatchAsync(Func<Task> test)
    {
        var running = Task.Run(test);
        while (!running.IsCompleted)
        {
            await running.WaitAsync(Interval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ListAsync();
        }

        await running;
        await ListAsync();
    }

    /// <summary>Returns the pods whose containers have started.</summary>
    public async Task<Pod[]> ListAsync()
    {
        await _listing.WaitAsync();
        try
        {
            var manifests = (await workspace.GetAsync("pods"))["items"]!.AsArray();
            return _current = [.. manifests.Select(manifest => Track(manifest!)).OfType<Pod>()];
        }
        finally
        {
            _listing.Release();
        }
    }

    public async Task<Pod> StartedAsync(Func<Pod, bool> matches)
    {
        Pod? found = null;
        await Eventually.Holds(
            async () => (found = (await ListAsync()).SingleOrDefault(matches)) is not null, "the pod starts");
        return found!;
    }

    public void Dispose()
    {
        foreach (var pod in _byUid.Values)
        {
            pod.Output.Dispose();
        }

        _listing.Dispose();
    }

    private Pod? Track(JsonNode manifest)
    {
        var metadata = manifest["metadata"]!;
        var uid = $"{metadata["uid"]}";
        var status = Pod.StatusOf(manifest);
        if (metadata["deletionTimestamp"] is not null || status?["containerID"] is null)
        {
            return _byUid.GetValueOrDefault(uid);
        }

        if (!_byUid.TryGetValue(uid, out var pod))
        {
            _byUid[uid] = pod = new Pod(manifest, workspace.FollowLog($"{metadata["name"]}"));
        }

        var end = status["state"]!["terminated"] ?? status["lastState"]!["terminated"];
        if (end is not null && (!pod.IsJob || (int)end["exitCode"]! != 0))
        {
            Assert.Fail($"{pod.Name} has exited: {end}\n{pod.Output.Log}");
        }

        return pod;
    }
}
