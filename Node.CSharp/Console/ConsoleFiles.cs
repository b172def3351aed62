using System.Collections.Frozen;
using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;

namespace Kv.Node.Console;

/// <summary>The console's files (<c>Console/Web</c>), embedded in the program. They are loaded at the first request.</summary>
internal static class ConsoleFiles
{
    private const string Prefix = "console/";

    private static readonly Lazy<FrozenDictionary<string, ConsoleFile>> All = new(Read);

    /// <summary>Returns a file by its path below <c>Console/Web</c>; null if it does not exist.</summary>
    public static ConsoleFile? Find(string path) => All.Value.GetValueOrDefault(path);

    private static FrozenDictionary<string, ConsoleFile> Read()
    {
        var program = Assembly.GetExecutingAssembly();
        return program.GetManifestResourceNames()
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
            // In builds made on Windows, the names contain backslashes.
            .ToFrozenDictionary(name => name[Prefix.Length..].Replace('\\', '/'), name => Read(program, name), StringComparer.Ordinal);
    }

    private static ConsoleFile Read(Assembly program, string name)
    {
        using var resource = program.GetManifestResourceStream(name)!;
        var content = new byte[resource.Length];
        resource.ReadExactly(content);
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal))
        {
            gzip.Write(content);
        }

        return new ConsoleFile(
            Path.GetExtension(name) switch
            {
                ".html" => "text/html; charset=utf-8",
                ".js" => "text/javascript; charset=utf-8",
                ".css" => "text/css; charset=utf-8",
                ".svg" => "image/svg+xml",
                _ => "text/plain; charset=utf-8",
            },
            $"\"{Convert.ToHexStringLower(SHA256.HashData(content).AsSpan(0, 8))}\"",
            content,
            compressed.ToArray());
    }
}

/// <param name="Tag">The ETag, which changes with the content.</param>
/// <param name="Compressed">The content compressed with gzip.</param>
internal sealed record ConsoleFile(string ContentType, string Tag, byte[] Content, byte[] Compressed);
