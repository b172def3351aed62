using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Core.Secrets;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.EtcdFile;
using SecretValues = Kv.Client.Core.Secrets.SecretValues;

namespace Kv.Node.Api.Inventories;

/// <summary>Reads the <see cref="Inventory"/> of a file in etcd's format. Unlike an import, it keeps no other
/// keys and no values, because it runs next to a member that needs the machine's memory.</summary>
internal sealed class SnapshotInventory
{
    private readonly StateImport _state = new();
    private readonly LockClaims _claims = new();
    private readonly TaskRecords _tasks = new();
    private readonly List<Member> _members = [];
    private readonly List<ulong> _removed = [];

    /// <summary>The current version of each secret.</summary>
    private readonly Dictionary<ByteString, Guid> _references = [];

    private ulong _index = 1;

    /// <exception cref="StorageException">The file cannot be read or is damaged.</exception>
    public static Inventory Read(IDisk disk, string path)
    {
        using var file = EtcdFileReader.Open(disk, path);
        var found = new SnapshotInventory();
        foreach (var bucket in file.Buckets)
        {
            file.Walk(bucket, (offset, key, value) =>
            {
                try
                {
                    found.Add(bucket.Name, key, value);
                }
                catch (Exception problem) when (problem is FormatException or InvalidProtocolBufferException
                    or JsonException or InvalidOperationException or OverflowException)
                {
                    throw file.Damage(offset, problem.Message);
                }
            });
        }

        // Only rows can make an import inconsistent, and this import has none.
        var state = found._state.Complete(0, [new Member(1, "", [], [], false)], [], 1, 1)!;
        var dataKeys = MissingDataKeys.Of(
            state.Secrets, [], key => found._references.GetValueOrDefault(ByteString.CopyFrom(key.Span)));
        return StateInventory.Of(state, found._members, found._removed).Lacking(dataKeys) with
        {
            Index = found._index,
            Locks = found._claims.List(state.FindLease),
            Tasks = found._tasks.List(),
        };
    }

    private static ulong MemberId(ReadOnlySpan<byte> key) =>
        ulong.Parse(key, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private void NoteReference(ReadOnlySpan<byte> revision, ReadOnlySpan<byte> row)
    {
        var mayRefer = row.IndexOf(SecretValues.Prefix) >= 0;
        if (!mayRefer && _references.Count == 0)
        {
            return;
        }

        var key = ByteString.CopyFrom(RowReader.UserKey(row));
        _references.Remove(key);
        if (mayRefer && SecretReference.IdIn(RowReader.Read(revision, row)) is var id && id != Guid.Empty)
        {
            _references[key] = id;
        }
    }

    private void Add(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (bucket == EtcdBuckets.Key)
        {
            NoteReference(key, value);
        }

        switch (bucket)
        {
            case EtcdBuckets.Auth when Ascii.Equals(key, EtcdBuckets.AuthEnabled) && value is [1]:
                _state.EnableAuth();
                break;
            case EtcdBuckets.AuthRoles:
                _state.AddRole(AuthCodec.DecodeRole(key, value));
                break;
            case EtcdBuckets.AuthUsers:
                _state.AddUser(AuthCodec.DecodeUser(key, value));
                break;
            case EtcdBuckets.Changes:
                // These blocks have the secrets, and must not be newer than the state, which has no rows.
                _state.CompactAt(StateImport.RevisionMax);
                if (!_state.AddChanges(value.ToArray()))
                {
                    throw new FormatException("invalid records of revisions");
                }

                break;
            case EtcdBuckets.Key when LockClaims.MayBeClaim(RowReader.UserKey(value)):
                // The row of a deletion has no lease, so it ends the claim.
                var row = RowReader.Read(key, value);
                _claims.Put(row, row.TryGetValue(out var bytes) ? bytes.Span : default);
                break;
            case EtcdBuckets.Key when TaskRecords.IsRecord(RowReader.UserKey(value)):
                var record = RowReader.Read(key, value);
                _tasks.Put(record.Key.Span, record.TryGetValue(out var text) ? text.Span : default);
                break;
            case EtcdBuckets.Lease:
                _state.AddLease(LeasePairs.Read(value));
                break;
            case EtcdBuckets.Members:
                _members.Add(MemberJson.Decode(MemberId(key), value));
                break;
            case EtcdBuckets.MembersRemoved:
                _removed.Add(MemberId(key));
                break;
            case EtcdBuckets.Meta when Ascii.Equals(key, EtcdBuckets.ConsistentIndex):
                _index = BinaryPrimitives.TryReadUInt64BigEndian(value, out var index) ? index : _index;
                break;
        }
    }
}
