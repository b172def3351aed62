namespace Kv.Node.Engine;

/// <summary>Conditions that an operator should correct, although the member still serves its clients. They
/// appear in the member's status, and do not affect its health.</summary>
internal sealed class StatusWarnings
{
    private readonly List<Func<IEnumerable<string>>> _sources = [];

    /// <summary>The warnings that apply now, each as a complete sentence.</summary>
    public IEnumerable<string> Current => _sources.SelectMany(source => source());

    /// <summary>Adds a source while the engine is being created. Any thread may call the source later.</summary>
    public void Add(Func<IEnumerable<string>> source) => _sources.Add(source);
}
