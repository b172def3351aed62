using System.Globalization;
using Harness;

namespace Torture.Takeover;

/// <summary>The options of a takeover.</summary>
internal sealed record TakeoverOptions
{
    public const string Usage = """
        usage: demo-takeover.sh [--etcd PATH] [--minutes M] [--clients N] [--patience S] [--seed S] [--keep DIR]
          --etcd PATH    the etcd program to replace, or its directory (default: artifacts/etcd, from
                         scripts/dev/install.sh etcd)
          --minutes M    duration (default: 2). Each new member runs for a third of it before it is promoted
          --clients N    number of clients that read and write keys, in addition to lease holders, lock holders and
                         watchers (default: 6)
          --patience S   client timeout in seconds (default: 1). During a leader change, an etcd member loses forwarded
                         requests and does not respond for seconds
          --seed S       seed for the requests (default: from the clock)
          --keep DIR     directory for logs and history. By default, they are kept only after a violation, in
                         artifacts/takeover
        """;

    public string Etcd { get; private init; } = "";

    public TimeSpan Length { get; private init; } = TimeSpan.FromMinutes(2);

    public int Clients { get; private init; } = 6;

    public TimeSpan TimeLimit { get; private init; } = TimeSpan.FromSeconds(1);

    public int Seed { get; private init; } = Environment.TickCount & 0xFFFFFF;

    public string? Keep { get; private init; }

    /// <summary>Parses the command line.</summary>
    /// <returns>Null if it is invalid.</returns>
    public static TakeoverOptions? Parse(ReadOnlySpan<string> words)
    {
        var options = new TakeoverOptions();
        for (; words.Length > 1; words = words[2..])
        {
            _ = double.TryParse(words[1], NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
            TakeoverOptions? next = (words[0], number) switch
            {
                ("--etcd", _) => options with { Etcd = Directory.Exists(words[1]) ? Path.Combine(words[1], "etcd") : words[1] },
                ("--minutes", > 0) => options with { Length = TimeSpan.FromMinutes(number) },
                ("--clients", > 0) => options with { Clients = (int)number },
                ("--patience", > 0) => options with { TimeLimit = TimeSpan.FromSeconds(number) },
                ("--seed", > 0) => options with { Seed = (int)number },
                ("--keep", _) => options with { Keep = words[1] },
                _ => null,
            };
            if (next is null)
            {
                return null;
            }

            options = next;
        }

        return words.Length == 0 ? options : null;
    }
}
