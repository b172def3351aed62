using System.Text;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>/livez</c>, <c>/readyz</c> and their individual checks, for Kubernetes probes.</summary>
internal sealed class CheckEndpoints
{
    private readonly Check[] _live;
    private readonly Check[] _ready;

    /// <summary>Shown by <c>/readyz?verbose</c>, but a member without them is ready: it serves clients without a backup.</summary>
    private readonly Check[] _informative;

    public CheckEndpoints(HealthChecks checks)
    {
        var serializable = new Check("serializable_read", _ => new(checks.SerializableRead()));
        _live = [serializable, new("progress", _ => new(checks.LongStall()), IsQuiet: true)];
        _ready =
        [
            new("data_corruption", _ => new(checks.DataCorruption())),
            serializable,
            new("linearizable_read", token => new(checks.LinearizableReadAsync(token))),
            new("non_learner", _ => new(checks.NonLearner())),
            new("values", _ => new(checks.Values()), IsQuiet: true),
            new("disk", _ => new(checks.Disk()), IsQuiet: true),
        ];
        _informative = checks.HasBackup ? [new("backup", _ => new(checks.Backup()), () => checks.BackupAge)] : [];
    }

    /// <param name="name">An individual check; null or empty runs all of them.</param>
    public Task LiveAsync(HttpContext context, string? name) => ServeAsync(context, "livez", _live, [], name);

    /// <inheritdoc cref="LiveAsync"/>
    public Task ReadyAsync(HttpContext context, string? name) => ServeAsync(context, "readyz", _ready, _informative, name);

    private static async Task ServeAsync(HttpContext context, string type, Check[] checks, Check[] informative, string? name)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        var isVerbose = context.Request.Query.ContainsKey("verbose");
        Check[] wanted = string.IsNullOrEmpty(name)
            ? isVerbose ? [.. checks, .. informative] : checks
            : [.. checks.Concat(informative).Where(check => check.Name == name)];
        if (wanted.Length == 0)
        {
            await TextResponses.NotFoundAsync(context.Response);
            return;
        }

        var excluded = context.Request.Query["exclude"];
        var lines = new StringBuilder();
        var isHealthy = true;
        foreach (var check in wanted)
        {
            if (excluded.Contains(check.Name))
            {
                continue;
            }

            var error = await check.Run(context.RequestAborted);
            HealthMetrics.CountCheck(type, check.Name, error is null);
            isHealthy &= error is null || (string.IsNullOrEmpty(name) && informative.Contains(check));
            lines.Append(error is not null ? $"[-]{check.Name} failed: {error}\n"
                : check.IsQuiet && string.IsNullOrEmpty(name) ? ""
                : check.Note is null ? $"[+]{check.Name} ok\n"
                : $"[+]{check.Name} ok: {check.Note()}\n");
        }

        if (!isHealthy)
        {
            await TextResponses.ErrorAsync(
                context.Response,
                StatusCodes.Status503ServiceUnavailable,
                lines.ToString().TrimEnd('\n'));
            return;
        }

        await TextResponses.OkAsync(context.Response, isVerbose ? $"{lines}ok\n" : "ok\n");
    }

    /// <param name="Run">Returns null if the check passes, otherwise the reason for the failure.</param>
    /// <param name="Note">Returns details to show if the check passes.</param>
    /// <param name="IsQuiet">Listed only if it fails, so that a healthy member responds like etcd.</param>
    private sealed record Check(string Name, Func<CancellationToken, ValueTask<string?>> Run, Func<string>? Note = null, bool IsQuiet = false);
}
