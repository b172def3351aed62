namespace Kv.Node.Platform;

/// <summary>The client that receives the responses of a call. Thread-safe.</summary>
internal interface IRecipient
{
    /// <summary>Number of bytes that the call has passed to the connection.</summary>
    long SentBytes { get; }

    /// <summary>Disposes the memory of the call's only response when that has been sent or dropped.</summary>
    void KeepUntilSent(IDisposable memory);

    /// <summary>Ends the call, because its client reads too slowly.</summary>
    void Abort();
}
