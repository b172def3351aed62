using System.Text;
using Harness;
using Kv.Common.Net;
using Kv.Node.Api.Identity;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Options;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Kv.Node.Tests.Auth;

public sealed class DomainRulesTests
{
    private const string Admins = "S-1-5-21-1-2-3-1101";
    private const string Servers = "S-1-5-21-1-2-3-1102";

    private const string Valid = """
        kerberos:
          keytab: kv.keytab
          users:
            deploy: {principal: svc-deploy@CORP.EXAMPLE}
            ops: {group: CORP\Kv Admins, allow-root: true}
            web:
              - group: S-1-5-21-1-2-3-1102
              - principal: WEB9$@CORP.EXAMPLE
        """;

    private readonly FakeTimeProvider _clock = new();
    private string? _adminsSid = Admins;

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_file_from_Windows_gives_the_same_rules(string encoding)
    {
        var rules = new IdentityRules("a.yaml");
        Assert.Empty(
            rules.Parse(
                Encoding.GetEncoding(encoding).GetBytes($"\ufeff{Valid}".ReplaceLineEndings(" \r\n"))));
        Assert.Equal(Parse(Valid).Rules, rules.Kerberos!.Rules);
    }

    [Fact]
    public void The_documented_rules_are_valid()
    {
        var page = File.ReadAllText($"{DocsPage.Repository}/docs/domain-logins.md");
        Assert.NotEmpty(Parse(page.Split("```yaml")[1].Split("```")[0]).Rules);
    }

    [Theory]
    [InlineData("svc-deploy@CORP.EXAMPLE", "svc-deploy", "(4): a principal must be written as NAME@REALM")]
    [InlineData("svc-deploy@CORP.EXAMPLE", @"CORP\svc-deploy", "NAME@REALM")]
    [InlineData("svc-deploy@", "svc-*@", "cannot have wildcards")]
    [InlineData(@"CORP\Kv Admins", "Kv Admins", @"DOMAIN\NAME")]
    [InlineData(@"CORP\Kv Admins", @"CORP\\Kv Admins", @"DOMAIN\NAME")]
    [InlineData(Servers, "S-1-1-0", "the SID of a domain group")]
    [InlineData(Servers, "S-1-5-21-1-2-3", "the SID of a domain group")]
    [InlineData("allow-root: true", "allow-root: maybe", "must be true or false")]
    [InlineData("allow-root: true", "allow_root: true", "unknown key \"allow_root\"")]
    [InlineData("allow-root: true", "principal: a@B", "needs either principal or group")]
    [InlineData("{principal: svc-deploy@CORP.EXAMPLE}", "{}", "needs either principal or group")]
    [InlineData("deploy:", "root:", "the rule for root needs allow-root: true")]
    [InlineData("principal: WEB9$@CORP.EXAMPLE", $"group: {Servers}", "more than one rule")]
    public void A_mistake_is_an_error(string correct, string wrong, string error) =>
        Assert.Contains(
            error, Assert.Throws<OptionsException>(() => Parse(Valid.Replace(correct, wrong))).Message);

    [Theory]
    [InlineData("SVC-Deploy@corp.example", Admins, "", "deploy")]
    [InlineData("svc-deploy@CORP.EXAMPLE", Admins, "ops", "ops")]
    [InlineData("svc-deploy@CORP.EXAMPLE", null, "", "deploy")]
    [InlineData("svc-deploy@OTHER.EXAMPLE", "", "", "refused")]
    [InlineData("anna@CORP.EXAMPLE", $"{Servers} {Admins}", "", "ops")]
    [InlineData("anna@CORP.EXAMPLE", $"{Servers} {Admins}", "web", "web")]
    [InlineData("anna@CORP.EXAMPLE", Admins, "OPS", "refused")]
    [InlineData("anna@CORP.EXAMPLE", null, "", "unavailable")]
    [InlineData("anna@CORP.EXAMPLE", null, "deploy", "refused")]
    [InlineData("web9$@CORP.EXAMPLE", "", "", "web")]
    public async Task The_first_matching_rule_decides(
        string principal, string? groups, string user, string result) =>
        Assert.Equal(result, Decide(await NewDomainAsync(), principal, groups, user));

    [Fact]
    public async Task An_unknown_group_makes_later_rules_unavailable_until_a_lookup_succeeds()
    {
        _adminsSid = null;
        var domain = await NewDomainAsync();
        Assert.Equal("unavailable", Decide(domain, "web1$@CORP.EXAMPLE", Servers));
        Assert.Equal("web", Decide(domain, "web1$@CORP.EXAMPLE", Servers, "web"));

        _adminsSid = Admins;
        _clock.Advance(TimeSpan.FromSeconds(10));
        await domain.RefreshAsync();
        Assert.Equal("web", Decide(domain, "web1$@CORP.EXAMPLE", Servers));
    }

    [Fact]
    public async Task A_known_SID_outlasts_failed_lookups_and_a_new_file_for_a_day()
    {
        var first = await NewDomainAsync();
        var problems = first.Problems;
        _adminsSid = null;
        _clock.Advance(TimeSpan.FromHours(23));
        var domain = await NewDomainAsync(first);
        Assert.Equal(("ops", problems + 1), (Decide(domain, "anna@CORP.EXAMPLE", Admins), domain.Problems));

        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal("unavailable", Decide(domain, "anna@CORP.EXAMPLE", Admins));
    }

    [Theory]
    [InlineData("ops", @"corp\kv admins", 1, true)]
    [InlineData("ops", @"CORP\Kv Admins", 0, false)]
    [InlineData("ops", @"CORP\Former Admins", 1, false)]
    [InlineData("web", @"CORP\Kv Admins", 1, false)]
    public async Task A_login_needs_its_rule_and_ends_at_its_time(
        string user, string rule, int left, bool isValid)
    {
        var now = _clock.GetUtcNow();
        var token = new DomainToken(user, "anna@CORP.EXAMPLE", rule, now.ToUnixTimeSeconds() + left);
        Assert.Equal(isValid, DomainLogin.Of(token, await NewDomainAsync(), now) is not null);
        Assert.Null(DomainLogin.Of(token, domain: null, now));
    }

    [Fact]
    public void The_table_of_logins_ignores_replays_and_drops_the_oldest_logins()
    {
        var logins = new IssuedLogins(_clock, countMax: 2);
        Add("first", ticket: 1);
        Add("replay", ticket: 1);
        Assert.Equal("first", Known());
        Add("second", ticket: 2);
        Add("third", ticket: 3);
        Assert.Equal("second third", Known());
        _clock.Advance(TimeSpan.FromMinutes(61));
        Add("first", ticket: 4);
        Assert.Equal("first", Known());

        void Add(string token, byte ticket) =>
            logins.Add(IssuedLogins.DigestOf(token, [ticket, .. new byte[31]]));

        string Known() => string.Join(' ', "first replay second third".Split(' ').Where(logins.Contains));
    }

    private static KerberosRules Parse(string text)
    {
        var rules = new IdentityRules("a.yaml");
        rules.Parse(Encoding.UTF8.GetBytes(text));
        return rules.Kerberos!;
    }

    private static string Decide(Domain domain, string principal, string? groups, string user = "")
    {
        try
        {
            return domain.Match(new(principal, groups?.Split(' ').ToHashSet(), Life: null), user).User;
        }
        catch (KerberosException refusal)
        {
            return refusal.IsUnavailable ? "unavailable" : "refused";
        }
    }

    private async Task<Domain> NewDomainAsync(Domain? previous = null)
    {
        var domain = new Domain(Parse(Valid), previous, _ => _adminsSid, _clock, NullLogger.Instance);
        await domain.RefreshAsync();
        return domain;
    }
}
