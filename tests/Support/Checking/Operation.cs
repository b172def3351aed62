using System.Globalization;

namespace Checking;

public enum Outcome
{
    /// <summary>No response yet; treated like <see cref="Unknown"/>.</summary>
    Pending,
    Ok,

    /// <summary>Refused, and certainly without any effect.</summary>
    Failed,

    /// <summary>It may have taken effect, may still do so at any later time, or may never do so.</summary>
    Unknown,
}

/// <summary>A client request and its outcome. Only a <see cref="History"/> creates and changes it.</summary>
public sealed class Operation
{
    /// <summary>Position in the history.</summary>
    public required int Id { get; init; }

    /// <summary>The client, which sends one request at a time.</summary>
    public required int Client { get; init; }

    /// <summary>The called member; used only in messages.</summary>
    public string Member { get; init; } = "";

    public required Request Request { get; init; }

    /// <summary>When the request was sent, in nanoseconds.</summary>
    public required long CallTime { get; init; }

    /// <summary>Position of the call in the recording, which orders events with equal times.</summary>
    public required long CallOrder { get; init; }

    /// <summary>When the outcome was known, in nanoseconds.</summary>
    public long ReturnTime { get; set; } = long.MaxValue;

    /// <summary>Position of the return in the recording.</summary>
    public long ReturnOrder { get; set; } = long.MaxValue;

    public Outcome Outcome { get; set; }

    /// <summary>Null if there was no response.</summary>
    public Reply? Reply { get; set; }

    /// <summary>Empty if there was no error.</summary>
    public string Error { get; set; } = "";

    /// <summary>True if it is unknown whether the request took effect.</summary>
    public bool IsOpen => Outcome is Outcome.Pending or Outcome.Unknown;

    public override string ToString()
    {
        var result = Outcome == Outcome.Ok ? $"{Reply}" : $"{Outcome.ToString().ToLowerInvariant()} {Error}".TrimEnd();
        var end = ReturnTime == long.MaxValue ? "…" : Milliseconds(ReturnTime);
        return $"#{Id} client {Client}{(Member.Length == 0 ? "" : $" at {Member}")} [{Milliseconds(CallTime)}–{end} ms] {Request} → {result}";
    }

    internal static string Milliseconds(long time) => (time / 1e6).ToString("0.###", CultureInfo.InvariantCulture);
}
