using System.Globalization;
using Torture.Faults;
using Torture.Hosts;

namespace Torture.Runs;

/// <summary>The options of a run.</summary>
internal sealed record Options
{
    public const string Usage = """
        usage: torture.sh [--minutes M | --seconds S] [--nodes N] [--fault KIND] [--seed S] [--etcd N] [--endurance] [--keep DIR]
                          [--tls] [--join [--from PROGRAM]]
          --minutes M    duration, without the end of the last round (default: 10)
          --nodes N      number of voters; a single voter gets two learners (default: first 3, then 5, then 1)
          --fault KIND   in every round, inject only this fault and check availability: HungSync, FrozenDisk, SlowLink, ThinLink,
                         Partition, Pause or Kill
          --etcd N       number of etcd members in a cluster of 3; the others are kvnodes that have replaced etcd members
          --tls          clients and members use TLS, as they always do with --join
          --join         the members adopt --join; then one loses its data in every round. Not with --fault, --etcd, --endurance or
                         a single voter
          --from PROGRAM the kvnode that runs until then, such as an older release
          --seed S       seed for faults and requests (default: from the clock)
          --endurance    one member is never restarted, and its memory, handles, threads, files and log must not grow
          --keep DIR     directory for the evidence if a rule is violated (default: artifacts/torture)
        """;

    public TimeSpan Length { get; private init; } = TimeSpan.FromMinutes(10);

    public ClusterSize[] Sizes { get; private init; } = [new(3), new(5), ClusterSize.SingleVoter];

    public FaultKind? Fault { get; private init; }

    public int Etcds { get; private init; }

    public bool UsesTls { get; private init; }

    public bool Joins { get; private init; }

    public string? From { get; private init; }

    public int Seed { get; private init; } = Environment.TickCount & 0xFFFFFF;

    public bool IsEndurance { get; private init; }

    public string Keep { get; private init; } = Path.Combine(Harness.Tools.Scripts, "../artifacts/torture");

    /// <summary>Parses the command line.</summary>
    /// <returns>Null if it is invalid.</returns>
    public static Options? Parse(ReadOnlySpan<string> words)
    {
        var options = new Options();
        while (words.Length > 0)
        {
            double number = 0;
            if (words.Length > 1)
            {
                _ = double.TryParse(words[1], NumberStyles.Float, CultureInfo.InvariantCulture, out number);
            }

            Options? next = (words[0], number) switch
            {
                ("--endurance", _) => options with { IsEndurance = true, Sizes = [options.Sizes[0]] },
                ("--tls", _) => options with { UsesTls = true },
                ("--join", _) => options with { Joins = true, UsesTls = true, Sizes = [.. options.Sizes.Take(2)] },
                ("--from", _) when words.Length > 1 => options with { From = Path.GetFullPath(words[1]) },
                ("--minutes", > 0) => options with { Length = TimeSpan.FromMinutes(number) },
                ("--seconds", > 0) => options with { Length = TimeSpan.FromSeconds(number) },
                ("--nodes", 3 or 5 or 7) => options with { Sizes = [new((int)number)] },
                ("--nodes", 1) => options with { Sizes = [ClusterSize.SingleVoter] },
                ("--fault", _) when words.Length > 1 && Enum.TryParse(words[1], ignoreCase: true, out FaultKind kind)
                    && FaultPlan.LastingKinds.Contains(kind) => options with { Fault = kind },
                ("--etcd", 1 or 2 or 3) => options with { Etcds = (int)number, Sizes = [new(3)] },
                ("--seed", > 0) => options with { Seed = (int)number },
                ("--keep", _) when words.Length > 1 => options with { Keep = words[1] },
                _ => null,
            };
            if (next is null)
            {
                return null;
            }

            words = words[(words[0] is "--endurance" or "--tls" or "--join" ? 1 : 2)..];
            options = next;
        }

        var isValid = options.Joins ? options is { Fault: null, Etcds: 0, IsEndurance: false, Sizes: [{ Voters: > 1 }, ..] } : options.From is null;
        return isValid ? options : null;
    }
}
