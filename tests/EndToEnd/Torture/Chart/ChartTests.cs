using Harness;
using Kv.Client;
using Xunit;

namespace Torture.Chart;

[Trait("Tier", "chart")]
[Collection(nameof(TestHosts))]
public sealed class ChartTests(ControlPlane kubernetes) : IClassFixture<ControlPlane>
{
    private const string Chart = "./deploy/helm/kv --set image=kvnode,secret=kv";

    [Theory]
    [InlineData("init: true")]
    [InlineData("""
        replicas: 1
        clusterDomain: example.test
        imagePullSecrets: [{name: registry}]
        storage: {size: 1Ti, className: fast}
        service: {type: LoadBalancer, annotations: {a: "true"}, hosts: ["*.example.test", "::1"]}
        backup: {to: "s3://bucket/a: #b?endpoint=https://s3.example.test", claim: "1", credentialsSecret: "2", keySecret: "3"}
        restore: {from: /backup/kv, at: 2026-12-22T13:05:00Z}
        identities: "issuers: [{bearer-token-file: token}]"
        oneMemberPerMachine: false
        nodeSelector: {disk: ssd}
        tolerations: [{operator: Exists}]
        priorityClassName: high
        serviceAccountName: kv
        podAnnotations: {port: "2381"}
        extraArgs: [--log-level=debug]
        extraEnv: [{name: TZ, value: UTC}]
        extraVolumes: [{name: tls, secret: {secretName: tls}}]
        extraVolumeMounts: [{name: tls, mountPath: /tls}]
        """)]
    public async Task Helm_and_the_api_server_accept_the_chart(string values)
    {
        await File.WriteAllTextAsync($"{kubernetes.Prod.Home}/valid.yaml", values);

        var created = await kubernetes.Prod.RunAsync($"""
            helm lint --strict --quiet {Chart} -f valid.yaml >&2
            helm template valid {Chart} -f valid.yaml | kubectl create --dry-run=server --validate=strict --warnings-as-errors -o name -f - | cut -d/ -f1 | sort | xargs
            """);

        Assert.Equal("configmap job.batch poddisruptionbudget.policy service service statefulset.apps\n", created);
    }

    [Theory]
    [InlineData("kv", "image=", "set image")]
    [InlineData("kv", "secret=", "set secret")]
    [InlineData("kv", "replicaCount=5", "'replicaCount' not allowed")]
    [InlineData("kv", "replicas=0", "/replicas")]
    [InlineData("kv", "backup.to=/tmp/kv", "/backup/to")]
    [InlineData("kv", "backup.to=/backup/kv", "requires backup.claim")]
    [InlineData("kv", "init=true,restore.from=s3://b/kv", "cannot be used together")]
    [InlineData("kv", "backup.to=s3://b/kv,restore.from=s3://b/kv", "needs its own backup")]
    [InlineData("kv", "recoverFrom=kv-3", "the pod of a member")]
    [InlineData("kv", "identities=identities.yaml", "use --set-file")]
    [InlineData("kv.prod", "init=true", "part of host names")]
    public async Task Wrong_values_are_rejected(string release, string values, string error)
    {
        var result = await kubernetes.Prod.TryAsync($"helm template {release} {Chart} --set {values}");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("extraArgs={--log-level=debug}", "/etc/kv/kv.key")]
    [InlineData("extraArgs={--peer-cert-file=/tls/peer.crt}", "/etc/kv/kv.key")]
    [InlineData("extraEnv[0].name=ETCDCTL_USER,extraEnv[0].value=anna", "/etc/kv/kv.key")]
    [InlineData("extraEnv[0].name=ETCDCTL_CACERT,extraEnv[0].value=/tls/ca.crt", "/tls/ca.crt")]
    [InlineData("extraEnv[0].name=ETCDCTL_ENDPOINTS,extraEnv[0].value=other:2379", "")]
    [InlineData("extraEnv[0].name=ETCD_CERT_FILE,extraEnv[0].value=/tls/tls.crt", "")]
    [InlineData("extraArgs={--cert-file=/tls/tls.crt}", "")]
    [InlineData("extraArgs={--auto-tls}", "")]
    public async Task Kvctl_trusts_the_cluster_key_unless_the_values_choose_other_certificates_or_endpoints(
        string values, string authority) => Assert.Equal(authority, await kubernetes.Prod.RunAsync($$"""
            helm template kv {{Chart}} --set '{{values}}' --show-only templates/members.yaml |
              kubectl create --dry-run=server -f - -o 'jsonpath={..env[?(@.name=="ETCDCTL_CACERT")].value}'
            """));

    [Theory]
    [InlineData("replicas=3", true)]
    [InlineData("extraEnv[0].name=ETCD_AUDIT_LOG,extraEnv[0].value=/dev/stdout", false)]
    public async Task Members_write_an_audit_log_unless_a_variable_names_another(string values, bool hasFlag)
    {
        var text = await kubernetes.Prod.RunAsync($"helm template kv {Chart} --set '{values}'");

        Assert.Equal(hasFlag, text.Contains("--audit-log=/data/audit.log", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_subchart_leaves_the_release_name_to_its_parent_unless_it_may_already_have_it() => Assert.Equal(
        "shop-kv shop-members\nstore store-members\nshop shop-members\nshop shop-members\n",
        await kubernetes.Prod.RunAsync("""
            mkdir -p shop/charts && cp -rL deploy/helm/kv shop/charts
            printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' >shop/Chart.yaml
            services() { helm template shop ./shop --dry-run=server --take-ownership --set kv.image=kvnode,kv.secret=kv "$@" | kubectl create --dry-run=client -o name -f - | sed -n 's|^service/||p' | sort | xargs; }
            services
            services --set kv.fullnameOverride=store
            services --dry-run=client
            { kubectl create service clusterip shop --tcp=2379 && kubectl label service/shop app.kubernetes.io/name=kv; } >&2
            services
            kubectl delete service/shop >&2
            """));

    [Fact]
    public async Task The_chart_has_the_version_of_the_programs() => Assert.Contains(
        $"\nversion: {typeof(ChartTests).Assembly.GetName().Version!.ToString(3)}\n",
        await kubernetes.Prod.RunAsync("helm show chart ./deploy/helm/kv"));

    [Fact]
    public async Task All_clients_log_in_with_the_token_of_the_right_service_account()
    {
        using var cluster = new IdentityCluster();
        var issuer = await kubernetes.Prod.RunAsync($$"""
            cd {{cluster.Folder}}
            for account in shop other; do kubectl create serviceaccount $account >&2; kubectl create token $account --audience kv-production >$account; done
            kubectl create token shop >token
            kubectl config view -o jsonpath={..server}
            """);
        cluster.Write("identities.yaml", File.ReadAllText($"{DocsPage.Repository}/docs/identities.md").Split("```yaml\n")[1].Split("```")[0]
            .Replace("https://kubernetes.default.svc.cluster.local", issuer)
            .Replace("ca.crt", kubernetes.AuthorityFile));
        await cluster.StartAsync();

        foreach (var (file, refusal) in new[] { ("shop", null), ("other", "sub is \"system:serviceaccount:prod:other\""), ("token", $"aud is \"{issuer}\"") })
        {
            var source = $"file:{cluster.Folder}/{file}";
            using var library = new KvClient($"{cluster.ConnectionString};User=deploy;Identity={source}");
            var kvctl = await KvCtl.TryAsync(
                [.. cluster.Flags, "--user=deploy", $"--identity={source}", "put", "app/kvctl", "x"]);
            var module = await Command.RunAsync("dotnet", Pwsh.Arguments(
                $"try {{ $null = Connect-KvCluster {cluster.Nodes[0].ClientUrl} -CACertificateFile {cluster.AuthorityFile} -User deploy -Identity {source}; Set-KvKey app/module x; 'OK' }} catch {{ \"$_\" }}"));
            Assert.All(
                [(await Record.ExceptionAsync(() => library.PutAsync("app/library", "x")))?.Message ?? "OK", kvctl.Output + kvctl.Error, module],
                result => Assert.Contains(refusal is null ? "OK" : "authentication failed", result));
            await cluster.Nodes[0].Process!.WhenLoggedAsync(refusal ?? "loaded the keys");
        }
    }
}
