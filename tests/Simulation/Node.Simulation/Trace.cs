using Kv.Simulation.Time;

namespace Kv.Simulation;

/// <summary>The trace of a run: a hash of all events, for comparing runs, and optionally the last lines of
/// text.</summary>
/// <param name="linesMax">Number of lines to keep; 0 for no text.</param>
internal sealed class Trace(EventQueue events, int linesMax)
{
    private readonly Queue<string> _lines = new();

    /// <summary>Hash of all events so far.</summary>
    public ulong Hash { get; private set; } = 14695981039346656037;

    /// <summary>True if text is kept.</summary>
    public bool IsKept => linesMax > 0;

    public IReadOnlyCollection<string> Lines => _lines;

    public void Note(ulong what)
    {
        Hash = (Hash ^ what) * 1099511628211;
        Hash = (Hash ^ (ulong)events.Now) * 1099511628211;
    }

    /// <summary>Adds a line of text. Call it only if <see cref="IsKept"/> is true.</summary>
    public void Log(string who, string what)
    {
        _lines.Enqueue($"{events.Now / (double)VirtualTime.Second,9:F4} {who,-4} {what}");
        if (_lines.Count > linesMax)
        {
            _lines.Dequeue();
        }
    }
}
