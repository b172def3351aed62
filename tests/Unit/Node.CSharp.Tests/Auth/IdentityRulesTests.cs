using System.Text;
using Kv.Node.Api.Identity;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Auth;

public sealed class IdentityRulesTests
{
    private const string Valid = """
        issuers:
          - url: https://token.actions.githubusercontent.com/
            audience: kv
            users:
              deploy:
                repository_id: 456789 # shop/config
                ref: [main, "next"]
        """;

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_file_from_Windows_is_read(string encoding)
    {
        var issuer = new IdentityRules("a.yaml").Parse(Encoding.GetEncoding(encoding).GetBytes("\ufeff" + $"---\n{Valid}\n---\n".ReplaceLineEndings(" \r\n")))["https://token.actions.githubusercontent.com"];
        Assert.Equal(["repository_id=456789", "ref=main,next"], Assert.Single(issuer.Users["deploy"]).Select(claim => $"{claim.Name}={string.Join(',', claim.Values)}"));
    }

    [Theory]
    [InlineData("    audience: kv\n", "", "(2): audience is missing")]
    [InlineData("audience: kv", "audience: []", "audience needs a value")]
    [InlineData("audience: kv", "audience: “kv”", "typographic quote")]
    [InlineData("repository_id", "repository", "could admit strangers")]
    [InlineData("repository_id", "sub", "could admit strangers")]
    [InlineData("token.actions.githubusercontent.com", "gitlab.com", "add one of the claims project_id, namespace_id")]
    [InlineData("456789", "shop/config", "must be a number")]
    [InlineData("456789", "", "(6): repository_id must be text")]
    [InlineData("main", "release/*", "wildcards")]
    [InlineData("        ref", "    ref", "(7): unknown key \"ref\"")]
    [InlineData("        ref", "      ref", "the rule for ref must contain keys")]
    [InlineData("ref:", "repository_id:", "more than once")]
    [InlineData("deploy", "root", "root cannot log in")]
    [InlineData("https:", "http:", "https URL")]
    [InlineData("issuers:", "issuers:\n  - {url: 'https://other.example', audience: kv, users: {a: {team: x}}}", "add one of the claims sub,")]
    [InlineData("issuers:", "issuers:\n  - {url: 'https://token.actions.githubusercontent.com', audience: b, users: {}}", "listed twice")]
    [InlineData("issuers:", "<<: base\nissuers:", "unknown key \"<<\"")]
    [InlineData("issuers:", "issuers:\n  - {url: 'https://git.example', audience: kv, users: {a: {sub: 'project_path:a/b'}}}", "claims project_id,")]
    [InlineData("issuers:", "issuers:\n  - {url: 'https://git.example', audience: kv, users: {a: {project_id: a/b}}}", "must be a number")]
    [InlineData("issuers:", "issuers: []\n---\nissuers:", "(3): only one YAML document")]
    [InlineData(Valid, "", "issuers is missing")]
    public void A_mistake_is_an_error(string correct, string wrong, string error) => Assert.Contains(
        error, Assert.Throws<OptionsException>(() => new IdentityRules("a.yaml").Parse(Encoding.UTF8.GetBytes(Valid.Replace(correct, wrong)))).Message);
}
