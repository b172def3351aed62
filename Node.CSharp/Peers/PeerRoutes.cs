namespace Kv.Node.Peers;

/// <summary>Finds the handler for a request on the peer port. ASP.NET Core's routing would do the same, but
/// it costs CPU time at every start.</summary>
internal sealed class PeerRoutes
{
    /// <summary>Stands for any one segment at the end of a route.</summary>
    private const string AnySegment = "/*";

    private const int VariableSegmentsMax = 2;

    private readonly Dictionary<string, SortedDictionary<string, RequestDelegate>> _routes =
        new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns a segment of the request's path, such as <c>^1</c> for the last one.</summary>
    public static string Segment(HttpContext http, Index index) => PathOf(http).Split('/')[index];

    /// <param name="route">A path, whose last one or two segments can be <c>*</c>.</param>
    public void Add(HttpMethod method, string route, RequestDelegate handler)
    {
        _routes.TryAdd(route, new(StringComparer.OrdinalIgnoreCase));
        _routes[route].Add(method.Method, handler);
    }

    public Task ServeAsync(HttpContext http)
    {
        var handlers = Find(PathOf(http));
        if (handlers is null)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        if (!handlers.TryGetValue(http.Request.Method, out var handler))
        {
            http.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            http.Response.Headers.Allow = string.Join(", ", handlers.Keys);
            return Task.CompletedTask;
        }

        return handler(http);
    }

    private static string PathOf(HttpContext http) => (http.Request.Path.Value ?? "").TrimEnd('/');

    private SortedDictionary<string, RequestDelegate>? Find(string path)
    {
        var suffix = "";
        for (var variables = 0; variables <= VariableSegmentsMax && path.StartsWith('/'); variables++)
        {
            if (_routes.TryGetValue(path + suffix, out var handlers))
            {
                return handlers;
            }

            (path, suffix) = (path[..path.LastIndexOf('/')], suffix + AnySegment);
        }

        return null;
    }
}
