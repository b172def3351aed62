using Kv.Node.Console;
using Xunit;

namespace Kv.Node.Tests.Http;

/// <summary>Tests how the console's editor checks and formats YAML.</summary>
public sealed class YamlCheckTests
{
    [Theory]
    [InlineData("a: 1\nb: [1, 2\n", 3, "did not find expected ',' or ']'")]
    [InlineData("a: [1\nb: 2\n", 1, "the '[' is not closed")]
    [InlineData("x: 1\na:\n  b: [1,\n    2\nc: 2\n", 3, "the '[' is not closed")]
    [InlineData("x: 1\na: {b: 1\nc: 2\n", 2, "the '{' is not closed")]
    [InlineData("a: 1\nb: 2\na: 3\n", 3, "duplicate key 'a'")]
    [InlineData("a: b: c\n", 1, "invalid mapping")]
    [InlineData("a:\n\tb: 1\n", 2, "the line is indented with a tab")]
    [InlineData("a: 1\n---\nb: }\n", 3, "")]
    public void An_error_names_its_line(string text, int line, string why)
    {
        var problem = YamlCheck.FindProblem(text);

        Assert.Equal(line, problem!.Line);
        Assert.Contains(why, problem.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("just text")]
    [InlineData("a: |\r\n  \r\n  text\r\nb: >\n  \nc: 1")]
    [InlineData("a: &x 1\nb: *x\nc: {a: 1}\nd: {a: 1}\n")]
    [InlineData("a: 1\n---\na: 2\n")]
    public void Valid_texts_have_none(string text) => Assert.Null(YamlCheck.FindProblem(text));

    [Theory]
    [InlineData("a:\n    # note\n    b:   01\n\n    c:\n    - x\n    -   d: 1\n        e: 2\n", "a:\n  # note\n  b:   01\n\n  c:\n  - x\n  - d: 1\n    e: 2\n")]
    [InlineData("a: |\n     text\n       more\n\nb: 1\n", "a: |\n  text\n    more\n\nb: 1\n")]
    [InlineData("- - a\n  -    b\n", "- - a\n  - b\n")]
    public void Formatting_indents_by_two_and_keeps_everything_else(string text, string formatted) =>
        Assert.Equal(formatted, YamlCheck.Format(text));

    /// <summary>Other indentation would change the content of these texts.</summary>
    [Theory]
    [InlineData("a: |4\n      text\n")]
    [InlineData("a:\n    b: 'x\n      -   y'\n")]
    public void Texts_that_formatting_would_change_stay_as_they_are(string text) => Assert.Equal(text, YamlCheck.Format(text));
}
