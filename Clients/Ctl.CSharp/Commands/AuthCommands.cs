// The commands under "auth", "user" and "role".
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class AuthCommand(string name) : CtlCommand(name, $"{(name == "enable" ? "Enables" : "Disables")} authentication.")
{
    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 0, $"auth {Name} command does not accept any arguments");
        using var connection = await run.ConnectAsync();
        if (Name == "enable")
        {
            await EnableAsync(connection);
            run.Output.Line("Authentication Enabled");
            return;
        }

        await connection.WriteAsync(Rpc.AuthDisable, new AuthDisableRequest());
        run.Output.Line("Authentication Disabled");
    }

    /// <summary>Enables authentication. If root has no role root yet, it is granted first, as with etcdctl.</summary>
    private static async Task EnableAsync(Connection connection)
    {
        try
        {
            await connection.WriteAsync(Rpc.AuthEnable, new AuthEnableRequest());
        }
        catch (KvException problem) when (problem.Message.EndsWith("root user does not have root role", StringComparison.Ordinal))
        {
            try
            {
                await connection.WriteAsync(Rpc.RoleAdd, new AuthRoleAddRequest { Name = "root" });
            }
            catch (KvException exists) when (exists.Message.EndsWith("role name already exists", StringComparison.Ordinal))
            {
            }

            await connection.WriteAsync(Rpc.UserGrantRole, new AuthUserGrantRoleRequest { User = "root", Role = "root" });
            await connection.WriteAsync(Rpc.AuthEnable, new AuthEnableRequest());
        }
    }
}

internal sealed class AuthStatusCommand() : CtlCommand("status", "Shows whether authentication is enabled.")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 0, "auth status command does not accept any arguments");
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(Rpc.AuthStatus, new AuthStatusRequest());
        run.Print(Reply.Of(response, response.Header, output =>
        {
            output.Line($"Authentication Status: {(response.Enabled ? "true" : "false")}");
            output.Line($"AuthRevision: {response.AuthRevision}");
        }, fields =>
        {
            fields.Field("Enabled", response.Enabled);
            fields.Field("AuthRevision", response.AuthRevision);
        }));
    }
}

internal sealed class UserAddCommand : CtlCommand
{
    private readonly Flag<bool> _interactive = Flag.Switch("interactive", "Read the password from the terminal; false: a line of standard input.", true);
    private readonly Flag<string> _password = Flag.Text("new-user-password", "Password of the new user. Other users of this machine can see it.");
    private readonly Flag<bool> _hasNone = Flag.Switch("no-password", "Create a user who can only log in with a certificate.");

    public UserAddCommand()
        : base("add", "Creates a user.", "<user name or user:password> [options]") => Add(_interactive, _password, _hasNone);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "user add command requires user name as its argument");
        var parts = run.Words[0].Split(':', 2);
        var user = parts[0];
        Invocation.Require(user.Length > 0 || parts.Length == 1, "empty user name is not allowed");
        var hasNone = run.Get(_hasNone);
        bool[] sources = [hasNone, parts.Length == 2, _password.IsGiven(run.Parsed)];
        Invocation.Require(
            sources.Count(isGiven => isGiven) <= 1 || ProgramName.IsEtcdctl,
            "choose only one of user:password, --new-user-password and --no-password");
        var password = hasNone ? ""
            : parts.Length == 2 ? parts[1]
            : run.Get(_password) is { Length: > 0 } given ? given
            : Secret.ReadNew(user, run.Get(_interactive));
        using var connection = await run.ConnectAsync();
        if (!hasNone)
        {
            Connector.RequirePrivate(connection.Settings);
        }

        var response = await connection.WriteAsync(Rpc.UserAdd, new AuthUserAddRequest
        {
            Name = user,
            Password = password,
            Options = new UserAddOptions { NoPassword = hasNone },
        });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"User {user} created")));
    }
}

internal sealed class UserDeleteCommand() : CtlCommand("delete", "Deletes a user.", "<user name>")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "user delete command requires user name as its argument");
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(Rpc.UserDelete, new AuthUserDeleteRequest { Name = run.Words[0] });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"User {run.Words[0]} deleted")));
    }
}

internal sealed class UserGetCommand : CtlCommand
{
    private readonly Flag<bool> _detail = Flag.Switch("detail", "Also show the permissions of the roles.");

    public UserGetCommand()
        : base("get", "Shows the roles of a user.", "<user name> [options]") => Add(_detail);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "user get command requires user name as its argument");
        var name = run.Words[0];
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(Rpc.UserGet, new AuthUserGetRequest { Name = name });
        if (!run.Get(_detail))
        {
            run.Print(Reply.Of(response, response.Header, output =>
            {
                output.Line($"User: {name}");
                output.Line($"Roles:{string.Concat(response.Roles.Select(role => $" {role}"))}");
            }, fields => fields.Field("Roles", string.Join(' ', response.Roles.Select(GoText.Quote)))));
            return;
        }

        run.Output.Line($"User: {name}");
        foreach (var role in response.Roles)
        {
            run.Output.Line();
            run.Print(RoleReply.Of(role, await connection.ReadAsync(Rpc.RoleGet, new AuthRoleGetRequest { Role = role })));
        }
    }
}

internal sealed class UserListCommand() : CtlCommand("list", "Lists the users.")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 0, "user list command requires no arguments");
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(Rpc.UserList, new AuthUserListRequest());
        run.Print(RoleReply.OfNames(response, response.Header, "Users", response.Users));
    }
}

internal sealed class UserPasswordCommand : CtlCommand
{
    private readonly Flag<bool> _interactive = Flag.Switch("interactive", "Read the password from the terminal; false: a line of standard input.", true);

    public UserPasswordCommand()
        : base("passwd", "Changes the password of a user.", "<user name> [options]") => Add(_interactive);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "user passwd command requires user name as its argument");
        var request = new AuthUserChangePasswordRequest { Name = run.Words[0], Password = Secret.ReadNew(run.Words[0], run.Get(_interactive)) };
        request.MustTakeEffect = true;
        using var connection = await run.ConnectAsync();
        Connector.RequirePrivate(connection.Settings);
        var response = await ChangeAsync(connection, request);
        run.Print(Reply.Of(response, response.Header, output => output.Line("Password updated")));
    }

    /// <summary>A user without the role root changes their own password with the one of their
    /// login.</summary>
    private static async Task<AuthUserChangePasswordResponse> ChangeAsync(
        Connection connection, AuthUserChangePasswordRequest request)
    {
        var settings = connection.Settings;
        try
        {
            return await connection.WriteAsync(Rpc.UserChangePassword, request);
        }
        catch (KvException denied) when (denied.IsRefusal(RpcCode.PermissionDenied)
            && !ProgramName.IsEtcdctl && settings is { LogsIn: true, Identity: null }
            && settings.User == request.Name)
        {
            var old = Credentials.Read(settings, connection.Endpoints[0]).Password;
            var changed = await new SecurityClient(connection.Core, CancellationToken.None)
                .ChangeOwnPasswordAsync(request.Name, old, request.Password);
            return new() { Header = changed.Header.ToWire() };
        }
    }
}

internal sealed class UserRoleCommand(string name) : CtlCommand(
    name, name == "grant-role" ? "Grants a role to a user." : "Revokes a role from a user.", "<user name> <role name>")
{
    public override async Task RunAsync(Invocation run)
    {
        var grants = Name == "grant-role";
        Invocation.Require(
            run.Words.Length == 2, $"user {(grants ? "grant command" : "revoke-role")} requires user name and role name as its argument");
        var (user, role) = (run.Words[0], run.Words[1]);
        using var connection = await run.ConnectAsync();
        if (grants)
        {
            var granted = await connection.WriteAsync(Rpc.UserGrantRole, new AuthUserGrantRoleRequest { User = user, Role = role });
            run.Print(Reply.Of(granted, granted.Header, output => output.Line($"Role {role} is granted to user {user}")));
            return;
        }

        var revoked = await connection.WriteAsync(Rpc.UserRevokeRole, new AuthUserRevokeRoleRequest { Name = user, Role = role });
        run.Print(Reply.Of(revoked, revoked.Header, output => output.Line($"Role {role} is revoked from user {user}")));
    }
}

internal sealed class RoleAddCommand() : CtlCommand("add", "Creates a role.", "<role name>")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "role add command requires role name as its argument");
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(Rpc.RoleAdd, new AuthRoleAddRequest { Name = run.Words[0] });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"Role {run.Words[0]} created")));
    }
}

internal sealed class RoleDeleteCommand() : CtlCommand("delete", "Deletes a role.", "<role name>")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "role delete command requires role name as its argument");
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(Rpc.RoleDelete, new AuthRoleDeleteRequest { Role = run.Words[0] });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"Role {run.Words[0]} deleted")));
    }
}

internal sealed class RoleGetCommand() : CtlCommand("get", "Shows the permissions of a role.", "<role name>")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "role get command requires role name as its argument");
        using var connection = await run.ConnectAsync();
        run.Print(RoleReply.Of(
            run.Words[0],
            await connection.ReadAsync(Rpc.RoleGet, new AuthRoleGetRequest { Role = run.Words[0] })));
    }
}

internal sealed class RoleListCommand() : CtlCommand("list", "Lists the roles.")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 0, "role list command requires no arguments");
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(Rpc.RoleList, new AuthRoleListRequest());
        run.Print(RoleReply.OfNames(response, response.Header, "Roles", response.Roles));
    }
}

internal sealed class RoleGrantCommand : CtlCommand
{
    private readonly Flag<bool> _prefix = Flag.Switch("prefix", "All keys that start with the given key.");
    private readonly Flag<bool> _fromKey = Flag.Switch("from-key", "All keys from the given key onwards.");
    private readonly Flag<bool> _all = Flag.Switch("all", "All keys. Takes no key.");

    public RoleGrantCommand()
        : base("grant-permission", "Lets a role read or write keys.", "[options] <role name> <read|write|readwrite> <key> [endkey]") =>
        Add(_prefix, _fromKey, _all);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(
            run.Words.Length >= (run.Get(_all) ? 2 : 3),
            "role grant command requires role name, permission type, and key [endkey] as its argument");
        var type = run.Words[1].ToUpperInvariant() switch
        {
            "READ" => Permission.Types.Type.Read,
            "WRITE" => Permission.Types.Type.Write,
            "READWRITE" => Permission.Types.Type.Readwrite,
            _ => throw new CtlException(ExitCode.BadArguments, $"invalid permission type: {run.Words[1]}"),
        };
        KeyRange.RefuseEmpty(run.Words[2..], $"role grant-permission {run.Words[0]} {run.Words[1]} --all");
        Invocation.Require(
            ProgramName.IsEtcdctl || !run.Words[2..].Any(word => word.Contains('*')),
            "a permission cannot cover a pattern with *: grant each prefix with --prefix. If the * is part "
            + "of the key, use Grant-KvPermission, or call this program by the name etcdctl");
        var (key, end) = RoleReply.Range(run.Words[2..], run.Get(_prefix), run.Get(_fromKey), run.Get(_all));
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(
            Rpc.RoleGrantPermission,
            new AuthRoleGrantPermissionRequest { Name = run.Words[0], Perm = new Permission { PermType = type, Key = key, RangeEnd = end } });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"Role {run.Words[0]} updated")));
    }
}

internal sealed class RoleRevokeCommand : CtlCommand
{
    private readonly Flag<bool> _prefix = Flag.Switch("prefix", "All keys that start with the given key.");
    private readonly Flag<bool> _fromKey = Flag.Switch("from-key", "All keys from the given key onwards.");
    private readonly Flag<bool> _all = Flag.Switch("all", "All keys. Takes no key.");

    public RoleRevokeCommand()
        : base("revoke-permission", "Revokes a permission of a role.", "[options] <role name> <key> [endkey]") =>
        Add(_prefix, _fromKey, _all);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(
            run.Words.Length >= (run.Get(_all) ? 1 : 2),
            "role revoke-permission command requires role name and key [endkey] as its argument");
        var (role, name) = (run.Words[0], run.Words.ElementAtOrDefault(1) ?? "");
        var (key, end) = RoleReply.Range(run.Words[1..], run.Get(_prefix), run.Get(_fromKey), run.Get(_all));
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(
            Rpc.RoleRevokePermission,
            new AuthRoleRevokePermissionRequest { Role = role, Key = key, RangeEnd = end });
        run.Print(Reply.Of(response, response.Header, output => output.Line(
            end.IsEmpty ? $"Permission of key {name} is revoked from role {role}"
            : $"Permission of range {RoleReply.Describe(RawText.Encode(name), end)} is revoked from role {role}")));
    }
}

/// <summary>Replies with roles, and the ranges of their permissions.</summary>
internal static class RoleReply
{
    private static readonly ByteString Open = ByteString.CopyFrom(0);

    public static Reply Of(string role, AuthRoleGetResponse response) => Reply.Of(response, response.Header, output =>
    {
        output.Line($"Role {role}");
        output.Lines(response.Options.Select(option => $"Option {option}"));
        output.Line("KV Read:");
        List(output, response.Perm.Where(permission => permission.PermType != Permission.Types.Type.Write));
        output.Line("KV Write:");
        List(output, response.Perm.Where(permission => permission.PermType != Permission.Types.Type.Read));
    }, fields =>
    {
        foreach (var permission in response.Perm)
        {
            fields.Field("PermType", $" {permission.PermType.ToString().ToUpperInvariant()}");
            fields.Quoted("Key", permission.Key);
            fields.Quoted("RangeEnd", permission.RangeEnd);
        }
    });

    /// <summary>Creates the reply for a list of users or roles.</summary>
    public static Reply OfNames(IMessage response, ResponseHeader header, string field, IReadOnlyList<string> names) =>
        Reply.Of(
            response,
            header,
            output => output.Lines(names),
            fields => fields.Field(field, string.Join(' ', names.Select(GoText.Quote))));

    /// <exception cref="CtlException">The arguments are invalid.</exception>
    public static (ByteString Key, ByteString End) Range(
        string[] words, bool isPrefix, bool isFromKey, bool isAll)
    {
        if (isAll)
        {
            return KeyRange.All(words.Length > 0 || isPrefix || isFromKey);
        }

        Invocation.Require(!isPrefix || !isFromKey, "--from-key and --prefix flags are mutually exclusive");
        Invocation.Require(words.Length == 1 || !isPrefix, "unexpected endkey argument with --prefix flag");
        Invocation.Require(words.Length == 1 || !isFromKey, "unexpected endkey argument with --from-key flag");
        return KeyRange.Of(words[0], words.ElementAtOrDefault(1), isPrefix, isFromKey);
    }

    public static string Describe(ByteString key, ByteString end) =>
        end == Open ? $"[{key.ToStringUtf8()}, <open ended>" : $"[{key.ToStringUtf8()}, {end.ToStringUtf8()})";

    private static void List(Out output, IEnumerable<Permission> permissions)
    {
        foreach (var permission in permissions)
        {
            var (key, end) = (permission.Key, permission.RangeEnd);
            var isPrefix = KeyBytes.PrefixEnd(key.ToCore()).ToWire() == end && !(key.IsEmpty && output.Is36);
            var suffix = isPrefix ? $" (prefix {key.ToStringUtf8()})" : "";
            output.Line(end.IsEmpty ? $"\t{key.ToStringUtf8()}" : $"\t{Describe(key, end)}{suffix}");
        }
    }
}
