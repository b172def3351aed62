using Google.Protobuf;

namespace Bench.Loads;

/// <summary>Creates the requests for one kind of load, and checks the responses.</summary>
internal abstract class Requests(string path)
{
    public string Path => path;

    /// <summary>Creates the next request of a client. The message object may be reused.</summary>
    public abstract IMessage Next(int client);

    /// <summary>Throws an exception if the response does not match the client's last request.</summary>
    public abstract void Check(int client, ReadOnlySpan<byte> answer);

    protected static void Demand(bool isTrue, string what)
    {
        if (!isTrue)
        {
            throw new InvalidDataException($"invalid response: {what}");
        }
    }
}
