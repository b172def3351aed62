using System.Text;
using System.Text.Json;
using Harness;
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
        var issuer = new IdentityRules("a.yaml").Parse(Encoding.GetEncoding(encoding).GetBytes("\ufeff" + $"---\n{Valid}\n---\n".ReplaceLineEndings(" \r\n")))[0];
        Assert.Equal(["repository_id=456789", "ref=main,next"], Assert.Single(issuer.Users["deploy"]).Select(claim => $"{claim.Name}={string.Join(',', claim.Values)}"));
    }

    [Theory]
    [InlineData("vstoken.dev.azure.com/1", "prj_id: a, def_id: 1, rpo_id: a/b", "^$")]
    [InlineData("vstoken.dev.azure.com/1", "sub: 'sc://a/b/c'", "^$")]
    [InlineData("vstoken.dev.azure.com/1", "sub: 'p://a/b/c', rpo_ref: main", "other repositories")]
    [InlineData("api.bitbucket.org/2.0/workspaces/a", "repositoryUuid: '{1}'", "^$")]
    [InlineData("gitlab.example.test", "project_path: a/b", "neither sub nor an id")]
    [InlineData("gitlab.example.test", "project_id: a/b", "only by its name")]
    [InlineData("github.example.test", "sub: 'repo:a/b:ref:main'", "only by its name")]
    [InlineData("github.example.test", "sub: 'repo:a/b:ref:main', repository_id: 7", "^$")]
    public void The_rules_of_other_issuers_load_and_weak_ones_cause_a_warning(
        string url, string rule, string warning)
    {
        var rules = new IdentityRules("a.yaml");
        var text = $$"""issuers: [{url: "https://{{url}}", audience: kv, users: {a: { {{rule}} } } }]""";
        Assert.Single(rules.Parse(Encoding.UTF8.GetBytes(text)));
        Assert.Matches(warning, string.Concat(rules.Warnings));
    }

    [Theory]
    [InlineData("gitlab.com", "pipeline_source", "parent_pipeline")]
    [InlineData("vstoken.dev.azure.com", "rpo_id", "shop/other")]
    public void The_documented_rules_refuse_child_pipelines_and_other_repositories(
        string host, string claim, string value)
    {
        var page = File.ReadAllText($"{DocsPage.Repository}/docs/identities.md");
        var rules = new IdentityRules("a.yaml");
        var issuers = rules.Parse(Encoding.UTF8.GetBytes(page.Split("## Platforms")[1].Split("```")[1][4..]));
        var rule = issuers.Single(issuer => issuer.Source.Url.Contains(host)).Users["deploy"][0];
        var token = rule.ToDictionary(one => one.Name, one => one.Values[0]);
        token[claim] = value;

        Assert.Equal(
            $"{claim} is \"{value}\"", Claims.Parse(JsonSerializer.Serialize(token)).FindMismatch(rule));
        Assert.Empty(rules.Warnings);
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
    [InlineData("issuers:", "issuers:\n  - {url: 'https://other.example', audience: kv, users: {a: {aud: kv}}}", "admit every token")]
    [InlineData("issuers:", "<<: base\nissuers:", "unknown key \"<<\"")]
    [InlineData("issuers:", "issuers: []\n---\nissuers:", "(3): only one YAML document")]
    [InlineData(Valid, "", "the file needs issuers or kerberos")]
    public void A_mistake_is_an_error(string correct, string wrong, string error) => Assert.Contains(
        error, Assert.Throws<OptionsException>(() => new IdentityRules("a.yaml").Parse(Encoding.UTF8.GetBytes(Valid.Replace(correct, wrong)))).Message);
}
