using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Json;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>GET /kv/backup</c>: the progress of the backup, and the periods of all backups
/// below it. etcd has no such endpoints.</summary>
/// <param name="backups">Null if this member makes no backups.</param>
internal sealed class BackupEndpoint(
    ReplicatedStore store, RpcGate gate, BackupKeeper? backups, BackupInventory inventory)
{
    public const string Path = "/kv/backup";

    public const string PeriodsPath = "/kv/backup/periods";

    public async Task ServeAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        if (backups is null)
        {
            await TextResponses.JsonAsync(context.Response, "{\"error\":\"this member makes no backups: --backup-to is not set\"}", StatusCodes.Status404NotFound);
            return;
        }

        // Like metrics, this needs no login. So only root learns where the data is.
        var refusal = store.State.Auth.IsEnabled ? await CheckRootAsync(context) : null;
        await (refusal is not null && context.Request.Query.ContainsKey("details")
            ? JsonErrors.WriteAsync(context.Response, refusal.Code, refusal.Message)
            : TextResponses.JsonAsync(context.Response, Describe(backups, isOpen: refusal is null)));
    }

    public async Task ServePeriodsAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        if (store.State.Auth.IsEnabled && await CheckRootAsync(context) is { } refusal)
        {
            await JsonErrors.WriteAsync(context.Response, refusal.Code, refusal.Message);
            return;
        }

        await TextResponses.JsonAsync(context.Response, Describe(await inventory.ListAsync()));
    }

    private static string Describe(BackupContents[] all)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteStartArray("backups");
            foreach (var backup in all)
            {
                json.WriteStartObject();
                json.WriteString("destination", backup.Destination);
                json.WriteBoolean("isCurrent", backup.IsCurrent);
                json.WriteBoolean("isEncrypted", backup.IsEncrypted);
                json.WriteString(
                    "firstRevision", backup.FirstRevision?.ToString(CultureInfo.InvariantCulture));
                json.WriteString("problem", backup.Problem);
                json.WriteStartArray("periods");
                foreach (var period in backup.Periods)
                {
                    json.WriteStartObject();
                    json.WriteString("from", BackupNames.Text(period.From));
                    json.WriteString("to", BackupNames.Text(period.To));
                    json.WriteEndObject();
                }

                json.WriteEndArray();
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private async Task<EtcdException?> CheckRootAsync(HttpContext context)
    {
        try
        {
            // The local state decides, so that the status does not wait for a quorum.
            var caller = await gate.IdentifyAsync(CallOrigin.OfGateway(context), context.RequestAborted);
            StoreErrors.ThrowIfAny(store.State.Auth.CheckRoot(caller));
            return null;
        }
        catch (EtcdException refusal)
        {
            return refusal;
        }
    }

    private static string? Text(long milliseconds) =>
        milliseconds > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds).ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture) : null;

    private string Describe(BackupKeeper keeper, bool isOpen)
    {
        var report = keeper.Report;
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteString("destination", isOpen ? report.Destination : "");
            json.WriteString("uploader", report.Uploader);
            json.WriteString("latest", Text(report.Latest));
            json.WriteNumber("age", Math.Round(keeper.Age.TotalSeconds, 3));
            json.WriteString("problem", isOpen || report.Problem.Length == 0 ? report.Problem : "the backup has a problem: log in as root, or see the log of the member");
            json.WriteString("checked", Text(report.Checked * 1_000));
            json.WriteNumber("damaged", report.Damaged);
            if (isOpen)
            {
                var needsFile = !keeper.IsEncrypted
                    && MissingDataKeys.Of(store.State, []).Required.Length > 0;
                json.WriteBoolean("needsDataKeyFile", needsFile);
            }

            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
