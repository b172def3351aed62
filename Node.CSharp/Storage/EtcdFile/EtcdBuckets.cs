using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Raft;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>The names and contents of the buckets in an etcd file. As in etcd, all ten are always written.</summary>
internal static class EtcdBuckets
{
    public const string Alarm = "alarm";

    public const string Auth = "auth";

    public const string AuthRoles = "authRoles";

    public const string AuthUsers = "authUsers";

    public const string Cluster = "cluster";

    public const string Key = "key";

    /// <summary>Kv's own bucket with the records of revisions, which etcd ignores.</summary>
    public const string Changes = "kvChanges";

    public const string Lease = "lease";

    public const string Members = "members";

    public const string MembersRemoved = "members_removed";

    public const string Meta = "meta";

    /// <summary>Key of <see cref="Auth"/>: one byte, 1 if authentication is enabled.</summary>
    public const string AuthEnabled = "authEnabled";

    /// <summary>Keys of <see cref="Meta"/>.</summary>
    public const string ConsistentIndex = "consistent_index";

    public const string Term = "term";

    public const string StorageVersion = "storageVersion";

    public const string ScheduledCompaction = "scheduledCompactRev";

    public const string FinishedCompaction = "finishedCompactRev";

    public const string AuthRevision = "authRevision";

    private const string ConfState = "confState";

    /// <summary>Key of <see cref="Cluster"/>.</summary>
    public const string ClusterVersion = "clusterVersion";

    /// <summary>Key of <see cref="Cluster"/>: JSON.</summary>
    public const string Downgrade = "downgrade";

    /// <summary>The cluster and storage version written to files. Every etcd release since 3.4 accepts it and
    /// upgrades it automatically. 3.4.31 and later panic at a storage version above 3.5.</summary>
    private const string PortableVersion = "3.5.0";

    /// <summary>Returns the buckets of a state in name order, each with a function that opens its pairs.</summary>
    /// <param name="isForMember">Whether the reader is an etcd member of this cluster, which takes the cluster version from the
    /// file, and not a new cluster.</param>
    public static IReadOnlyList<(string Name, Func<PairSource> Open)> Of(StoreState state, bool isForMember = false) =>
    [
        (Alarm, () => new ListedPairs(state.Alarms.Select(alarm => (AlarmCodec.Encode(alarm), Array.Empty<byte>())))),
        (Auth, () => new ListedPairs([.. AuthPairs(state.Auth)])),
        (AuthRoles, () => new ListedPairs(state.Auth.Roles.Select(AuthCodec.Encode))),
        (AuthUsers, () => new ListedPairs(state.Auth.Users.Select(AuthCodec.Encode))),
        (Cluster, () => new ListedPairs(isForMember ? ClusterPairs(state) : [(Text(ClusterVersion), Text(PortableVersion))])),
        (Key, () => new RowPairs(state)),
        .. OwnBuckets(state),
        (Lease, () => new LeasePairs(state.Leases)),
        (Members, () => new ListedPairs(state.Members.Select(member => (MemberKey(member.Id), MemberJson.Encode(member))))),
        (MembersRemoved, () => new ListedPairs(state.RemovedMembers.Select(id => (MemberKey(id), Text("removed"))))),
        (Meta, () => new ListedPairs(MetaPairs(state))),
    ];

    /// <summary>Whether <c>Maintenance.Hash</c> skips a key of <see cref="Meta"/>, because it describes the member's
    /// progress and not its data.</summary>
    public static bool IsOutsideHash(ReadOnlySpan<byte> metaKey) =>
        metaKey.SequenceEqual("consistent_index"u8)
        || metaKey.SequenceEqual("term"u8)
        || metaKey.SequenceEqual("storageVersion"u8);

    private static IEnumerable<(string Name, Func<PairSource> Open)> OwnBuckets(StoreState state) =>
        state.HasChanges ? [(Changes, () => new ChangePairs(state))] : [];

    private static IEnumerable<(byte[] Key, byte[] Value)> AuthPairs(AuthState auth)
    {
        if (auth.IsEnabled)
        {
            yield return (Text(AuthEnabled), [1]);
        }

        yield return (Text(AuthRevision), Number(auth.Revision));
    }

    private static IEnumerable<(byte[] Key, byte[] Value)> ClusterPairs(StoreState state)
    {
        yield return (Text(ClusterVersion), Text(state.ClusterVersion.Length > 0 ? state.ClusterVersion : PortableVersion));
        if (state.DowngradeTarget.Length > 0)
        {
            yield return (Text(Downgrade), Text($$"""{"target-version":"{{state.DowngradeTarget}}","enabled":true}"""));
        }
    }

    private static IEnumerable<(byte[] Key, byte[] Value)> MetaPairs(StoreState state)
    {
        // etcd never stores the index 0.
        if (state.AppliedIndex > 0)
        {
            yield return (Text(ConsistentIndex), Number(state.AppliedIndex));
            yield return (Text(Term), Number(state.AppliedTerm));
        }

        yield return (Text(ConfState), ConfigurationJson(state.Configuration));
        if (state.CompactRevision >= 0)
        {
            // Write both keys, because etcd repeats a compaction that is scheduled but not finished.
            yield return (Text(ScheduledCompaction), RevisionKey(state.CompactRevision));
            yield return (Text(FinishedCompaction), RevisionKey(state.CompactRevision));
        }

        yield return (Text(StorageVersion), Text(PortableVersion));
    }

    private static byte[] ConfigurationJson(Configuration configuration)
    {
        var text = new StringBuilder("{\"voters\":").Append(Ids(configuration.Voters));
        if (configuration.Learners.Length > 0)
        {
            text.Append(",\"learners\":").Append(Ids(configuration.Learners));
        }

        return Text(text.Append(",\"auto_leave\":false}").ToString());
    }

    private static string Ids(ulong[] ids) => $"[{string.Join(',', ids)}]";

    private static byte[] MemberKey(ulong id) => Text(id.ToString("x", CultureInfo.InvariantCulture));

    private static byte[] Text(string text) => Encoding.ASCII.GetBytes(text);

    private static byte[] Number(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return bytes;
    }

    /// <summary>Encodes a revision as the key of its first change.</summary>
    private static byte[] RevisionKey(long revision)
    {
        var bytes = new byte[17];
        BinaryPrimitives.WriteInt64BigEndian(bytes, revision);
        bytes[8] = (byte)'_';
        return bytes;
    }
}

/// <summary>Encodes alarms as keys of their bucket: AlarmMember messages.</summary>
internal static class AlarmCodec
{
    public static byte[] Encode((ulong Member, AlarmKind Kind) alarm) =>
        new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind }.ToByteArray();

    /// <exception cref="InvalidProtocolBufferException">The key is not an alarm.</exception>
    public static (ulong Member, AlarmKind Kind) Decode(ReadOnlySpan<byte> key)
    {
        var alarm = AlarmMember.Parser.ParseFrom(key);
        return (alarm.MemberID, (AlarmKind)alarm.Alarm);
    }
}
