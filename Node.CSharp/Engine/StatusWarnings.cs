using System.Collections.Concurrent;

namespace Kv.Node.Engine;

/// <summary>Conditions that an operator should correct, although the member still serves its clients. They
/// appear in the member's status, and do not affect its health.</summary>
internal sealed class StatusWarnings
{
    private readonly ConcurrentQueue<Func<IEnumerable<string>>> _sources = new();

    /// <summary>The warnings that apply now, each as a complete sentence.</summary>
    public IEnumerable<string> Current => _sources.SelectMany(source => source());

    /// <summary>Adds a source for the lifetime of the node. Any thread may call the source later.</summary>
    public void Add(Func<IEnumerable<string>> source) => _sources.Enqueue(source);
}
