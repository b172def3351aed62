using System;
using System.Linq;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>The users, roles, locks and members in a state, as kvnode reports them. A list is null if it was
/// too long to report.</summary>
internal sealed record Inventory
{
    /// <summary>The position of the state in its cluster's log.</summary>
    public ulong Index { get; init; }

    public bool AuthEnabled { get; init; }

    public InventoryUser[]? Users { get; init; }

    public InventoryRole[]? Roles { get; init; }

    public InventoryClaim[]? Locks { get; init; }

    public InventoryTask[]? Tasks { get; init; }

    /// <summary>Includes the removed members.</summary>
    public string[] MemberIds { get; init; } = [];

    public string[] PeerUrls { get; init; } = [];

    /// <summary>The data keys that a restore needs besides this source; null if there are none.</summary>
    public string[]? MissingDataKeys { get; init; }

    /// <summary>Returns the members' hosts, spelled like <see cref="MachineFacts.Address"/>.</summary>
    public string[] Hosts() =>
    [
        .. PeerUrls
            .Select(text => Uri.TryCreate(text, UriKind.Absolute, out var url) ? new JoinHost(url) : null)
            .OfType<JoinHost>().Select(host => host.ToString()).Distinct(),
    ];
}

/// <param name="Name">The user's name.</param>
/// <param name="PasswordId">Changes whenever the password is set; null without a password.</param>
/// <param name="Roles">The granted roles.</param>
internal sealed record InventoryUser(string Name, string? PasswordId, string[] Roles);

internal sealed record InventoryRole(string Name, Permission[] Permissions);

/// <summary>A client that holds a lock or waits for it. The time to live is in seconds.</summary>
internal sealed record InventoryClaim(string Id, byte[] Name, string Client, bool IsHolder, long Ttl);

/// <summary>A scheduled task with the last attempt at its latest occurrence, which is in milliseconds since
/// 1970.</summary>
internal sealed record InventoryTask(string Name, long Occurrence, int Attempt, string Outcome);
