# The commands that Microsoft.PowerShell.SecretManagement calls when the module is registered as a vault. It expects
# them in a nested module with this name; they are not visible elsewhere.
@{
    RootModule        = 'Kv.Extension.psm1'
    ModuleVersion     = '{Version}'
    GUID              = '0c3f5f0e-6a0b-4c58-9f0e-2f4c8f1d7a36'
    Author            = 'Kv'
    Description       = 'Stores SecretManagement secrets in a Kv or etcd cluster.'
    PowerShellVersion = '5.1'
    FunctionsToExport = @(
        'Get-Secret'
        'Get-SecretInfo'
        'Remove-Secret'
        'Set-Secret'
        'Set-SecretInfo'
        'Test-SecretVault'
        'Unlock-SecretVault'
        'Unregister-SecretVault'
    )
    CmdletsToExport   = @()
    VariablesToExport = @()
    AliasesToExport   = @()
}
