using System.Globalization;

namespace Kv.Simulation.Runs;

internal sealed record Arguments
{
    public int Seeds { get; init; } = 1000;

    public ulong From { get; init; } = (ulong)Environment.TickCount64 * 1_000_003;

    public int Threads { get; init; } = Environment.ProcessorCount;

    public int Lines { get; init; } = Simulator.LinesShown;

    /// <summary>Simulate clusters with etcd members.</summary>
    public bool HasEtcd { get; init; }

    /// <summary>Simulate clusters with a backup.</summary>
    public bool HasBackup { get; init; }

    /// <summary>Simulate machines that start with --join.</summary>
    public bool Joins { get; init; }

    /// <summary>Simulate members with unequal disks.</summary>
    public bool FillsDisks { get; init; }

    /// <summary>Simulate clients that use secrets.</summary>
    public bool HasSecrets { get; init; }

    /// <summary>The directory for a recording; null for none.</summary>
    public string? Recording { get; init; }

    /// <summary>Parses the command line; returns null if it is invalid.</summary>
    public static Arguments? Parse(string[] words)
    {
        var arguments = new Arguments();
        for (var i = 0; i < words.Length; i++)
        {
            var value = i + 1 < words.Length ? words[i + 1] : "";
            Arguments? next = words[i] switch
            {
                "simulate" => arguments,
                "--etcd" => arguments with { HasEtcd = true },
                "--backup" => arguments with { HasBackup = true },
                "--join" => arguments with { Joins = true },
                "--space" => arguments with { FillsDisks = true },
                "--secrets" => arguments with { HasSecrets = true },
                "--seeds" when int.TryParse(value, CultureInfo.InvariantCulture, out var seeds) => arguments with { Seeds = seeds },
                "--from" when ulong.TryParse(value, CultureInfo.InvariantCulture, out var from) => arguments with { From = from },
                "--threads" when int.TryParse(value, CultureInfo.InvariantCulture, out var threads) => arguments with { Threads = threads },
                "--record" when value.Length > 0 => arguments with { Recording = value },
                "--lines" when int.TryParse(value, CultureInfo.InvariantCulture, out var lines) => arguments with { Lines = lines },
                _ => null,
            };
            if (next is null)
            {
                return null;
            }

            i += words[i] is "simulate" or "--etcd" or "--backup" or "--join" or "--space" or "--secrets" ? 0 : 1;
            arguments = next;
        }

        return arguments;
    }

    public SwarmOptions OptionsOf(ulong seed) =>
        HasEtcd ? SwarmOptions.OfEtcd(seed)
        : HasBackup ? SwarmOptions.OfBackup(seed)
        : Joins ? SwarmOptions.OfJoin(seed)
        : FillsDisks ? SwarmOptions.OfSpace(seed)
        : HasSecrets ? SwarmOptions.OfSecrets(seed)
        : SwarmOptions.Of(seed);
}
