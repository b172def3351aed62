namespace Kv.Node.Protocol;

/// <summary>The limits of a change. They are fixed, because every member must accept it.</summary>
internal static class ChangeLimits
{
    /// <summary>Renaming 100,000 keys takes a put and a delete for each.</summary>
    public const int OperationsMax = 200_000;

    /// <summary>One for each operation, and some for locks and prefixes.</summary>
    public const int ConditionsMax = OperationsMax + 1_024;

    /// <summary>The ranges of the failure branch.</summary>
    public const int ReadsMax = 128;

    /// <summary>The keys and values of the operations. The conditions and reads may have as many.</summary>
    public const int DataBytesMax = 64 << 20;

    /// <summary>A request or log entry with all of the above, including its numbers and lengths.</summary>
    public const int MessageBytesMax = (2 * DataBytesMax) + (16 << 20);

    public const int CommentBytesMax = 1_000;

    /// <summary>A change gets enough time to be replicated at this speed, which is 1 Mbit/s.</summary>
    public const double BytesPerSecondMin = 125_000;
}
