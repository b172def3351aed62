namespace Kv.Client.Tests.Rules;

/// <summary>The commands that need no row in <see cref="CommandTable"/>, by surface.</summary>
internal static class OtherCommands
{
    public static readonly Dictionary<string, string[]> WriteNoKeys = new()
    {
        ["module"] =
        [
            "Add-KvClusterNode", "Add-KvMember", "Clear-KvAlarm", "Clear-KvSecret", "Compress-KvHistory",
            "Disable-KvAuthentication", "Disconnect-KvCluster", "Enable-KvAuthentication", "Enable-KvBackup",
            "Export-KvKey", "Export-KvProfile", "Grant-KvPermission", "Grant-KvRole", "Import-KvProfile",
            "Install-KvCluster", "Install-KvService", "Move-KvLeader", "New-KvCertificate",
            "New-KvClientCertificate", "New-KvCluster", "New-KvClusterConfig", "New-KvLease",
            "New-KvRole", "New-KvUser", "Optimize-KvStorage", "Remove-KvCluster",
            "Remove-KvMachine", "Remove-KvMember", "Remove-KvNode", "Remove-KvRole", "Remove-KvUser",
            "Restart-KvNode", "Revoke-KvPermission", "Revoke-KvRole", "Save-KvSnapshot", "Set-KvMember",
            "Save-KvDataKey", "Update-KvDataKey", "Export-KvAccess", "Sync-KvAccess",
            "Set-KvUser", "Start-KvNode", "Stop-KvNode", "Uninstall-KvCluster", "Uninstall-KvService",
            "Update-KvCluster", "Update-KvClusterKey", "Update-KvLease", "Use-KvLease",
        ],
        ["drive"] =
        [
            "ClearContent", "ConvertPath", "GetChildItems", "GetChildName", "GetChildNames",
            "GetContentReader", "GetItem", "GetParentPath", "HasChildItems", "IsItemContainer", "IsValidPath",
            "ItemExists", "MakePath", "NewDrive", "NormalizeRelativePath", "RemoveDrive", "StopProcessing",
        ],
        ["kvctl"] =
        [
            "alarm disarm", "alarm list", "auth disable", "auth enable", "auth status", "changes",
            "compaction", "completion bash", "completion fish", "completion powershell", "completion zsh",
            "defrag", "diff", "downgrade cancel", "downgrade enable", "downgrade validate", "endpoint hashkv",
            "endpoint health", "endpoint status", "exec", "get", "help", "identity", "lease grant",
            "lease keep-alive", "lease list", "lease timetolive", "member add", "member list",
            "member promote", "member remove", "member update", "move-leader", "options", "role add",
            "role delete", "role get", "role grant-permission", "role list", "role revoke-permission",
            "secret clear", "secret get", "secret list",
            "data-key replace", "data-key save", "access", "audit", "settings",
            "snapshot save", "snapshot status", "task history", "task list", "user add", "user delete",
            "user get", "user grant-role", "user list", "user passwd", "user revoke-role", "version", "watch",
        ],
        ["Kv.Client"] =
        [
            "ClearSecretAsync", "GetSecretAsync", "ListSecretsAsync",
            "GetAllAsync", "GetAllAtRevisionAsync", "GetAsync", "GetAtRevisionAsync", "GetChangesAsync",
            "GetHistoryAsync", "GetLeaderAsync", "GetLockAsync", "GrantLeaseAsync", "ListAsync",
            "OpenViewAsync", "PingAsync", "WatchAsync", "WatchKeyAsync", "WatchLeaderAsync",
        ],
        ["console"] = [],
    };

    /// <summary>Commands that write keys, but cannot be aimed at the folder of a scene.</summary>
    public static readonly (string Surface, string Command, string Reason)[] CannotRunInAScene =
    [
        ("module", "Exit-KvElection", "It only gives up a claim of its own session."),
        ("module", "Measure-KvPerformance", "It writes to a scratch folder of its own."),
        ("module", "New-KvDiscoveryToken", "It writes to a new folder of the discovery service."),
        ("module", "Repair-KvCluster", "It replaces the whole store."),
        ("module", "Restore-KvCluster", "It replaces the whole store."),
        ("module", "Restore-KvSnapshot", "It creates a data directory."),
        ("module", "Update-KvVault", "It converts only the keys of a vault."),
        ("kvctl", "check datascale", "It writes to a scratch folder of its own."),
        ("kvctl", "check perf", "It writes to a scratch folder of its own."),
        ("kvctl", "elect", "It writes only its own claim, and runs until it is stopped."),
        ("kvctl", "make-mirror", "It writes to a second cluster, and runs until it is stopped."),
        ("kvctl", "snapshot restore", "It creates a data directory."),
    ];
}
