namespace Kv.Node.Platform.Threads;

/// <summary>Creates promises whose continuations never run inside the code that completes them, because that code may
/// hold locks.</summary>
internal static class Promise
{
    /// <summary>Whether continuations and deferred work may run on the thread pool. A host turns this off in its runtime
    /// configuration if its synchronization context queues all continuations, as the simulator's does. The setting applies to
    /// the whole process, so that the JIT compiler can treat it as a constant.</summary>
    public static readonly bool UsesPool = !AppContext.TryGetSwitch("Kv.Node.UseThreadPool", out var isOn) || isOn;

    private static TaskCreationOptions Options => UsesPool ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None;

    public static TaskCompletionSource New() => new(Options);

    public static TaskCompletionSource<T> New<T>() => new(Options);
}
