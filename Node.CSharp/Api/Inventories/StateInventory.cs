using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Kv.Client.Core.Locks;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Node.Peers;
using Kv.Node.Storage;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Inventories;

/// <summary>Creates the <see cref="Inventory"/> of a state.</summary>
internal static class StateInventory
{
    /// <summary>In the units of <see cref="AuthState.Bytes"/>: about 6,000 users.</summary>
    public const long AuthBytesMax = 4 << 20;

    public static Inventory Lacking(this Inventory inventory, MissingDataKeys missing) => inventory with
    {
        MissingDataKeys = NamesOf(missing.Required),
        OptionalDataKeys = NamesOf(missing.Optional),
        AffectedSecrets = missing.Secrets is [] ? null : KeyNames.List(missing.Secrets),
    };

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

    private static string[]? NamesOf(ulong[] dataKeys) =>
        dataKeys is [] ? null : Array.ConvertAll(dataKeys, DataKeyText.NameOf);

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

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Inventory))]
internal sealed partial class InventoryJson : JsonSerializerContext;
