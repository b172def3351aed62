using System.Globalization;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>The headers with which members identify themselves, named as in etcd. Ids are lower-case hexadecimal
/// numbers without padding.</summary>
internal static class PeerHeaders
{
    public const string ClusterId = "X-Etcd-Cluster-ID";

    public const string From = "X-Server-From";

    public const string To = "X-Raft-To";

    public const string Version = "X-Server-Version";

    /// <summary>The sender's release of Kv. Not sent by etcd.</summary>
    public const string Release = "X-Kv-Version";

    public const string PeerUrls = "X-PeerURLs";

    /// <summary>Present if the sender knows the receiver as started. Not used by etcd.</summary>
    public const string ToStarted = "X-Raft-To-Started";

    /// <summary>The sender's roster. Not sent by etcd.</summary>
    public const string Roster = "X-Raft-Roster";

    /// <summary>The sender's <see cref="PeerOptions.ProcessId"/>. Not sent by etcd.</summary>
    public const string Process = "X-Raft-Process";

    /// <summary>Present if a Kv member requests one of etcd's streams.</summary>
    public const string Own = "X-Raft-Own";

    /// <summary>The sender's monotonic clock in milliseconds.</summary>
    public const string Clock = "X-Clock";

    /// <summary>The random id of a snapshot transfer. Not used by etcd.</summary>
    public const string Transfer = "X-Raft-Transfer";

    /// <summary>The number of bytes after which a snapshot transfer continues, in decimal digits.</summary>
    public const string Offset = "X-Raft-Offset";

    /// <summary>The value of the header Upgrade for a message stream without HTTP.</summary>
    public const string Frames = "kv-frames";

    /// <summary>Maximum number of URLs accepted from a sender.</summary>
    private const int PeerUrlsMax = 8;

    /// <summary>Formats an id as in headers, logs and metric labels.</summary>
    public static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Adds this member's identity to a request.</summary>
    public static void Write(HttpRequestMessage request, PeerOptions options, ulong target)
    {
        request.Headers.TryAddWithoutValidation(ClusterId, Hex(options.ClusterId));
        request.Headers.TryAddWithoutValidation(From, Hex(options.MemberId));
        request.Headers.TryAddWithoutValidation(To, Hex(target));
        request.Headers.TryAddWithoutValidation(Version, ProductVersion.Etcd);
        request.Headers.TryAddWithoutValidation(Release, ProductVersion.Product);
        request.Headers.TryAddWithoutValidation(Process, Hex(options.ProcessId));
        if (options.Roster is { } roster)
        {
            request.Headers.TryAddWithoutValidation(Roster, roster().Text);
        }

        if (options.OwnUrls.Count > 0)
        {
            request.Headers.TryAddWithoutValidation(PeerUrls, string.Join(',', options.OwnUrls.Select(url => url.OriginalString)));
        }
    }

    /// <summary>Returns the sender's own URLs; empty if there are none or one is invalid.</summary>
    public static IReadOnlyList<Uri> ReadPeerUrls(IHeaderDictionary headers)
    {
        var words = headers[PeerUrls].ToString().Split(',', PeerUrlsMax + 1, StringSplitOptions.RemoveEmptyEntries);
        var urls = new List<Uri>();
        foreach (var word in words)
        {
            if (!Uri.TryCreate(word.Trim(), UriKind.Absolute, out var url) || !(url.Scheme is "http" or "https" || url.IsSocket()))
            {
                return [];
            }

            urls.Add(url);
        }

        return urls.Count <= PeerUrlsMax ? urls : [];
    }

    /// <summary>Returns the value of <see cref="Offset"/>; null if it is missing or malformed.</summary>
    public static long? ParseOffset(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? offset : null;

    /// <summary>Returns an id from a header; 0 if it is missing or malformed.</summary>
    public static ulong ReadId(IHeaderDictionary headers, string name) =>
        headers.TryGetValue(name, out var values) && values.Count == 1
            && ulong.TryParse(values[0], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : 0;
}
