using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>GET /kv/backup</c>: the progress of the backup. etcd has no such endpoint.</summary>
/// <param name="backups">Null if this member makes no backups.</param>
internal sealed class BackupEndpoint(ReplicatedStore store, BackupKeeper? backups = null)
{
    public const string Path = "/kv/backup";

    public async Task ServeAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        await (backups is null
            ? TextResponses.JsonAsync(context.Response, "{\"error\":\"this member makes no backups: --backup-to is not set\"}", StatusCodes.Status404NotFound)
            : TextResponses.JsonAsync(context.Response, Describe(backups)));
    }

    private static string? Text(long milliseconds) =>
        milliseconds > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds).ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture) : null;

    private string Describe(BackupKeeper keeper)
    {
        var report = keeper.Report;
        // Like metrics, this needs no login. With authentication, it therefore does not reveal where the data is.
        var isOpen = !store.State.Auth.IsEnabled;
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteString("destination", isOpen ? report.Destination : "");
            json.WriteString("uploader", report.Uploader);
            json.WriteString("latest", Text(report.Latest));
            json.WriteNumber("age", Math.Round(keeper.Age.TotalSeconds, 3));
            json.WriteString("problem", isOpen || report.Problem.Length == 0 ? report.Problem : "see the log of the member");
            json.WriteString("checked", Text(report.Checked * 1_000));
            json.WriteNumber("damaged", report.Damaged);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
