using Kv.Common.Options;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace PSModule.Tests.Connections;

public sealed class ClusterResolverTests
{
    [Theory]
    [InlineData(null, "prod", "", "https://p:1 prod.crt")]
    [InlineData(null, "public", "", "https://w:1")]
    [InlineData(null, "mixed", "", "http://m:1 HTTPS://m:2")]
    [InlineData(null, "http://prod", "", "http://prod")]
    [InlineData(null, "prod:2379", "ETCDCTL_CACERT=ca.crt", "prod:2379 ca.crt")]
    [InlineData(null, "prod dev", "", "prod dev")]
    [InlineData(null, "dev", "ETCDCTL_CACERT=ca.crt", "http://d:1")]
    [InlineData(null, "dev.kvprofile", "", "http://d:1")]
    [InlineData("dev", "", "ETCDCTL_PROFILE=prod", "http://d:1")]
    [InlineData(null, "other", "ETCDCTL_PROFILE=prod", "other")]
    [InlineData(null, "", "ETCDCTL_PROFILE=prod ETCDCTL_ENDPOINTS=other ETCDCTL_CACERT=ca.crt", "https://p:1 prod.crt")]
    [InlineData(null, "", "ETCDCTL_ENDPOINTS=prod", "prod")]
    [InlineData(null, "", "", null)]
    public void Arguments_and_variables_select_one_cluster(
        string? name, string given, string variables, string? expected)
    {
        var target = Resolver(variables)
            .Resolve(name, given.Split(' ', StringSplitOptions.RemoveEmptyEntries), null);
        Assert.Equal(expected, target is null ? null : Describe(target));
    }

    [Fact]
    public void An_unknown_profile_is_not_replaced_by_other_endpoints() => Assert.Throws<KvConnectionException>(
        () => Resolver("ETCDCTL_PROFILE=typo ETCDCTL_ENDPOINTS=other").Resolve(null, [], null));

    [Theory]
    [InlineData("", "http://local:1")]
    [InlineData("ETCDCTL_PROFILE=dev", "http://d:1")]
    [InlineData("ETCDCTL_ENDPOINTS=other", "other")]
    [InlineData("ETCDCTL_PROFILE= ETCDCTL_ENDPOINTS=other", "other")]
    public void The_variables_outrank_a_local_cluster(string variables, string expected) => Assert.Equal(
        expected, Describe(Resolver(variables).Resolve(null, [], new(["http://local:1"], null))!));

    [Theory]
    [InlineData("ETCDCTL_PROFILE=")]
    [InlineData("ETCDCTL_ENDPOINTS=")]
    public void An_empty_variable_selects_no_default(string variables) =>
        Assert.Throws<KvConnectionException>(() => Resolver(variables).Resolve(null, [], null));

    private static string Describe(ClusterTarget target) =>
        $"{string.Join(' ', target.Endpoints)} {target.AuthorityFile}".Trim();

    private static ClusterResolver Resolver(string variables) => new(
        name => variables.Split(' ')
            .Select(static pair => pair.Split('='))
            .FirstOrDefault(pair => pair[0] == name)?[1],
        static name => name switch
        {
            "prod" => new ClusterProfile(["https://p:1"], 1, "prod.crt"),
            "public" => new ClusterProfile(["https://w:1"], 3, null),
            "mixed" => new ClusterProfile(["http://m:1", "HTTPS://m:2"], 4, null),
            "dev" or "dev.kvprofile" => new ClusterProfile(["http://d:1"], 2, null),
            _ => null,
        });
}
