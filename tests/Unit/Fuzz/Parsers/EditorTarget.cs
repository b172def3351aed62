using Kv.Node.Console;

namespace Fuzz.Parsers;

/// <summary>YAML that a user types in the console.</summary>
internal sealed class EditorTarget() : Target("editor")
{
    public override IEnumerable<string> Words => ["\n", "  ", "- ", ": ", "|", ">-", "|2", "&a ", "*a", "<<: ", "{", "}", "[", "]", "\"", "'", "#", "---", "...", "!!str ", "\t"];

    public override IEnumerable<byte[]> Corpus() =>
    [
        "a:\n    # comment\n    b:   1\n\n    c:\n    - x\n    -   y: |\n           text\n             more\n        z: 2\n"u8.ToArray(),
        "%YAML 1.2\n---\na: &x [1, 'two', \"three\\n\"]\nb: *x\n...\n---\n? c\n: !!str >-\n  folded\n  text\n"u8.ToArray(),
    ];

    public override Answer Run(byte[] input)
    {
        var text = Samples.Text(input);
        if (ConsoleHttp.CheckYaml(text).Problem is { } problem)
        {
            OracleException.Require(problem.Length > 0, "the message is empty");
            return Answer.Refused(problem);
        }

        return Answer.Accepted();
    }
}
