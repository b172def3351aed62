using Harness;
using Xunit;

namespace ServerTests.Scripts;

/// <summary>Runs scripts and documented commands as users type them, with the default ports and directories. Each line must
/// succeed. sandbox.sh defines <c>healthy</c> and <c>documented</c>.</summary>
[Trait("Tier", "system")]
public sealed class ScriptTests
{
    [Theory]
    [InlineData("scripts/run-node.sh")]
    [InlineData("dotnet pwsh scripts/run-node.ps1")]
    [Trait("Tier", "ci")]
    public Task The_quick_start_works(string start) => RunAsync($"""
        {start} &
        healthy 2379
        eval "$(documented README.md 'kvctl put')" | grep hello
        dotnet pwsh -Command "$(documented README.md Import-Module)" | grep hello
        curl -fsSL http://127.0.0.1:2379/console http://127.0.0.1:2379/v2/keys >/dev/null
        test -d default.kv/member
        """);

    [Fact]
    [Trait("Tier", "ci")]
    public Task The_cluster_of_the_quick_start_has_three_members() => RunAsync("""
        dotnet pwsh -Command '
          $ErrorActionPreference = "Stop"; Import-Module ./artifacts/Kv/Kv.psd1
          . ./tests/Support/Harness/timeouts.ps1
          '"$(documented README.md New-KvCluster)" | grep -o 'demo-n[0-9]' | sort -u | wc -l | grep -x 3
        """);

    [Fact]
    public Task The_documented_flags_avoid_ports_that_are_in_use() => RunAsync("""
        scripts/run-node.sh --data-dir other.kv &
        healthy 2379
        scripts/run-node.sh && exit 1
        eval "$(documented docs/install.md --listen-peer-urls)" &
        healthy 4379
        """);

    [Fact]
    public Task Flags_reach_the_node_unchanged() => RunAsync("""
        ln -sf /bin/echo artifacts/kvnode/kvnode
        for flags in --one '--a a=http://a:1,b=http://b:1 --b=http://a:1,http://b:1 --c 8GB --d 010 --e=10.0.0.1'; do
          scripts/run-node.sh $flags | diff - <(echo $flags)
          dotnet pwsh -Command "./scripts/run-node.ps1 $flags" | diff - <(echo $flags)
        done
        """);

    [Theory]
    [InlineData("scripts/run-cluster.sh", "cluster.kv")]
    [InlineData("dotnet pwsh scripts/run-cluster.ps1", "cluster.kv")]
    [InlineData("dotnet pwsh scripts/run-cluster.ps1 'my cluster'", "my cluster")]
    public Task A_cluster_of_three_starts(string start, string directory) => RunAsync($"""
        {start} &
        for port in 2379 22379 32379; do healthy $port; done
        test -d '{directory}/node3/member'
        """);

    [Fact]
    public Task Members_try_every_address_of_a_name() => RunAsync("""
        printf '::1 both\n127.0.0.1 both\n' >>/etc/hosts
        for n in 1 2; do
          artifacts/kvnode/kvnode --name n$n --initial-cluster n1=http://both:12380,n2=http://both:22380 \
            --listen-peer-urls http://127.0.0.1:${n}2380 --initial-advertise-peer-urls http://both:${n}2380 \
            --listen-client-urls http://127.0.0.1:${n}2379 --advertise-client-urls http://127.0.0.1:${n}2379 &
        done
        healthy 12379
        """);

    /// <summary>SELinux's policies give the type bin_t to everything below /usr/local/bin.</summary>
    [Fact]
    public Task The_program_is_in_a_folder_from_which_SELinux_starts_services() => RunAsync("""
        scripts/install-service.sh
        program=$(sed -n 's/^ExecStart=\([^ ]*\).*/\1/p' /etc/systemd/system/kvnode.service)
        readlink -f "$program" | grep ^/usr/local/bin/
        test /usr/local/bin/kvnode -ef "$program"
        kvctl put greeting hello
        """);

    [Theory]
    [InlineData("scripts/install-service.sh", "--config", "--uninstall")]
    [InlineData("dotnet pwsh scripts/install-service.ps1", "-Config", "-Uninstall")]
    public Task The_service_is_installed_updated_and_uninstalled(string script, string config, string uninstall) => RunAsync($"""
        umask 077
        {script}
        kvctl put greeting hello
        mount -t tmpfs share /mnt
        documented docs/backups.md '-o kvnode' | sed 's/^sudo //' | sh -e
        echo 'backup-to: /mnt/backup/kv' >>/etc/kvnode/kvnode.yaml
        {script} {config} /etc/kvnode/kvnode.yaml
        until curl -s --noproxy '*' http://127.0.0.1:2379/kv/backup | grep -E '"latest":"|Read-only'; do sleep 0.2; done
        kvnode backup verify /mnt/backup/kv
        kvctl get greeting | grep hello
        {script} {uninstall}
        for gone in /run/kvnode.pid /usr/local/bin/kvnode.d /etc/systemd/system/kvnode.service; do
          test ! -e $gone
        done
        test ! -L /usr/local/bin/kvctl
        ls /etc/kvnode/kvnode.yaml /var/lib/kvnode/data/member
        {script} {uninstall}
        """);

    [Fact]
    public Task A_folder_with_a_cluster_key_works_for_the_installer_and_for_cloud_config() => RunAsync("""
        PATH=$PATH:$PWD/artifacts/kvnode
        eval "$(documented docs/security.md 'cluster-key kv.key')"
        scripts/new-cluster-config.sh -o plan -k kv.key localhost
        scripts/install-service.sh --no-start --config plan/localhost
        scripts/install-service.sh --no-start --cluster-key-file ca.crt && exit 1
        test "$(stat -c '%U %a' /etc/kvnode/kv.key)" = 'kvnode 600'
        cp -r plan/localhost /var/lib/kvnode
        chown -R kvnode /var/lib/kvnode
        unset "${!ETCD_@}"
        for unit in /etc/systemd/system/kvnode.service plan/localhost/kvnode.service; do
          env -C / setpriv --reuid kvnode --regid kvnode --clear-groups $(sed -n 's/^ExecStart=//p' $unit) &
          kvnode init --cluster-key-file kv.key localhost <<<secret
          kvctl --endpoints https://localhost:2379 --cacert /etc/kvnode/ca.crt --user root:secret put k $unit --prev-kv >previous
          kill $!
          wait $!
        done
        grep /etc/systemd previous
        """);

    [Fact]
    public Task The_installer_changes_only_the_given_settings() => RunAsync("""
        artifacts/kvnode/kvnode cluster-key kv.key
        scripts/install-service.sh --no-start --join a,b && exit 1
        scripts/install-service.sh --no-start --join a,b --cluster-key-file kv.key
        grep -x 'data-dir: /var/lib/kvnode/data' /etc/kvnode/kvnode.yaml
        printf 'join:\n- a\n- b\n# A fast disk\ndata-dir: /var/lib/kv' >/etc/kvnode/kvnode.yaml
        for _ in 1 2; do scripts/install-service.sh --no-start --join '[::1],c' --host c --cluster-key-file /etc/kvnode/kv.key; done
        printf '%s\n' '# A fast disk' 'data-dir: /var/lib/kv' 'host: c' 'join: "[::1],c"' \
          'cluster-key-file: /etc/kvnode/kv.key' | diff - /etc/kvnode/kvnode.yaml
        """);

    [Fact]
    public Task The_replay_demo_runs_and_deletes_no_other_files() => RunAsync("""
        scripts/show-replay.sh | grep 'all with the same result'
        scripts/show-replay.sh docs && exit 1
        test -e docs/replay.md
        """);

    [Fact]
    public Task The_shell_commands_of_the_manual_work() => RunAsync("""
        ip address add 10.0.0.1/32 dev lo
        PATH=$PWD/artifacts/kvnode:$PATH
        kvnode --data-dir /var/lib/kvnode/data \
          --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.0.1:2379 &
        healthy 2379
        eval "$(documented docs/api.md /v3/kv/put)" | grep aGVsbG8=
        eval "$(documented docs/discovery.md /new)" | grep _etcd/registry
        eval "$(documented docs/discovery.md new-cluster-config.sh)"
        grep _etcd/registry config/core-03.user-data
        eval "$(documented docs/backups.md 'snapshot status')"
        cp backup.db store.db
        NOW=$(date -u +%FT%TZ)
        eval "$(documented docs/from-etcd.md 'restore store.db')"
        ln -s /bin/true deploy.sh
        eval "$(documented docs/kvctl.md 'kvctl lock')"
        kvctl() { printf 'secret\nsecret\n' | command kvctl "$@"; }
        eval "$(documented docs/security.md 'auth enable')"
        kill $!
        wait $!
        eval "$(documented docs/replay.md 'replay /var')"
        """);

    [Fact]
    public Task The_PowerShell_commands_of_the_manual_work() => RunAsync("""
        printf 'Key,Value\napp/color,blue\n' >settings.csv
        {
          echo '$ErrorActionPreference = "Stop"; $ConfirmPreference = "None"; Import-Module ./artifacts/Kv/Kv.psd1'
          echo '. ./tests/Support/Harness/timeouts.ps1'
          documented docs/powershell.md 'New-KvCluster -Count'
          echo 'Get-KvNode | Start-KvNode | Wait-KvCluster; Connect-KvCluster'
          for text in Import-Csv -Drive -IfModRevision Invoke-KvTransaction Use-KvLock \
            Export-KvKey -IfAbsent Save-KvSnapshot; do
            documented docs/powershell.md $text
          done
        } >page.ps1
        dotnet pwsh page.ps1
        grep blue app.yaml
        """);

    /// <summary>A function replaces the compiler, whose output PackageTests checks.</summary>
    [Fact]
    public Task The_module_is_packaged_and_installed() => RunAsync("""
        dotnet pwsh -Command '
          function dotnet { if (-not (Test-Path $args[-1])) { Copy-Item artifacts/Kv $args[-1] -Recurse } }
          '"$(documented docs/powershell.md package-module.ps1)"
        ls ~/.local/share/powershell/Modules/Kv/*/Kv.psd1
        """);

    internal static async Task RunAsync(string commands)
    {
        var result = await Command.TryAsync(Path.Combine(DocsPage.Repository, "tests/EndToEnd/Server.Tests/Scripts/sandbox.sh"), commands);
        Assert.True(result.ExitCode == 0, result.Error + result.Output);
    }
}
