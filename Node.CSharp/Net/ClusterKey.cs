using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Net;

/// <summary>The content of a cluster key file: one pair of authorities, or two during a rotation. Nodes trust all pairs and sign
/// with the first. A pair is four PEM blocks: certificate and private key for the client port, then for the peer port.</summary>
internal sealed partial class ClusterKey(IReadOnlyList<AuthorityPair> pairs)
{
    private const int BlocksPerPair = 4;

    public IReadOnlyList<AuthorityPair> Pairs => pairs;

    /// <summary>The newest comes first, because Java's keytool imports only the first certificate of a file.</summary>
    public X509Certificate2Collection ClientAuthorities => [.. pairs.OrderByDescending(pair => pair.Generation).Select(pair => pair.Client.Certificate)];

    private bool IsSwapped => pairs is [var first, var second] && first.Generation > second.Generation;

    public static ClusterKey Create(DateTimeOffset now) => new([NewPair(1, now)]);

    /// <exception cref="OptionsException">The file cannot be read or is invalid.</exception>
    public static ClusterKey Read(string path) => Parse(TextFile.Read(path, "cluster key"), path);

    /// <param name="source">The name of the file in error messages.</param>
    /// <exception cref="OptionsException">The text is not a complete cluster key.</exception>
    public static ClusterKey Parse(string text, string source)
    {
        try
        {
            var blocks = new List<string>();
            for (var rest = text; PemEncoding.TryFind(rest, out var found); rest = rest[found.Location.End..])
            {
                blocks.Add(rest[found.Location].ReplaceLineEndings("\n"));
            }

            // The search skips damaged blocks, so a file that is cut off could look as if a pair had been dropped.
            return blocks.Count is BlocksPerPair or 2 * BlocksPerPair && blocks.Count == text.AsSpan().Count("-----BEGIN")
                ? new ClusterKey([.. blocks.Chunk(BlocksPerPair).Select(ParsePair)])
                : throw new FormatException("expected two or four certificates in PEM format, each followed by its private key");
        }
        catch (Exception problem) when (problem is FormatException || problem.IsKeyError())
        {
            throw new OptionsException($"{source} is not a complete cluster key, as kvnode cluster-key writes it: {problem.Message}");
        }
    }

    /// <summary>Returns a warning if all users may read the file. Its group may, as in services and in Kubernetes.</summary>
    public static string? FindExposure(string path) =>
        !OperatingSystem.IsWindows() && File.Exists(path) && File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherRead)
            ? $"the cluster key {path} is readable by all users, and it controls the cluster: restrict it with chmod o-rwx"
            : null;

    /// <summary>The first step of a rotation. Repeating a step changes nothing.</summary>
    /// <exception cref="OptionsException">The previous rotation is not complete.</exception>
    public ClusterKey Add(DateTimeOffset now) =>
        IsSwapped ? throw new OptionsException("the previous rotation is not complete: run kvnode cluster-key drop first")
        : pairs is [var only] ? new([only, NewPair(only.Generation + 1, now)])
        : this;

    /// <exception cref="OptionsException">There is only one pair.</exception>
    public ClusterKey Swap() =>
        pairs.Count == 1 ? throw new OptionsException("the key has no new pair: run kvnode cluster-key add first")
        : pairs[0].Generation == pairs[1].Generation ? throw new OptionsException("neither pair is newer: use a key that kvnode cluster-key add wrote")
        : IsSwapped ? this
        : new([pairs[1], pairs[0]]);

    /// <exception cref="OptionsException">The old pair still signs.</exception>
    public ClusterKey Drop() =>
        pairs.Count == 1 ? this
        : IsSwapped ? new([pairs[0]])
        : throw new OptionsException("the old pair still signs: run kvnode cluster-key swap first, and copy the key to all machines");

    public string ExportPem() => string.Concat(pairs.Select(pair => pair.Client.ExportPem() + pair.Peer.ExportPem()));

    private static AuthorityPair NewPair(int generation, DateTimeOffset now)
    {
        var name = $"{generation}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        return new AuthorityPair(name, ClusterAuthority.Create($"Kv client CA {name}", now), ClusterAuthority.Create($"Kv peer CA {name}", now));
    }

    private static AuthorityPair ParsePair(string[] blocks)
    {
        var (client, peer) = (ParseAuthority(blocks[0], blocks[1]), ParseAuthority(blocks[2], blocks[3]));
        var name = ClientSubject().Match(client.Certificate.Subject).Groups[1];
        return name.Success && peer.Certificate.Subject == $"CN=Kv peer CA {name.Value}"
            ? new AuthorityPair(name.Value, client, peer)
            : throw new FormatException("expected a client authority, followed by the peer authority of the same pair");
    }

    private static ClusterAuthority ParseAuthority(string certificate, string key)
    {
        // Throws unless they belong together.
        X509Certificate2.CreateFromPem(certificate, key).Dispose();
        return new ClusterAuthority(X509Certificate2.CreateFromPem(certificate), key);
    }

    [GeneratedRegex("^CN=Kv client CA ([0-9]{1,9}-[0-9a-f]{8})$")]
    private static partial Regex ClientSubject();
}

/// <summary>The authorities of both ports.</summary>
/// <param name="Name">The generation and a random part, such as <c>2-0a1b2c3d</c>.</param>
internal sealed record AuthorityPair(string Name, ClusterAuthority Client, ClusterAuthority Peer)
{
    /// <summary>Increases with each rotation. Dates would depend on the clocks of the machines that added the pairs.</summary>
    public int Generation => int.Parse(Name.Split('-')[0], CultureInfo.InvariantCulture);
}
