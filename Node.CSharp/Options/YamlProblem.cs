using YamlDotNet.Core;

namespace Kv.Node.Options;

internal sealed record YamlProblem(long Line, string Text)
{
    /// <summary>Prefers characters that are invisible in editors, because the parser's message would be misleading.</summary>
    public static YamlProblem Explain(string text, YamlException error)
    {
        var lines = text.Split('\n').Take((int)error.End.Line + 1).ToArray();
        var tab = Array.FindIndex(lines, line => line.AsSpan(0, line.Length - line.AsSpan().TrimStart().Length).Contains('\t'));
        var blank = Array.FindIndex(lines, line => line.Contains('\u00a0', StringComparison.Ordinal));
        return tab >= 0 ? new YamlProblem(tab + 1, "the line is indented with a tab; use spaces")
            : blank >= 0 ? new YamlProblem(blank + 1, "the line contains a non-breaking space; use a normal space")
            : new YamlProblem(error.End.Line, error.Message);
    }
}
