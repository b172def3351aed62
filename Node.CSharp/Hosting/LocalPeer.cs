using System.Net;

namespace Kv.Node.Hosting;

/// <summary>Serves the requests of a peer's HTTP client in this process, without a connection.</summary>
internal sealed class LocalPeer(RequestDelegate serve) : HttpMessageHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = await request.Content!.ReadAsByteArrayAsync(cancellationToken);
        var answer = new MemoryStream();
        var http = new DefaultHttpContext
        {
            RequestAborted = cancellationToken,
            Request = { Path = request.RequestUri!.AbsolutePath, Body = new MemoryStream(body), ContentLength = body.Length },
            Response = { Body = answer },
        };
        foreach (var (name, values) in request.Headers)
        {
            http.Request.Headers[name] = values.ToArray();
        }

        await serve(http);
        return new HttpResponseMessage((HttpStatusCode)http.Response.StatusCode) { Content = new ByteArrayContent(answer.ToArray()) };
    }
}
