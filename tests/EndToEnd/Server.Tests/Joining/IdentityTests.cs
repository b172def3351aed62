using ServerTests.Scripts;
using Xunit;

namespace ServerTests.Joining;

/// <summary>Tests ordinary mistakes with --join. The member under test has the default name, ports and data directory.</summary>
[Trait("Tier", "system")]
public sealed class IdentityTests
{
    private const string Setup = """
        PATH=$PWD/artifacts/kvnode:$PATH
        mkdir /run/right /run/wrong
        cd /run/right
        kvnode cluster-key kv.key
        export ETCD_CLUSTER_KEY_FILE=$PWD/kv.key ETCDCTL_CACERT=$PWD/ca.crt ETCDCTL_USER=root:secret
        start() { kvnode --listen-metrics-urls http://127.0.0.1:2381 "$@" 2>/run/log & }
        stop() { kill $!; wait $!; }
        fails() { wait $! && exit 1; cat /run/log; grep -q "fatal .*$1" /run/log; }
        init() { kvnode init --cluster-key-file kv.key $1 <<<secret; }

        """;

    [Theory]
    [InlineData("")]
    [InlineData("--data-dir /run/data")]
    public Task A_member_keeps_its_identity_when_its_address_is_late_or_the_list_changes(string flags) => ScriptTests.RunAsync(Setup + $"""
        ip address add 192.0.2.1/32 dev lo
        start --join 192.0.2.1 {flags}
        init 192.0.2.1
        before=$(kvctl --endpoints https://192.0.2.1:2379 member list)
        for list in 192.0.2.1 $HOSTNAME.example.test; do
          stop
          ip address del 192.0.2.1/32 dev lo
          start --join $list {flags}
          healthy 2381
          ip address add 192.0.2.1/32 dev lo
          test "$before" = "$(kvctl --endpoints https://192.0.2.1:2379 member list)"
        done
        stop
        ip address del 192.0.2.1/32 dev lo
        ip address add 192.0.2.2/32 dev lo
        start --join 192.0.2.2 {flags}
        healthy 2381
        grep 'if it has moved, set --host' /run/log
        test "$before" = "$(kvctl --endpoints https://192.0.2.2:2379 member list)"
        """);

    [Fact]
    public Task A_start_in_the_wrong_place_is_refused_and_a_replaced_member_fails() => ScriptTests.RunAsync(Setup + """
        kvnode --join 127.0.0.1:3380 &
        init 127.0.0.1:3380
        kvctl --endpoints https://127.0.0.1:3379 member add second --learner --peer-urls https://127.0.0.1:2380
        second() { start --join 127.0.0.1:3380 --host 127.0.0.1 "$@"; }
        second
        healthy 2381
        stop

        cd /run/wrong
        kvnode check --join 127.0.0.1:3380 --host 127.0.0.1 >/run/log && exit 1
        grep '^failed .*has its data in /run/right' /run/log
        second
        fails 'has its data in /run/right/127.0.0.1.kv'
        echo '/dev/data /mnt ext4 nofail 0 2' >/etc/fstab
        echo '/dev/data /run/wrong/ ext4 nofail 0 2' >>/etc/fstab
        second --data-dir /run/wrong/127.0.0.1.kv
        fails '/run/wrong is not mounted'

        rm /etc/fstab
        second --data-dir /run/wrong/127.0.0.1.kv
        healthy 2381
        mount --bind /run/right /run/wrong
        fails 'a volume was mounted over it'
        second --data-dir /run/wrong/127.0.0.1.kv
        fails 'was replaced by member'
        mv /run/right/127.0.0.1.kv /run/kept
        second --data-dir /run/wrong/127.0.0.1.kv
        healthy 2381
        """);

    [Fact]
    public Task The_service_waits_for_the_volumes_of_its_data() => ScriptTests.RunAsync("""
        printf 'data-dir: /var/lib/kv\nwal-dir: "/var/lib/fast disk"\n' >settings.yaml
        scripts/install-service.sh --no-start --config settings.yaml
        grep -rh ^RequiresMountsFor /etc/systemd/system/kvnode.service{,.d} | cut -d= -f2 | xargs | grep -x '/var/lib/kvnode/data /var/lib/kv /var/lib/fast disk'
        """);

    [Fact]
    public Task Only_a_service_without_data_gets_a_retention() => ScriptTests.RunAsync("""
        scripts/install-service.sh --root /run/new
        grep -x 'auto-compaction-retention: auto' /run/new/etc/kvnode/kvnode.yaml
        mkdir -p /run/old/var/lib/kvnode/data/member
        scripts/install-service.sh --root /run/old
        test -z "$(grep compaction /run/old/etc/kvnode/kvnode.yaml)"
        """);
}
