using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Node.Peers;
using Kv.Node.Storage;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Inventories;

/// <summary>The users, roles, locks and members in a state, which Restore-KvCluster compares. The fields are
/// described in docs/api.md. A list that would not fit into one message of PowerShell's remoting is null,
/// because a comparison with a part of it would be wrong.</summary>
internal sealed record Inventory
{
    /// <summary>In the units of <see cref="AuthState.Bytes"/>: about 6,000 users.</summary>
    public const long AuthBytesMax = 4 << 20;

    public ulong Index { get; init; }

    public bool AuthEnabled { get; init; }

    public InventoryUser[]? Users { get; init; }

    public InventoryRole[]? Roles { get; init; }

    public InventoryClaim[]? Locks { get; init; }

    public InventoryTask[]? Tasks { get; init; }

    /// <summary>Includes the removed members. A snapshot has no cluster id, so these identify its
    /// cluster.</summary>
    public string[] MemberIds { get; init; } = [];

    public string[] PeerUrls { get; init; } = [];

    /// <summary>The data keys that a restore needs besides this source; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? MissingDataKeys { get; init; }

    public Inventory Lacking(ulong[] dataKeys) => dataKeys is []
        ? this
        : this with { MissingDataKeys = Array.ConvertAll(dataKeys, DataKeyText.NameOf) };

    public static async Task<Inventory> OfAsync(StoreState state, ValueReader values, CancellationToken token)
    {
        var claims = new LockClaims();
        foreach (var key in state.Leases.SelectMany(lease => state.LeaseKeys(lease.Id)))
        {
            if (LockClaims.MayBeClaim(key.Span) && state.Get(key, 0) is { } row)
            {
                ReadOnlyMemory<byte> value = default;
                try
                {
                    value = row.ValueLength > LockNote.BytesMax ? value : await values.ReadAsync(row, token);
                }
                catch (DamagedValueException)
                {
                    // The value only describes the holder, and must not prevent a recovery.
                }

                claims.Put(row, value.Span);
            }
        }

        return Of(state, state.Members, state.RemovedMembers) with
        {
            Locks = claims.List(state.FindLease),
            Tasks = await TaskRecords.ListAsync(state, values, token),
        };
    }

    /// <summary>Returns everything except the locks and tasks.</summary>
    public static Inventory Of(StoreState state, IReadOnlyList<Member> members, IEnumerable<ulong> removed)
    {
        var fits = state.Auth.Bytes <= AuthBytesMax;
        return new()
        {
            Index = state.AppliedIndex,
            AuthEnabled = state.Auth.IsEnabled,
            Users = fits ? [.. state.Auth.Users.Select(Describe)] : null,
            Roles = fits ? [.. state.Auth.Roles.Select(Describe)] : null,
            MemberIds = [.. members.Select(member => member.Id).Concat(removed).Select(PeerHeaders.Hex)],
            PeerUrls = [.. members.SelectMany(member => member.PeerUrls)],
        };
    }

    public static string Fingerprint(ReadOnlySpan<byte> bytes) =>
        Convert.ToHexStringLower(SHA256.HashData(bytes), 0, sizeof(ulong));

    /// <summary>The fingerprint hides the random salt of the hash, so nobody can test passwords against
    /// it.</summary>
    private static InventoryUser Describe(User user) => new(
        user.Name,
        user.HasPassword ? Fingerprint(Encoding.UTF8.GetBytes(user.PasswordHash)) : null,
        user.Roles);

    private static InventoryRole Describe(Role role) =>
        new(role.Name, Array.ConvertAll(role.Permissions, Describe));

    private static InventoryPermission Describe(Permission permission) =>
        new(permission.Kind.ToString().ToUpperInvariant(), permission.Key, permission.RangeEnd);
}

internal sealed record InventoryUser(string Name, string? PasswordId, string[] Roles);

internal sealed record InventoryRole(string Name, InventoryPermission[] Permissions);

/// <summary>Has the names of etcd's JSON API.</summary>
internal sealed record InventoryPermission(
    string PermType, byte[] Key, [property: JsonPropertyName("range_end")] byte[] RangeEnd);

/// <summary>A client that holds a lock or waits for it.</summary>
/// <param name="Id">Identifies the client's key.</param>
/// <param name="Ttl">The seconds that the lease lasts after a restore, unless it is renewed.</param>
internal sealed record InventoryClaim(string Id, byte[] Name, string Client, bool IsHolder, long Ttl);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Inventory))]
internal sealed partial class InventoryJson : JsonSerializerContext;
