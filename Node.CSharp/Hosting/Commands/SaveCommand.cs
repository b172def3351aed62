using System.Text.Json;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.EtcdFile;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode snapshot save</c>: downloads a snapshot from a running node through the JSON gateway. The file gets its
/// final name only after it is complete, verified and durable.</summary>
internal static class SaveCommand
{
    private const string Summary = """
        Downloads a snapshot from a running kvnode or etcd, and saves it as a file for kvnode snapshot
        restore or etcdutl snapshot restore.
        """;

    private const string PartSuffix = ".part";

    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="IOException">The node could not be reached, or the download was interrupted.</exception>
    /// <exception cref="StorageException">The file could not be written.</exception>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var endpoint = ParseEndpoint("127.0.0.1:2379");
        var secure = new ClientTlsFlags();
        var login = new ClientLoginFlags();
        var syntax = new CommandSyntax("snapshot save", Summary,
        [
            new CommandFlag("endpoints", "URL", "URL of one node.", text => endpoint = ParseEndpoint(text))
            {
                Default = endpoint.OriginalString,
            },
            .. secure.Flags,
            .. login.Flags,
        ]);
        if (syntax.Parse(arguments) is not { } named)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        if (secure.HasClusterKey)
        {
            endpoint = new Uri($"https://{endpoint.Host}:{endpoint.Port}");
        }

        var path = PrivateFiles.Replaceable(named);
        var disk = new PhysicalDisk();
        try
        {
            await FetchAsync(secure, login, endpoint, disk, path + PartSuffix);
        }
        catch
        {
            disk.Delete(path + PartSuffix);
            throw;
        }

        disk.Rename(path + PartSuffix, path);
        disk.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        System.Console.Out.WriteLine($"Snapshot saved at {named}");
        return 0;
    }

    private static Uri ParseEndpoint(string text) =>
        text.Contains(',', StringComparison.Ordinal)
            ? throw new FormatException("expected one node, because snapshots of several nodes differ")
            : Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text, UriKind.Absolute, out var url)
                && url.Scheme is "http" or "https"
                ? url
                : throw new FormatException("expected a URL such as http://127.0.0.1:2379");

    private static async Task FetchAsync(ClientTlsFlags secure, ClientLoginFlags login, Uri endpoint, PhysicalDisk disk, string path)
    {
        using var client = secure.Create(endpoint);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(endpoint, "/v3/maintenance/snapshot"))
        {
            Content = new StringContent("{}"),
        };
        try
        {
            await login.LogInAsync(client, endpoint);
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            await using var body = await response.Content.ReadAsStreamAsync();
            using var lines = new StreamReader(body);
            using var file = disk.Create(path);
            await CopyAsync(lines, file, endpoint);
            file.Sync();
            SnapshotTrailer.Check(disk, path);
        }
        catch (HttpRequestException problem)
        {
            var reason = (problem.InnerException ?? problem).Message;
            throw new IOException($"cannot get a snapshot from {endpoint.OriginalString}: {reason}", problem);
        }
    }

    /// <summary>Writes the blobs to the file.</summary>
    private static async Task CopyAsync(StreamReader lines, IDiskFile file, Uri endpoint)
    {
        long length = 0;
        while (await lines.ReadLineAsync() is { } line)
        {
            var blob = ReadBlob(line, endpoint);
            file.Write(blob, length);
            length += blob.Length;
        }

        if (!EtcdFileFormat.HasTrailer(length))
        {
            throw new IOException($"the snapshot from {endpoint.OriginalString} was interrupted after {length} bytes");
        }
    }

    private static byte[] ReadBlob(string line, Uri endpoint)
    {
        try
        {
            using var json = JsonDocument.Parse(line);
            return json.RootElement.TryGetProperty("result", out var result)
                ? result.GetProperty("blob").GetBytesFromBase64()
                : throw new IOException($"{endpoint.OriginalString} refused: {line}");
        }
        catch (Exception problem) when (problem is JsonException or FormatException or KeyNotFoundException or InvalidOperationException)
        {
            throw new IOException($"{endpoint.OriginalString} sent an invalid response: it may not be a node", problem);
        }
    }
}
