using System.Text;
using Google.Protobuf;
using Kv.Core.Auth;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Encodes users and roles as etcd stores them in the buckets authUsers and authRoles: authpb messages with
/// the name as the key.</summary>
internal static class AuthCodec
{
    public static (byte[] Key, byte[] Value) Encode(User user)
    {
        var message = new Common.Protos.User
        {
            Name = ByteString.CopyFromUtf8(user.Name),
            Password = ByteString.CopyFromUtf8(user.PasswordHash),
            Options = new Common.Protos.UserAddOptions { NoPassword = !user.HasPassword },
        };
        message.Roles.Add(user.Roles);
        return (Encoding.UTF8.GetBytes(user.Name), message.ToByteArray());
    }

    public static (byte[] Key, byte[] Value) Encode(Role role)
    {
        var message = new Common.Protos.Role { Name = ByteString.CopyFromUtf8(role.Name) };
        message.Options = (uint)role.Options;
        foreach (var permission in role.Permissions)
        {
            message.KeyPermission.Add(new Common.Protos.Permission
            {
                PermType = (Common.Protos.Permission.Types.Type)permission.Kind,
                Key = ByteString.CopyFrom(permission.Key),
                RangeEnd = ByteString.CopyFrom(permission.RangeEnd),
            });
        }

        return (Encoding.UTF8.GetBytes(role.Name), message.ToByteArray());
    }

    /// <exception cref="FormatException">The name in the message differs from the key.</exception>
    /// <exception cref="InvalidProtocolBufferException">The value is not a user.</exception>
    public static User DecodeUser(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var message = Common.Protos.User.Parser.ParseFrom(value);
        var name = NameOf(key, message.Name);
        var hash = message.Options?.NoPassword == true ? "" : message.Password.ToStringUtf8();
        return new User(name, hash, [.. message.Roles.Distinct().Order(StringComparer.Ordinal)]);
    }

    /// <exception cref="FormatException">The name in the message differs from the key, or a permission type is
    /// unknown.</exception>
    /// <exception cref="InvalidProtocolBufferException">The value is not a role.</exception>
    public static Role DecodeRole(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var message = Common.Protos.Role.Parser.ParseFrom(value);
        if (message.Options > (uint)RoleOptions.All)
        {
            throw new FormatException($"unknown options {message.Options} of a role");
        }

        var options = (RoleOptions)message.Options;
        return new Role(NameOf(key, message.Name), [.. message.KeyPermission.Select(Decode)], options);
    }

    private static Permission Decode(Common.Protos.Permission permission) =>
        Enum.IsDefined(permission.PermType)
            ? new((PermissionKind)permission.PermType, permission.Key.ToByteArray(), permission.RangeEnd.ToByteArray())
            : throw new FormatException($"unknown permission type {(int)permission.PermType}");

    private static string NameOf(ReadOnlySpan<byte> key, ByteString name) =>
        key.Length > 0 && key.SequenceEqual(name.Span)
            ? name.ToStringUtf8()
            : throw new FormatException($"the key of the user or role \"{name.ToStringUtf8()}\" does not match its name");
}
