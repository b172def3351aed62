// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
#if NET
using System.Text.Json.Serialization;
using JsonName = System.Text.Json.Serialization.JsonPropertyNameAttribute;
#else
using JsonName = Newtonsoft.Json.JsonPropertyAttribute;
#endif

namespace Kv.Common.Recovery;

/// <summary>The users, roles, locks and members in a state, which Restore-KvCluster compares. The fields are
/// described in docs/api.md. A list that would not fit into one message of PowerShell's remoting is null,
/// because a comparison with a part of it would be wrong.</summary>
internal sealed record Inventory
{
    /// <summary>The position of the state in its cluster's log.</summary>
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
#if NET
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
#endif
    public string[]? MissingDataKeys { get; init; }

    /// <summary>The secrets that need the <see cref="MissingDataKeys"/>, as a text for messages.</summary>
#if NET
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
#endif
    public string? AffectedSecrets { get; init; }

    /// <summary>Further data keys, without which a restore loses only earlier versions and the output of
    /// tasks; null if there are none.</summary>
#if NET
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
#endif
    public string[]? OptionalDataKeys { get; init; }
}

/// <param name="PasswordId">Changes whenever the password is set; null without a password.</param>
internal sealed record InventoryUser(string Name, string? PasswordId, string[] Roles);

internal sealed record InventoryRole(string Name, InventoryPermission[] Permissions);

/// <summary>Has the names of etcd's JSON API.</summary>
internal sealed record InventoryPermission(
    string PermType, byte[] Key, [property: JsonName("range_end")] byte[] RangeEnd);

/// <summary>A client that holds a lock or waits for it.</summary>
/// <param name="Id">Identifies the client's key.</param>
/// <param name="Ttl">The seconds that the lease lasts after a restore, unless it is renewed.</param>
internal sealed record InventoryClaim(string Id, byte[] Name, string Client, bool IsHolder, long Ttl);

/// <summary>A scheduled task with the last attempt at its latest occurrence.</summary>
/// <param name="Occurrence">In milliseconds since 1970.</param>
internal sealed record InventoryTask(string Name, long Occurrence, int Attempt, string Outcome);
