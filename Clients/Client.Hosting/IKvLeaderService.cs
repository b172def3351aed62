namespace Kv.Client;

/// <summary>Work that runs on only one instance of an application at a time.</summary>
public interface IKvLeaderService
{
    /// <summary>Runs while this instance leads. After it returns or throws, the instance resigns and competes again.</summary>
    /// <param name="held">The leadership, for fencing writes.</param>
    /// <param name="stop">Canceled when the leadership is lost or the application stops.</param>
    Task RunAsync(KvLock held, CancellationToken stop);
}
