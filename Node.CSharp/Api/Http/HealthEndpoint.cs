namespace Kv.Node.Api.Http;

/// <summary>Serves <c>/health</c>: a single overall status, for load balancers and old probes.</summary>
internal sealed class HealthEndpoint(HealthChecks checks)
{
    public async Task ServeAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        var reason = await ReasonAsync(context.Request.Query, context.RequestAborted);
        HealthMetrics.CountHealth(reason is null);
        if (reason is null)
        {
            // etcd sets no content type, so Go's server detects text/plain.
            await TextResponses.OkAsync(context.Response, """{"health":"true","reason":""}""");
        }
        else
        {
            var body = $$"""{"health":"false","reason":"{{System.Text.Json.JsonEncodedText.Encode(reason)}}"}""";
            await TextResponses.ErrorAsync(context.Response, StatusCodes.Status503ServiceUnavailable, body);
        }
    }

    /// <summary>Returns null if the member is healthy.</summary>
    public async Task<string?> ReasonAsync(IQueryCollection query, CancellationToken token)
    {
        var isSerializable = query["serializable"] == "true";
        if (checks.Verdict(query["exclude"], isSerializable) is { } reason)
        {
            return reason;
        }

        var error = isSerializable ? checks.SerializableRead() : await checks.LinearizableReadAsync(token);
        return error is null ? null : $"RANGE ERROR:{error}";
    }
}
