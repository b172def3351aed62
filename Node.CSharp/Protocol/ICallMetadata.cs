using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Protocol;

/// <summary>The metadata of a call over gRPC or HTTP.</summary>
internal interface ICallMetadata
{
    /// <summary>The verified client certificate; null if there is none.</summary>
    X509Certificate2? ClientCertificate { get; }

    /// <summary>The client's address and port.</summary>
    string Client { get; }

    bool IsTls => false;

    CallTimeout Timeout => CallTimeout.Parse(Find(CallTimeout.Header));

    /// <summary>Returns the first value of a header; null if it is missing.</summary>
    /// <param name="name">The name, which is not case-sensitive.</param>
    string? Find(string name);

    /// <summary>Formats an address for logs.</summary>
    static string Show(EndPoint? client) => client switch
    {
        IPEndPoint { Address.IsIPv4MappedToIPv6: true } mapped => new IPEndPoint(mapped.Address.MapToIPv4(), mapped.Port).ToString(),
        IPEndPoint plain => plain.ToString(),
        _ => "unix",
    };
}
