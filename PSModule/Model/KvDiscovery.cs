using System.Linq;

namespace Kv.PowerShell.Model;

/// <summary>The members registered under a discovery token.</summary>
public sealed class KvDiscovery
{
    internal KvDiscovery(string url, int size, KvDiscoveryMember[] member, string[] expected)
    {
        Url = url;
        Size = size;
        Member = member;
        MissingName = [.. expected.Where(name => !member.Any(m => m.Name == name))];
    }

    /// <summary>The URL of the token.</summary>
    public string Url { get; }

    /// <summary>The number of initial members of the cluster.</summary>
    public int Size { get; }

    /// <summary>The registered members in order. Those beyond the size are not part of the cluster.</summary>
    public KvDiscoveryMember[] Member { get; }

    /// <summary>The number of registered members.</summary>
    public int Registered => Member.Length;

    /// <summary>The number of missing members.</summary>
    public int Missing => System.Math.Max(0, Size - Member.Length);

    /// <summary>The expected names that have not registered.</summary>
    public string[] MissingName { get; }

    /// <summary>True if no member is missing.</summary>
    public bool IsComplete => Missing == 0;

    /// <summary>The URL and the counts.</summary>
    public override string ToString() => $"{Url}: {Registered} of {Size}";
}

/// <summary>A member that has registered.</summary>
public sealed class KvDiscoveryMember
{
    internal KvDiscoveryMember(string id, string name, string[] peerUrl)
    {
        Id = id;
        Name = name;
        PeerUrl = peerUrl;
    }

    /// <summary>Its id in hexadecimal.</summary>
    public string Id { get; }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>The URLs at which the other members reach it.</summary>
    public string[] PeerUrl { get; }

    /// <summary>The name.</summary>
    public override string ToString() => Name;
}

/// <summary>A token that the members of a new cluster use to find each other.</summary>
public sealed class KvDiscoveryToken
{
    internal KvDiscoveryToken(string url, int size)
    {
        Url = url;
        Size = size;
    }

    /// <summary>The value of --discovery for every member.</summary>
    public string Url { get; }

    /// <summary>The last part of the URL.</summary>
    public string Token => Url.Substring(Url.LastIndexOf('/') + 1);

    /// <summary>The number of initial members of the cluster.</summary>
    public int Size { get; }

    /// <summary>The URL.</summary>
    public override string ToString() => Url;
}
