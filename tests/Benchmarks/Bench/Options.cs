namespace Bench;

/// <summary>The command-line options.</summary>
internal sealed class Options
{
    public const string Usage =
        """
        usage: bench.sh [--quick] [--all] [--summary] [--only NAME]... [--runs N] [--etcd PATH]
                        [--consoles N] [--backup] [--list] [--help]
          Compares kvnode and etcd in a table with ratios and targets.
          --only NAME   run only this row; can be repeated
          --quick       run only the main rows with short runs, in a few minutes
          --all         also run the rows that take many minutes or need root
          --summary     run the rows of the manual, and print only their main figures
          --runs N      runs on each system, of which the median is shown
                        (default: 5; with --quick or --summary 3)
          --etcd PATH   use this etcd, or another kvnode, instead of Debian 13's etcd
          --consoles N  measure kvnode with N open web consoles
          --backup      compare kvnode with and without --backup-to instead of with etcd
          --list        list the rows
        The variable KVNODE selects another kvnode than artifacts/kvnode/kvnode.
        Charts of latencies and throughput are written to artifacts/bench.
        """;

    public List<string> Only { get; } = [];

    public bool IsQuick { get; private set; }

    public bool IsAll { get; private set; }

    public bool IsSummary { get; private set; }

    public bool IsList { get; private set; }

    public bool IsHelp { get; private set; }

    public int Runs { get; private set; }

    public int Consoles { get; private set; }

    public bool IsBackup { get; private set; }

    public string? Etcd { get; private set; }

    /// <exception cref="ArgumentException">An argument is invalid; the message names it.</exception>
    public static Options Parse(string[] arguments)
    {
        var options = new Options();
        var rest = new Queue<string>(arguments);
        while (rest.TryDequeue(out var argument))
        {
            switch (argument)
            {
                case "--quick":
                    options.IsQuick = true;
                    break;
                case "--all":
                    options.IsAll = true;
                    break;
                case "--summary":
                    options.IsSummary = true;
                    break;
                case "--backup":
                    options.IsBackup = true;
                    break;
                case "--list":
                    options.IsList = true;
                    break;
                case "--help" or "-h":
                    options.IsHelp = true;
                    break;
                case "--only":
                    options.Only.Add(Value(argument, rest));
                    break;
                case "--etcd":
                    options.Etcd = Value(argument, rest);
                    break;
                case "--runs":
                    options.Runs = Number(argument, rest);
                    break;
                case "--consoles":
                    options.Consoles = Number(argument, rest);
                    break;
                default:
                    throw new ArgumentException($"unknown option {argument}; see --help");
            }
        }

        options.Runs = options.Runs > 0 ? options.Runs : options.IsQuick || options.IsSummary ? 3 : 5;
        return options;
    }

    private static int Number(string argument, Queue<string> rest) => int.TryParse(Value(argument, rest), out var number) && number > 0
        ? number
        : throw new ArgumentException($"{argument} requires a positive number");

    private static string Value(string argument, Queue<string> rest) =>
        rest.TryDequeue(out var value) ? value : throw new ArgumentException($"{argument} requires a value");
}
