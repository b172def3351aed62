using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Platform;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Imports a file in etcd's format as the initial state of a restored cluster, or of a member that joins the
/// cluster of the file. Members, removed members and the cluster version are skipped for a restored cluster, because it is
/// a new one. All other data is imported or rejected with an error; nothing is dropped silently.</summary>
internal sealed class EtcdFileImport
{
    /// <summary>Maximum log index accepted.</summary>
    private const ulong IndexMax = 1UL << 62;

    private readonly EtcdFileReader _file;
    private readonly IValueStore? _values;
    private readonly StateImport _state = new();
    private readonly ClusterPairs _cluster = new();
    private readonly List<(ulong, AlarmKind)> _alarms = [];
    private readonly List<string> _warnings = [];
    private ulong _index = 1;

    private EtcdFileImport(EtcdFileReader file, IValueStore? values) => (_file, _values) = (file, values);

    /// <summary>Warnings for the operator.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    public long Revision => _state.Revision;

    /// <param name="values">Receives the large values; null to keep them in memory.</param>
    /// <exception cref="StorageException">The file cannot be read or is damaged.</exception>
    public static EtcdFileImport Read(IDisk disk, string path, IValueStore? values = null)
    {
        using var file = EtcdFileReader.Open(disk, path);
        var import = new EtcdFileImport(file, values);
        import.ReadAll();
        return import;
    }

    /// <summary>Raises the revision and compacts everything before it, so that clients of the old cluster, which may have
    /// seen later revisions than the snapshot contains, start over. Writes the same marker row as etcd's restore.</summary>
    /// <param name="by">Number of revisions to add, at least 1.</param>
    /// <returns>False if the revision would become too large.</returns>
    public bool Bump(long by)
    {
        if (by > StateImport.RevisionMax - Revision)
        {
            return false;
        }

        var revision = Revision + by;
        _state.AddRow(new Row(default, default, revision, revision, 0, 1, 0, false));
        _state.CompactAt(revision);
        return true;
    }

    /// <summary>Returns the state of a new cluster with this data. Call it only once. The new log continues after the
    /// index in the file, so that a member with an empty directory, or one restored from another file, is never
    /// mistaken for a member with this data.</summary>
    /// <exception cref="DamagedEtcdFileException">The rows contradict each other.</exception>
    public StoreState ToState(ulong clusterId, IReadOnlyList<Member> members) => Complete(clusterId, members, _index, term: 1);

    /// <summary>Returns the state of a member that continues in the cluster the file comes from. Call it only once.</summary>
    /// <param name="mark">The log position of the file.</param>
    /// <param name="cluster">The cluster at that position.</param>
    /// <param name="rules">The rules of the cluster's etcd members.</param>
    /// <exception cref="DamagedEtcdFileException">The rows contradict each other.</exception>
    public StoreState ToMemberState(ulong clusterId, SnapshotMark mark, ClusterInfo cluster, EtcdRules rules)
    {
        _state.Follow(mark.Configuration, [.. cluster.Removed], cluster.Version, cluster.DowngradeTarget, rules);
        return Complete(clusterId, cluster.Members, mark.Index, mark.Term);
    }

    /// <inheritdoc cref="ClusterPairs.Read"/>
    /// <exception cref="DamagedEtcdFileException">The members in the file are invalid.</exception>
    public ClusterInfo? ReadCluster()
    {
        try
        {
            return _cluster.Read();
        }
        catch (FormatException problem)
        {
            throw _file.Damage(0, problem.Message);
        }
    }

    private StoreState Complete(ulong clusterId, IReadOnlyList<Member> members, ulong index, ulong term)
    {
        var state = _state.Complete(clusterId, [.. members], [.. _alarms], index, term)
            ?? throw _file.Damage(0, "inconsistent rows: the revisions of a key contradict each other");
        if (_state.SuppliedLeases.Count > 0)
        {
            _warnings.Add(
                $"{_state.SuppliedLeases.Count} leases were recreated with etcd's maximum time to live, because keys refer to "
                + "them but the file does not contain them");
        }

        return state;
    }

    private void ReadAll()
    {
        if (_file.Find(EtcdBuckets.Meta) is null || _file.Find(EtcdBuckets.Key) is null)
        {
            throw _file.Damage(0, "the file has no buckets \"key\" and \"meta\": not a data file of etcd");
        }

        foreach (var bucket in _file.Buckets)
        {
            _file.Walk(bucket, ReaderOf(bucket));
        }
    }

    private PairVisitor ReaderOf(EtcdBucket bucket)
    {
        switch (bucket.Name)
        {
            case EtcdBuckets.Alarm:
                return Guarded(ReadAlarm);
            case EtcdBuckets.Auth:
                return Guarded(ReadAuth);
            case EtcdBuckets.AuthRoles:
                return Guarded((key, value) => _state.AddRole(AuthCodec.DecodeRole(key, value)));
            case EtcdBuckets.AuthUsers:
                return Guarded((key, value) => _state.AddUser(AuthCodec.DecodeUser(key, value)));
            case EtcdBuckets.Key:
                return Guarded(ReadRow);
            case EtcdBuckets.Changes:
                return Guarded(ReadChanges);
            case EtcdBuckets.Lease:
                return Guarded(ReadLease);
            case EtcdBuckets.Meta:
                return Guarded(ReadMeta);
            default:
                if (ClusterPairs.Has(bucket.Name))
                {
                    return (_, key, value) => _cluster.Add(bucket.Name, key, value);
                }

                _warnings.Add($"the unknown bucket \"{bucket.Name}\" was not imported");
                return (_, _, _) => { };
        }
    }

    private void ReadRow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var row = RowReader.Read(key, value);
        if (row.TryGetValue(out var bytes) && _values?.TryAdd(bytes.Span) is { } place)
        {
            row = row.MovedTo(place);
        }

        if (!_state.AddRow(row))
        {
            throw new FormatException($"invalid row of revision {row.ModRevision}");
        }
    }

    private void ReadChanges(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (!_state.AddChanges(value.ToArray()))
        {
            throw new FormatException("invalid records of revisions");
        }
    }

    private void ReadLease(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var lease = LeasePairs.Read(value);
        if (key.Length != sizeof(long) || BinaryPrimitives.ReadInt64BigEndian(key) != lease.Id || !_state.AddLease(lease))
        {
            throw new FormatException($"invalid lease (id {lease.Id})");
        }
    }

    private void ReadAlarm(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var alarm = AlarmCodec.Decode(key);
        if (alarm.Kind is not (AlarmKind.NoSpace or AlarmKind.Corrupt))
        {
            throw new FormatException($"unknown alarm type {(int)alarm.Kind}");
        }

        _alarms.Add(alarm);
        _warnings.Add($"the alarm {alarm.Kind} of member {alarm.Member:x} is active in this file and remains active");
    }

    private void ReadAuth(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key.SequenceEqual(Encoding.ASCII.GetBytes(EtcdBuckets.AuthEnabled)) && value is [1])
        {
            _state.EnableAuth();
        }
        else if (key.SequenceEqual(Encoding.ASCII.GetBytes(EtcdBuckets.AuthRevision)) && value.Length == sizeof(ulong))
        {
            _state.AuthRevisionAt(BinaryPrimitives.ReadUInt64BigEndian(value));
        }
    }

    private void ReadMeta(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key.SequenceEqual("finishedCompactRev"u8) || key.SequenceEqual("scheduledCompactRev"u8))
        {
            // As etcd does at its next start, finish a compaction that was only scheduled.
            var revision = RowReader.MainRevision(value);
            if (revision is < 0 || revision > StateImport.RevisionMax)
            {
                throw new FormatException($"invalid compaction revision {revision}");
            }

            _state.CompactAt(revision);
        }
        else if (key.SequenceEqual("consistent_index"u8))
        {
            _index = value.Length == sizeof(ulong) ? Math.Max(1, BinaryPrimitives.ReadUInt64BigEndian(value)) : ulong.MaxValue;
            if (_index > IndexMax)
            {
                throw new FormatException("invalid consistent_index");
            }
        }
    }

    private PairVisitor Guarded(Reader read) => (offset, key, value) =>
    {
        try
        {
            read(key, value);
        }
        catch (Exception problem) when (problem is FormatException or InvalidProtocolBufferException)
        {
            throw _file.Damage(offset, problem is FormatException ? problem.Message : "invalid protobuf message");
        }
    };

    private delegate void Reader(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);
}
