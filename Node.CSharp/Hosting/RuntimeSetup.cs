using System.Runtime.CompilerServices;
using Kv.Node.Platform;

namespace Kv.Node.Hosting;

/// <summary>Prepares the .NET runtime during the start, for work that would be too slow or fail
/// later.</summary>
internal static class RuntimeSetup
{
    /// <summary>True in the native build.</summary>
    public static bool IsNative => !RuntimeFeature.IsDynamicCodeSupported;

    /// <summary>The native runtime allocates megabytes for its first stack trace. That fails near the heap
    /// limit, and then the node can neither log an error nor cancel a timer to shut down.</summary>
    public static void LoadMethodNames()
    {
        if (IsNative)
        {
            GC.KeepAlive(Environment.StackTrace);
        }
    }

    /// <summary>Moves long-lived objects out of the young generations. Otherwise the first collections under
    /// load would do it, which takes seconds on an overloaded machine, and the node sends no heartbeats
    /// during that time.</summary>
    public static void PromoteObjects()
    {
        const int YoungGenerations = 2;
        const long TinyHeapBytes = 32 << 20;
        if (IsNative && GC.GetTotalMemory(forceFullCollection: false) < TinyHeapBytes)
        {
            // Also return the memory that the start has used.
            HeapGuard.Shrink();
            return;
        }

        for (var i = 0; i < YoungGenerations; i++)
        {
            GC.Collect(YoungGenerations - 1, GCCollectionMode.Forced, blocking: true);
        }
    }
}
