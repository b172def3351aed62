using System.Text;
using Grpc.Core;
using Kv.Core.Mvcc;
using Kv.Core.Rules;
using Kv.Core.Secrets;

namespace Kv.Node.Protocol;

/// <summary>The errors of secrets. None of them contains a value.</summary>
internal static class SecretErrors
{
    private const int KeyBytesShown = 200;

    public static EtcdException DataKeyChanged =>
        new(StatusCode.Aborted, "etcdserver: the data key was replaced at the same time; repeat the command");

    public static EtcdException Damaged => new(StatusCode.DataLoss, "etcdserver: the secret is damaged");

    public static EtcdException InvalidDate =>
        new(StatusCode.InvalidArgument, "etcdserver: the date for a rotation must be between 1970 and 9999");

    public static EtcdException DataKeyNotStored =>
        new(StatusCode.Unavailable, "etcdserver: this member cannot store a data key; see its log");

    /// <summary>Another member may have the key, so clients try those.</summary>
    public static EtcdException DataKeyMissing(string id) =>
        new(StatusCode.Unavailable, $"etcdserver: this member lacks the data key {id}; see its status");

    public static EtcdException TooManyDataKeys(int limit) =>
        new(StatusCode.FailedPrecondition, $"etcdserver: the cluster has the maximum of {limit} data keys");

    /// <param name="reason">Which member prevents secrets.</param>
    public static EtcdException NotEnabled(string reason) => new(
        StatusCode.Unimplemented, $"etcdserver: secrets need kvnode on every member, but {reason}");

    /// <param name="action">What is not possible, as the subject of a sentence.</param>
    public static EtcdException NeedsUpgrade(string action, string reason) => new(
        StatusCode.FailedPrecondition,
        $"etcdserver: {action} needs Kv {ReleaseRules.FirstRecorded} or later on every member, but {reason}");

    /// <param name="obstacle">Null if it is not known.</param>
    public static EtcdException Survives(ClearObstacle? obstacle)
    {
        var reason = obstacle switch
        {
            ClearObstacle.InUse { Key.IsEmpty: true } =>
                "an earlier version is the current value of another key: ask root to clear the secret",
            ClearObstacle.InUse used => $"an earlier version is the current value of {Name(used.Key.Span)}: "
                + "first rotate or remove that key",
            ClearObstacle.PlainValue plain => $"the history of {Name(plain.Key.Span)} still has a plain "
                + $"value: first compact the history with \"Compress-KvHistory {plain.Revision}\" or "
                + $"\"kvctl compaction {plain.Revision}\", which affects all keys and needs root",
            null => "a key has changed in the meantime: repeat the command",
            _ => "an earlier version also belongs to a key that you may not write: ask root to clear the "
                + "secret",
        };
        return new(StatusCode.FailedPrecondition, $"etcdserver: nothing was destroyed, because {reason}");
    }

    /// <param name="part">What exceeds the limit, as the subject of a sentence.</param>
    /// <param name="limit">The limit with its unit.</param>
    public static EtcdException TooLarge(string part, string limit) =>
        new(StatusCode.InvalidArgument, $"etcdserver: {part} exceeds the limit of {limit}");

    /// <summary>Returns the error of a put or a compare that breaks the rules for secrets.</summary>
    /// <param name="key">Empty if it is not known.</param>
    public static EtcdException OfPut(StoreError error, ReadOnlySpan<byte> key)
    {
        var subject = key.IsEmpty ? "a key" : Name(key);
        var message = error == StoreError.IsSecret
            ? $"{subject} is a secret, and cannot get a plain value or be compared with one: write a "
                + "secret, compare its revision, or remove the key first"
            : $"{subject} cannot get this version of a secret: the version is destroyed, belongs to another "
                + "cluster, or is not the current value of a key that you may read";
        return new(StatusCode.FailedPrecondition, "etcdserver: " + message);
    }

    private static string Name(ReadOnlySpan<byte> key) =>
        $"the key '{Encoding.UTF8.GetString(key[..Math.Min(key.Length, KeyBytesShown)])}'";
}
