using Kv.Node.Console;
using Xunit;

namespace Kv.Node.Tests.Http;

/// <summary>Tests how the console's editor checks YAML.</summary>
public sealed class YamlCheckTests
{
    [Theory]
    [InlineData("a: 1\nb: [1, 2\n", 3, "did not find expected ',' or ']'")]
    [InlineData("a: [1\nb: 2\n", 1, "a bracket or quote is not closed")]
    [InlineData("x: 1\na: {b: 1\nc: 2\n", 2, "a bracket or quote is not closed")]
    [InlineData("a: 1\nb: 2\na: 3\n", 3, "duplicate key 'a'")]
    [InlineData("a: b: c\n", 1, "invalid mapping")]
    [InlineData("a:\n\tb: 1\n", 2, "invalid tab as indentation")]
    [InlineData("a: 1\n---\nb: }\n", 3, "")]
    public void An_error_names_its_line(string text, int line, string why)
    {
        var problem = ConsoleHttp.CheckYaml(text);

        Assert.Equal(line, problem.Line);
        Assert.Contains(why, problem.Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("just text")]
    [InlineData("a: |\r\n\r\n  text\r\nb: >\n\nc: 1")]
    [InlineData("a: &x 1\nb: *x\nc: {a: 1}\nd: {a: 1}\n")]
    [InlineData("a: 1\n---\na: 2\n")]
    public void Valid_texts_have_none(string text) => Assert.Null(ConsoleHttp.CheckYaml(text).Problem);
}
