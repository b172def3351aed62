// Tests all kinds of damage for all types of files, and prints a table of the results.
using Damage;

if (Harness.XunitProgram.IsRequested(args))
{
    return Harness.XunitProgram.Run(args);
}

var share = 1;
var rounds = 60;
var only = "";
for (var i = 0; i < args.Length; i++)
{
    switch (args[i])
    {
        case "--share" when i + 1 < args.Length && int.TryParse(args[i + 1], out share) && share > 0:
            i++;
            break;
        case "--rounds" when i + 1 < args.Length && int.TryParse(args[i + 1], out rounds) && rounds >= 20:
            i++;
            break;
        case "--only" when i + 1 < args.Length:
            only = args[++i];
            break;
        default:
            Console.Error.WriteLine("""
                usage: damage.sh [--share N] [--rounds N] [--only TEXT]
                  --share N    test one in N flips, cuts and swaps
                  --rounds N   batches in the log, at least 20
                  --only TEXT  only the files with this text in their name in the table
                """);
            return 2;
    }
}

var subjects = Subjects.All(rounds).Where(subject => subject.Name.Contains(only, StringComparison.Ordinal)).ToList();
if (subjects.Count == 0)
{
    Console.Error.WriteLine($"no type of file has \"{only}\" in its name");
    return 2;
}

var table = new Table();
foreach (var subject in subjects)
{
    table.Run(subject, share);
    Console.Error.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {subject.Name}: {table.Cases} cases so far, {table.Count(Outcome.Wrong)} wrong");
}

Console.WriteLine(table);
Console.WriteLine("""
    exact: all data is available. cut: only unsynced data is missing, as after a crash. told: data is missing, and the
    log reports it. refused: the node does not start, and reports file, offset and solution. earlier: the newest records
    are missing without a trace. wrong: any other result.
    """);
foreach (var problem in table.Problems)
{
    Console.WriteLine(problem);
}

return table.Count(Outcome.Wrong) == 0 ? 0 : 1;
