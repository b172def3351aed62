using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Kv.Common.Options;
using Kv.Ctl.Connecting;

namespace Kv.Ctl.Commands;

/// <summary>Finds which revision was current at a time. kvnode keeps these times; etcd does not.</summary>
internal static class RevisionTimes
{
    /// <summary>Returns the revision that was current at a time.</summary>
    /// <param name="text">A date and time, a time of today, or a duration before now.</param>
    /// <exception cref="CtlException">The text is not a time, or the server does not know the revision.</exception>
    public static async Task<long> FindAsync(Connection connection, string text)
    {
        var time = Parse(text);
        var failure = "";
        var http = new HttpApi(connection.Settings);
        var current = await connection.ConnectAsync();
        foreach (var endpoint in connection.Endpoints.OrderBy(endpoint => endpoint != current))
        {
            if (endpoint != current && !await IsInClusterAsync(connection.Settings, endpoint))
            {
                continue;
            }

            var (status, body) = await http.GetAsync(endpoint, $"/kv/revision?at={time.ToUnixTimeMilliseconds()}");
            if (status == HttpStatusCode.OK)
            {
                return long.Parse($"{JsonNode.Parse(body)!["revision"]}", CultureInfo.InvariantCulture);
            }

            failure = status == HttpStatusCode.NotFound
                ? $"{endpoint.Text} has no record of the revision at {time:u}"
                : $"{endpoint.Text}: {body.Trim()}";
        }

        throw new CtlException(ExitCode.Error, $"{failure}; only kvnode keeps these times, and only while the history exists");
    }

    /// <summary>A member of a replaced cluster would report a revision of its own history.</summary>
    private static async Task<bool> IsInClusterAsync(ClientSettings settings, Endpoint endpoint)
    {
        if (settings.Cluster is null)
        {
            return true;
        }

        using var member = new Connection(settings with { Endpoints = [endpoint.Text] });
        try
        {
            await member.ConnectAsync();
            return true;
        }
        catch (KvException)
        {
            return false;
        }
    }

    public static DateTimeOffset Parse(string text)
    {
        try
        {
            return DateTimeOffset.Now - GoDuration.Parse(text);
        }
        catch (FormatException)
        {
            return CtlException.Parse(
                () => TimeText.Parse(text, TimeZoneInfo.Local, "2026-05-01T10:00:00Z, 10:00 or 15m (ago)"),
                why => $"invalid time \"{text}\": {why}");
        }
    }
}
