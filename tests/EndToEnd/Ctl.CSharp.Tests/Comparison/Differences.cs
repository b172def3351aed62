namespace Kv.Ctl.Tests.Comparison;

/// <summary>What kvctl does differently from etcdctl on purpose. docs/kvctl.md has the same table.</summary>
internal static class Differences
{
    public static IReadOnlyList<Difference> All { get; } =
    [
        new("`ETCDCTL_ENDPOINTS` is set, but empty", "connects to 127.0.0.1:2379", "fails"),
        new("a setting has both a flag and a variable", "fails", "the flag takes precedence"),
        new("`HTTPS_PROXY` is set, and `NO_PROXY` does not apply", "uses only the proxy", "uses the proxy if a direct connection fails or takes over half a second"),
        new("the server cannot be reached", "waits, then prints `context deadline exceeded`", "names the cause immediately: no server, an unknown host, a port with or without TLS, or the certificate"),
        new(
            "`endpoint health` without a login, while authentication is on",
            "reports every member as unhealthy",
            "reports the result of each member's `/health`"),
        new("`put k v -w table`, and other formats that a command does not have", "makes the change or prints a part, then fails", "fails immediately"),
        new("`-w fields` with membership changes, `user get`, `user list`, `auth status`, `move-leader`", "not supported", "prints the fields"),
        new("`-w protobuf` with `lease`", "prints only the header of the response, or fails", "prints the response"),
        new("`get --count-only`", "fails unless the format is `fields`", "prints the number"),
        new("the time limit of a login", "`--dial-timeout`", "the longer of `--dial-timeout` and `--command-timeout`"),
        new("a change gets no response in time", "prints `context deadline exceeded`", "adds that the change may have been made"),
        new("`del a b` without `--range`", "deletes the range", "fails, except under the name `etcdctl`"),
        new(
            "a flag with two different values, except the lists `--endpoints` and `--allow`",
            "uses the last value",
            "fails, except under the name `etcdctl`"),
        new(
            "a flag that would have no effect, such as `make-mirror --prefix \"\"`, "
            + "or `-w` in a request of `txn`",
            "ignores it",
            "fails, except under the name `etcdctl`"),
        new(
            "`del` or `role grant-permission` with an empty key, as in `--prefix \"$UNSET\"`",
            "selects all keys",
            "fails and names `--all`, except under the name `etcdctl`"),
        new(
            "`role grant-permission` with a `*` in the key",
            "grants a literal star",
            "fails, except under the name `etcdctl`"),
        new(
            "`del` of a prefix or a range",
            "also deletes the keys of locks and tasks",
            "leaves them, and needs permission to read the range, except under the name `etcdctl`"),
        new(
            "`put k a b`, and other extra arguments",
            "ignores `b`",
            "fails; under the name `etcdctl`, ignores `b` with a warning"),
        new(
            "a password or token for another machine, without TLS",
            "sends it",
            "fails unless the endpoint starts with `http://`, except under the name `etcdctl`"),
        new(
            "`make-mirror` finds a key with a lease",
            "copies it without the lease",
            "skips it and reports the number, except under the name `etcdctl`"),
        new(
            "`make-mirror` finds a secret",
            "copies only its reference, which a kvnode refuses",
            "fails and names the key"),
        new("a key without a lease is below the name of a `lock` or `elect`", "waits for it", "ignores it"),
        new("`member --learner add`, and other switches before their command", "takes the next word as the value, and fails", "sets the switch"),
        new("the key of a `lock` or `elect` is deleted", "keeps running", "fails"),
        new(
            "a lock is lost while its program runs",
            "lets the program continue",
            "stops the program and its descendants, and fails"),
        new("a `watch` finds that the cluster was restored", "waits for its old revision, and misses changes", "fails"),
        new("the input of the program of a `lock`", "is empty", "is kvctl's standard input"),
        new("`put k -5`", "unknown shorthand flag", "stores `-5`"),
        new("`lease foo`, and other unknown subcommands", "prints the help and returns 0", "fails"),
        new("`txn` with `lease(\"k\") = \"...\"`", "crashes until 3.6.15", "compares the lease"),
        new("the program of a `watch` fails", "prints `command [\"false\"] error (exit status 1)`", "prints `Error: command false failed with exit code 1`"),
        new("`alarm disarm -w fields`", "crashes", "prints the fields"),
        new("`snapshot save` with several endpoints", "fails", "uses the first one that responds and has a leader"),
        new("`snapshot status`", "until 3.5, also counts old revisions and other data", "counts the keys"),
        new("`snapshot restore`", "creates a data directory for etcd, and logs its steps",
            "creates a data directory for kvnode, raises the revision except under the name `etcdctl`, "
            + "and prints one line"),
        new("`snapshot status` or `restore` fails", "prints Go's error", "prints kvnode's error, with the same exit code"),
        new("`check perf`, `check datascale`", "shows a progress bar", "prints only the report"),
        new("`defrag --data-dir`", "defragments a data directory of etcd", "not supported"),
        new("`version`", "prints two lines", "adds a line with the version of kvctl"),
        new("v2: `user add` for an existing user", "changes the password", "fails"),
        new("v2: `exec-watch KEY -- PROGRAM`", "takes the last word as the key, unless `--recursive` comes right before `KEY`", "watches `KEY`"),
        new("v2: a flag of a command before its name", "fails", "accepts the flag"),
        new("v2: `backup`", "copies a data directory of etcd", "names `snapshot save` instead"),
    ];
}

/// <summary>A difference between the two programs.</summary>
internal sealed record Difference(string What, string Etcdctl, string Kvctl);
