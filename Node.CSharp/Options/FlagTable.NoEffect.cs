// etcd flags that have no effect in Kv. They are accepted so that existing unit files and manifests work. Each use
// causes a warning with the reason.
using static Kv.Node.Options.FlagGroup;

namespace Kv.Node.Options;

internal static partial class FlagTable
{
    private const string NoDatabaseFile = "there is no database file";

    private const string MemoryMoves = "the runtime returns unused memory, so it cannot be locked; disable swapping for the service (MemorySwapMax=0)";

    private const string NoProxy = "there is no proxy mode";

    private static IEnumerable<OptionFlag> NoEffectRows() =>
    [
        Ignored("initial-election-tick-advance", "with --pre-vote, a long --election-timeout does not delay the first election", isBoolean: true),
        Ignored("max-snapshots", "two snapshots are kept"),
        Ignored("max-wals", "the log is kept as long as the older snapshot needs it"),
        Ignored("memory-mlock", MemoryMoves, isBoolean: true),
        Ignored("experimental-memory-mlock", MemoryMoves, isBoolean: true),
        Ignored("backend-bbolt-freelist-type", NoDatabaseFile),
        Ignored("backend-batch-interval", NoDatabaseFile),
        Ignored("backend-batch-limit", NoDatabaseFile),
        Ignored("bootstrap-defrag-threshold-megabytes", NoDatabaseFile),
        Ignored("experimental-bootstrap-defrag-threshold-megabytes", NoDatabaseFile),
        Ignored("v2-deprecation", "use --enable-v2 to enable the v2 API"),
        Ignored("experimental-enable-v2v3", "the v2 API has its own key space"),
        Ignored("experimental-enable-lease-checkpoint", "the remaining time of leases is always replicated", isBoolean: true),
        Ignored("experimental-enable-lease-checkpoint-persist", "the remaining time of leases is always stored", isBoolean: true),
        Ignored("experimental-txn-mode-write-with-shared-buffer", "reads never wait for writes", isBoolean: true),
        Ignored("experimental-stop-grpc-service-on-defrag", "defragmenting does not block the member", isBoolean: true),
        Ignored("downgrade-check-time", "downgrades require no action by members"),
        Ignored("experimental-downgrade-check-time", "downgrades require no action by members"),
        Ignored("log-package-levels", "--log-level applies to the whole log"),
        Ignored("debug", "use --log-level debug", isBoolean: true),
        Ignored("proxy", NoProxy),
        Ignored("proxy-failure-wait", NoProxy),
        Ignored("proxy-refresh-interval", NoProxy),
        Ignored("proxy-dial-timeout", NoProxy),
        Ignored("proxy-write-timeout", NoProxy),
        Ignored("proxy-read-timeout", NoProxy),
    ];

    private static OptionFlag Ignored(string name, string reason, bool isBoolean = false) =>
        new(name, Other, isBoolean ? FlagKind.Boolean : FlagKind.Value, "", "", (o, _) => o, _ => "") { NoEffect = reason };
}
