namespace Kv.Node.Net;

/// <summary>Recognizes the requests of browsers, which any web page can cause.</summary>
internal static class BrowserRequest
{
    /// <summary>A page's GET to its own host without TLS has neither Origin nor Sec-Fetch headers, and
    /// Firefox lets the page replace User-Agent. But no page can remove Accept-Language, or add the
    /// Sec-Fetch-Mode with which Node.js sends that header.</summary>
    public static bool Is(HttpRequest request)
    {
        var headers = request.Headers;
        return headers.ContainsKey("Origin")
            || headers.ContainsKey("Sec-Fetch-Site")
            || (headers.ContainsKey("Accept-Language") && !headers.ContainsKey("Sec-Fetch-Mode"))
            || headers.UserAgent.ToString().Contains("Gecko", StringComparison.Ordinal);
    }
}
