// Parses docs/recovery.md into sections with blocks of commands and their hosts.
using System.Text.RegularExpressions;
using Harness;

namespace ServerTests.Recovery;

/// <summary>A block of commands.</summary>
/// <param name="Host">The number of the host, from 0.</param>
/// <param name="Commands">The shell commands.</param>
internal sealed record RecoveryBlock(int Host, string Commands);

internal static partial class RecoveryPage
{
    /// <summary>The blocks of all sections that contain commands.</summary>
    public static IReadOnlyDictionary<string, IReadOnlyList<RecoveryBlock>> Sections { get; } = Read();

    private static Dictionary<string, IReadOnlyList<RecoveryBlock>> Read()
    {
        var text = File.ReadAllText(Path.Combine(Tools.Scripts, "../docs/recovery.md"));
        var sections = new Dictionary<string, IReadOnlyList<RecoveryBlock>>();
        foreach (var section in text.Split("\n## ")[1..])
        {
            var blocks = Block().Matches(section)
                .Select(match => new RecoveryBlock(match.Groups[1].Value[0] - '1', match.Groups[2].Value))
                .ToArray();
            if (blocks.Length > 0)
            {
                sections.Add(section[..section.IndexOf('\n')], blocks);
            }
        }

        return sections;
    }

    [GeneratedRegex("^```sh n([1-3])\n(.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
