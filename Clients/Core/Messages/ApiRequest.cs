namespace Kv.Client.Core.Messages;

/// <summary>How a request reaches its method.</summary>
/// <param name="Name">The name of the method in traces and metrics.</param>
/// <param name="Path">The path of the method in the JSON gateway.</param>
/// <param name="IsRepeatable">Whether running the request twice is harmless.</param>
internal readonly record struct Route(string Name, string Path, bool IsRepeatable)
{
    public static Route Repeatable(string name, string path) => new(name, path, IsRepeatable: true);

    public static Route Once(string name, string path) => new(name, path, IsRepeatable: false);
}

/// <summary>The description of one call. The hierarchy is closed, so a link that lacks a request does not
/// compile.</summary>
internal closed record ApiRequest<TResponse> : IHasSubject
    where TResponse : Response
{
    public abstract Route Route { get; }

    public abstract IEnumerable<string> Subjects();

    /// <summary>Omits the fields, which may be values or passwords.</summary>
    public sealed override string ToString() => Route.Name;
}

internal interface IHasSubject
{
    /// <summary>Names the keys, leases, users or members that an error about the request concerns.</summary>
    IEnumerable<string> Subjects();
}

/// <summary>A request that may change the cluster.</summary>
internal interface IWrite
{
    /// <summary>Returns the approximate size of the request; null if it changes nothing.</summary>
    int? CountWrittenBytes();
}
