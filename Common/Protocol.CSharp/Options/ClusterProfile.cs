// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using Kv.Common.Net;

namespace Kv.Common.Options;

/// <summary>What a client needs to reach a cluster, without secrets. Its file has lines of "key: value", followed by the authorities in PEM.
/// Readers of PEM skip other lines, so it also serves as a file of authorities.</summary>
/// <param name="endpoints">The client URLs.</param>
/// <param name="clusterId">Null if it is unknown.</param>
/// <param name="authorityFile">Null if the cluster has no authority of its own.</param>
internal sealed class ClusterProfile(string[] endpoints, ulong? clusterId, string? authorityFile)
{
    public const string Extension = ".kvprofile";
    public const string FileName = "cluster" + Extension;
    public const string AuthorityName = "ca.crt";
    public const string MembersName = "members";
    public const string HomeVariable = "KV_CLUSTER_HOME";

    /// <summary>Contains a folder for each profile. The name of a local cluster cannot start with an underscore.</summary>
    public const string FolderName = "_installed";

    private const string PemStart = "-----BEGIN CERTIFICATE-----";

    /// <summary>The folder for local clusters and profiles; null if the user has no home directory.</summary>
    public static string? Home =>
        Environment.GetEnvironmentVariable(HomeVariable) is { Length: > 0 } home ? Path.GetFullPath(home)
        : Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify) is { Length: > 0 } data
            ? Path.Combine(data, "Kv", "Clusters")
            : null;

    public string[] Endpoints => endpoints;

    public ulong? ClusterId => clusterId;

    public string? AuthorityFile => authorityFile;

    public static bool IsPath(string text) => text.EndsWith(Extension, StringComparison.OrdinalIgnoreCase);

    public static bool IsName(string text) => text.Length > 0 && char.IsLetterOrDigit(text[0]) && text.All(static c => char.IsLetterOrDigit(c) || c is '.' or '_' or '-');

    /// <summary>Reads a stored profile or a file.</summary>
    /// <exception cref="IOException">The profile is missing, unreadable or invalid.</exception>
    public static ClusterProfile Open(string nameOrPath) => IsPath(nameOrPath)
        ? Read(nameOrPath)
        : Find(nameOrPath) ?? throw new IOException(
            $"there is no profile \"{nameOrPath}\": add it with Import-KvProfile, "
            + $"or specify a {Extension} file");

    /// <summary>Returns the stored profile with this name, or null.</summary>
    /// <exception cref="IOException">It is unreadable or invalid.</exception>
    public static ClusterProfile? Find(string name)
    {
        if (Home is not { } home || !IsName(name))
        {
            return null;
        }

        // Kv 0.3.0 stored only the authorities and the peer addresses.
        return File.Exists(Stored(FileName)) ? Read(Stored(FileName))
            : File.Exists(Stored(MembersName)) && File.ReadAllLines(Stored(MembersName)).Select(ClientUrl).OfType<string>().ToArray() is { Length: > 0 } urls
                ? new(urls, null, Stored(AuthorityName))
                : null;

        string Stored(string file) => Path.Combine(home, FolderName, name.ToLowerInvariant(), file);
    }

    /// <exception cref="IOException">The file is unreadable or invalid.</exception>
    public static ClusterProfile Read(string path)
    {
        var lines = Array.ConvertAll(BoundedInput.ReadLines(path), static line => line.Trim());
        var urls = Value("endpoints:")?.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        return new(
            urls is { Length: > 0 } ? urls : throw Invalid("it has no endpoints"),
            Value("cluster-id:") is not { } text ? null
                : ulong.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id) ? id : throw Invalid("cluster-id is not a hexadecimal number"),
            lines.Contains(PemStart) ? path : null);

        string? Value(string key) => Array.Find(lines, line => line.StartsWith(key, StringComparison.OrdinalIgnoreCase))?.Remove(0, key.Length).Split('#')[0];

        IOException Invalid(string reason) => new($"{path} is not a profile from Export-KvProfile: {reason}.");
    }

    /// <summary>Returns the content of the file, with these certificates in DER.</summary>
    public string Format(byte[][] authorities)
    {
        var text = new StringBuilder($"endpoints: {string.Join(", ", endpoints)}\n");
        text.Append(clusterId is { } id ? FormattableString.Invariant($"cluster-id: {id:x}\n") : null);
        foreach (var authority in authorities)
        {
            text.Append(PemStart + "\n").Append(Convert.ToBase64String(authority, Base64FormattingOptions.InsertLineBreaks)).Append("\n-----END CERTIFICATE-----\n");
        }

        return text.Replace("\r", null).ToString();
    }

    private static string? ClientUrl(string peer) => Uri.TryCreate("https://" + peer, UriKind.Absolute, out var url)
        ? FormattableString.Invariant($"https://{url.Host}:{(url.IsDefaultPort ? 2379 : url.Port - 1)}")
        : null;
}
