// How far the rotation of a cluster key has come, from the names of its authorities.

using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.PowerShell.Certificates;

namespace Kv.PowerShell.Remote;

internal sealed class KeyStage(byte[] key)
{
    public const int Complete = 0, Added = 1, Swapped = 2, Count = 3;

    public byte[] Key => key;

    /// <summary>Names such as 2-0a1b2c3d. The first pair signs.</summary>
    public string[] Pairs { get; } =
    [
        .. CertificateFiles.Authorities(key).Select(static authority => Regex.Match(authority.Subject, @"(?<=^CN=Kv client CA )\d+-\w+$").Value).Where(static name => name.Length > 0),
    ];

    public int Step => Pairs.Length == 1 ? Complete : Generation(Pairs[0]) < Generation(Pairs[1]) ? Added : Swapped;

    /// <summary>Increases by one with each step of each rotation.</summary>
    public long Rank => (Count * Pairs.Min(Generation)) + Step;

    /// <summary>True if a node with these metrics has loaded this key.</summary>
    public bool IsIn(string metrics) => Pairs.SequenceEqual(
        from Match sample in Regex.Matches(metrics, """^kv_cluster_key_signing\{pair="(.*)"\} (\d)""", RegexOptions.Multiline)
        orderby sample.Groups[2].Value descending
        select sample.Groups[1].Value);

    /// <summary>True if this is the same key as another one, or the result of its next step.</summary>
    public bool Follows(KeyStage other) =>
        Pairs.SequenceEqual(other.Pairs) || (Rank == other.Rank + 1 && Pairs.Union(other.Pairs).Count() == 2);

    private static long Generation(string pair) => long.Parse(pair.Split('-')[0], CultureInfo.InvariantCulture);
}
