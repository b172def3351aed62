using System.Management.Automation;

namespace Kv.PowerShell.Model;

/// <summary>The arrays that tables show, as PowerShell sees them through Kv.Types.ps1xml. They stay arrays,
/// but Export-Csv writes their items instead of the name of their type.</summary>
public static class KvListColumns
{
    /// <summary>Returns <see cref="KvCluster.Endpoint"/>.</summary>
    public static PSObject Endpoint(PSObject owner) =>
        new ListText(((KvCluster)owner.BaseObject).Endpoint);

    /// <summary>Returns <see cref="KvCluster.Changed"/>.</summary>
    public static PSObject Changed(PSObject owner) =>
        new ListText(((KvCluster)owner.BaseObject).Changed);

    /// <summary>Returns <see cref="KvClusterStatus.Alarm"/>.</summary>
    public static PSObject Alarm(PSObject owner) =>
        new ListText(((KvClusterStatus)owner.BaseObject).Alarm);

    /// <summary>Returns <see cref="KvDiscovery.Member"/>.</summary>
    public static PSObject Member(PSObject owner) =>
        new ListText(((KvDiscovery)owner.BaseObject).Member);

    /// <summary>Returns <see cref="KvDiscovery.MissingName"/>.</summary>
    public static PSObject MissingName(PSObject owner) =>
        new ListText(((KvDiscovery)owner.BaseObject).MissingName);

    /// <summary>Returns <see cref="KvDiscoveryMember.PeerUrl"/>.</summary>
    public static PSObject PeerUrl(PSObject owner) =>
        new ListText(((KvDiscoveryMember)owner.BaseObject).PeerUrl);

    /// <summary>Returns <see cref="KvLease.AttachedKey"/>.</summary>
    public static PSObject AttachedKey(PSObject owner) =>
        new ListText(((KvLease)owner.BaseObject).AttachedKey);

    /// <summary>Returns <see cref="KvMember.ClientUrl"/>.</summary>
    public static PSObject ClientUrl(PSObject owner) =>
        new ListText(((KvMember)owner.BaseObject).ClientUrl);

    /// <summary>Returns <see cref="KvRole.Permission"/>.</summary>
    public static PSObject Permission(PSObject owner) =>
        new ListText(((KvRole)owner.BaseObject).Permission);

    /// <summary>Returns <see cref="KvUser.Role"/>.</summary>
    public static PSObject Role(PSObject owner) =>
        new ListText(((KvUser)owner.BaseObject).Role);

    /// <summary>Returns <see cref="KvTransactionResult.Result"/>.</summary>
    public static PSObject Result(PSObject owner) =>
        new ListText(((KvTransactionResult)owner.BaseObject).Result);

    private sealed class ListText(object[] items) : PSObject(items)
    {
        public override string ToString() => string.Join(", ", (object[])BaseObject);
    }
}
