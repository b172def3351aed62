namespace Kv.Node.Engine.Joining;

/// <summary>Writes the reason for a wait when it changes, and otherwise once a minute.</summary>
internal sealed class WaitLog(TimeProvider clock, Action<string> write)
{
    private string? _last;
    private long _writtenAt;

    /// <summary>Parts of a reason come from other machines.</summary>
    public static string Printable(string reason) => string.Concat(reason.Select(letter => char.IsControl(letter) ? ' ' : letter));

    public void Report(string reason)
    {
        if (reason != _last || clock.GetElapsedTime(_writtenAt) >= TimeSpan.FromMinutes(1))
        {
            (_last, _writtenAt) = (reason, clock.GetTimestamp());
            write(Printable(reason));
        }
    }
}
