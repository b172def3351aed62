using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Kv.Core.V2;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.V2.Auth;

/// <summary>Stores the users and roles of v2 authentication, and whether it is enabled. As in etcd, they are nodes of the v2
/// tree, so they are replicated and included in snapshots. The keys API cannot access them (<see cref="V2Reserved"/>).</summary>
internal sealed class V2AuthStore(ReplicatedStore store)
{
    private const string Users = "users";

    private const string Roles = "roles";

    private const string Switch = "enabled";

    public bool IsEnabled => Find(Switch) is { } node && node.Value.Span.SequenceEqual("true"u8);

    public V2User? FindUser(string name) => Read(Users, name, V2AuthJson.Plain.UserDocument)?.ToUser();

    /// <summary>Returns a role; null if it does not exist. The root role always exists.</summary>
    public V2Role? FindRole(string name) =>
        name == V2Role.RootName ? V2Role.Root : Read(Roles, name, V2AuthJson.Plain.RoleDocument)?.ToRole();

    /// <summary>Returns all users, sorted by name.</summary>
    public V2User[] AllUsers() => [.. Names(Users).Select(FindUser).OfType<V2User>()];

    /// <summary>Returns all roles including root, sorted by name.</summary>
    public V2Role[] AllRoles() =>
        [.. Names(Roles).Select(FindRole).OfType<V2Role>().Append(V2Role.Root).OrderBy(role => role.Name, StringComparer.Ordinal)];

    /// <returns>False if the name is already in use.</returns>
    public Task<bool> TryCreateAsync(V2User user, CancellationToken token) => WriteAsync(
        V2Operation.Create, PathOf(Users, user.Name), 0,
        JsonSerializer.SerializeToUtf8Bytes(UserDocument.Stored(user), V2AuthJson.Plain.UserDocument), token);

    /// <returns>False if the name is already in use.</returns>
    public Task<bool> TryCreateAsync(V2Role role, CancellationToken token) => WriteAsync(
        V2Operation.Create, PathOf(Roles, role.Name), 0,
        JsonSerializer.SerializeToUtf8Bytes(RoleDocument.Of(role), V2AuthJson.Plain.RoleDocument), token);

    /// <summary>Changes a user, and retries after a concurrent change.</summary>
    /// <returns>The changed user; null if it does not exist.</returns>
    public async Task<V2User?> ChangeUserAsync(string name, Func<V2User, V2User> change, CancellationToken token) =>
        (await ChangeAsync(
            Users, name, V2AuthJson.Plain.UserDocument, old => UserDocument.Stored(change(old.ToUser())), token))?.ToUser();

    /// <summary>Changes a role, and retries after a concurrent change.</summary>
    public async Task<V2Role?> ChangeRoleAsync(string name, Func<V2Role, V2Role> change, CancellationToken token) =>
        (await ChangeAsync(
            Roles, name, V2AuthJson.Plain.RoleDocument, old => RoleDocument.Of(change(old.ToRole())), token))?.ToRole();

    /// <returns>False if the user does not exist.</returns>
    public Task<bool> TryDeleteUserAsync(string name, CancellationToken token) =>
        WriteAsync(V2Operation.Delete, PathOf(Users, name), 0, [], token);

    /// <returns>False if the role does not exist.</returns>
    public Task<bool> TryDeleteRoleAsync(string name, CancellationToken token) =>
        WriteAsync(V2Operation.Delete, PathOf(Roles, name), 0, [], token);

    public Task SetEnabledAsync(bool isEnabled, CancellationToken token) => WriteAsync(
        V2Operation.Set, PathOf(Switch), 0, isEnabled ? "true"u8.ToArray() : "false"u8.ToArray(), token);

    private static byte[] PathOf(params string[] names) =>
        [.. V2Reserved.Security, .. names.SelectMany(name => Encoding.UTF8.GetBytes("/" + Uri.EscapeDataString(name)))];

    private V2Node? Find(params string[] names)
    {
        var (error, node) = store.State.V2.Find(PathOf(names));
        return error is null ? node : null;
    }

    private IEnumerable<string> Names(string directory) =>
        Find(directory)?.Children().Select(node => Uri.UnescapeDataString(Encoding.UTF8.GetString(node.Name.Span))) ?? [];

    private T? Read<T>(string directory, string name, JsonTypeInfo<T> type)
        where T : class => name.Length > 0 && Find(directory, name) is { } node ? Read(node, type) : null;

    private static T Read<T>(V2Node node, JsonTypeInfo<T> type) => JsonSerializer.Deserialize(node.Value.Span, type)!;

    private async Task<T?> ChangeAsync<T>(
        string directory, string name, JsonTypeInfo<T> type, Func<T, T> change, CancellationToken token)
        where T : class
    {
        while (Find(directory, name) is { } node)
        {
            var changed = change(Read(node, type));
            var bytes = JsonSerializer.SerializeToUtf8Bytes(changed, type);
            if (await WriteAsync(V2Operation.CompareAndSwap, PathOf(directory, name), node.ModifiedIndex, bytes, token))
            {
                return changed;
            }
        }

        return null;
    }

    /// <returns>False if the precondition no longer holds.</returns>
    private async Task<bool> WriteAsync(
        V2Operation operation, byte[] path, ulong previousIndex, byte[] value, CancellationToken token)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeNanoseconds();
        var request = new V2Request(operation, path, now) { Value = value, PreviousIndex = previousIndex };
        var reply = await store.WriteV2Async(request, token);
        return reply.Error?.Code switch
        {
            null => true,
            V2Code.KeyExists or V2Code.CompareFailed or V2Code.KeyNotFound => false,
            _ => throw new V2Exception(reply.Error),
        };
    }
}
