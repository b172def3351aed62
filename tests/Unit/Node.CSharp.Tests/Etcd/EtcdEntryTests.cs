using Google.Protobuf;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Raft;
using Kv.Node.Peers.Etcd;
using Xunit;

namespace Kv.Node.Tests.Etcd;

/// <summary>Compares the encoding of commands as etcd log entries with that of generated classes.</summary>
public sealed class EtcdEntryTests
{
    /// <summary>Discards unknown fields, so that a wrong field number is detected.</summary>
    private static readonly MessageParser<InternalRaftRequest> Parser = InternalRaftRequest.Parser.WithDiscardUnknownFields(true);

    [Fact]
    public void Generated_classes_write_the_same_bytes()
    {
        var known = 0;
        foreach (var command in SampleCommands.OfEveryKind(0xA1).Concat(Enumerable.Range(0, 500).Select(SampleCommands.Write)))
        {
            if (EtcdEntry.Encode(null, 77, command, Caller.User("alice", 9)) is not { } payload)
            {
                continue;
            }

            Assert.True(EtcdEntry.TryExportPayload(EntryKind.Normal, payload, out var data));

            known++;
            var request = Parser.ParseFrom(data.Span);
            Assert.Equal(77u, request.Header.ID);
            Assert.Equal("alice", request.Header.Username);
            Assert.Equal(9u, request.Header.AuthRevision);
            Assert.Equal(Convert.ToHexString(request.ToByteArray()), Convert.ToHexString(data.Span));
        }

        Assert.InRange(known, 530, 600);
    }

    [Fact]
    public void Fields_are_in_their_places()
    {
        Assert.Equal(60, Written(Command.NewLeaseGrant(7, 60)).LeaseGrant.TTL);
        var alarm = Written(Command.NewAlarmClear(8, AlarmKind.Corrupt)).Alarm;
        Assert.Equal((8u, 2, 2), (alarm.MemberID, (int)alarm.Alarm, (int)alarm.Action));
        var attributes = Written(Command.NewMemberPublish(8, "n", ["http://c"])).ClusterMemberAttrSet;
        Assert.Equal((8u, "n", "http://c"), (attributes.MemberID, attributes.MemberAttributes.Name, attributes.MemberAttributes.ClientUrls[0]));
        Assert.Equal("abc", Written(Command.NewTokenIssue("alice", 9, [.. "abc"u8])).Authenticate.SimpleToken);
        var grant = Written(Command.NewAuth(AuthChange.NewRoleGrant("r", new Permission(PermissionKind.Write, [1], [2])))).AuthRoleGrantPermission;
        Assert.Equal(("r", 1, 1, 2), (grant.Name, (int)grant.Perm.PermType, grant.Perm.Key[0], grant.Perm.RangeEnd[0]));
    }

    [Fact]
    public void A_member_on_its_own_account_is_root()
    {
        var header = Written(Command.NewCompact(3)).Header;
        Assert.Equal(("root", ulong.MaxValue), (header.Username, header.AuthRevision));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public void Every_member_hashes_a_password_alike()
    {
        var hash = EtcdPasswords.Hash("secret", [.. Enumerable.Range(100, 16).Select(i => (byte)i)]);
        Assert.StartsWith("$2a$10$XETkX0fnYkrqZU3taFDwau", hash, StringComparison.Ordinal);
        Assert.True(BCrypt.Net.BCrypt.Verify("secret", hash));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public void The_password_of_a_resent_entry_is_hashed_only_once()
    {
        var salt = Guid.NewGuid().ToByteArray();
        var hash = EtcdPasswords.Hash("secret", salt);

        Assert.Same(hash, EtcdPasswords.Hash("secret", [.. salt]));
        Assert.True(BCrypt.Net.BCrypt.Verify("other", EtcdPasswords.Hash("other", Guid.NewGuid().ToByteArray())));
    }

    private static InternalRaftRequest Written(Command command)
    {
        Assert.True(EtcdEntry.TryExportPayload(EntryKind.Normal, EtcdEntry.Encode(null, 1, command, Caller.Node), out var data));
        return Parser.ParseFrom(data.Span);
    }
}
