# The commands that SecretManagement calls. It requires them at every import of Kv, and checks their parameters. Most sessions never
# use them, so Vault.psm1 with the implementation is loaded at the first call.

$vault = $null

function Get-Secret {
    [CmdletBinding()]
    param([string] $Name, [string] $VaultName, [hashtable] $AdditionalParameters)
    & (Import-Vault) Get-Secret @PSBoundParameters
}

function Get-SecretInfo {
    [CmdletBinding()]
    param([string] $Filter, [string] $VaultName, [hashtable] $AdditionalParameters)
    & (Import-Vault) Get-SecretInfo @PSBoundParameters
}

function Set-Secret {
    [CmdletBinding()]
    param([string] $Name, [object] $Secret, [string] $VaultName, [hashtable] $AdditionalParameters, [hashtable] $Metadata)
    & (Import-Vault) Set-Secret @PSBoundParameters
}

function Set-SecretInfo {
    [CmdletBinding()]
    param([string] $Name, [hashtable] $Metadata, [string] $VaultName, [hashtable] $AdditionalParameters)
    & (Import-Vault) Set-SecretInfo @PSBoundParameters
}

function Remove-Secret {
    [CmdletBinding()]
    param([string] $Name, [string] $VaultName, [hashtable] $AdditionalParameters)
    & (Import-Vault) Remove-Secret @PSBoundParameters
}

function Test-SecretVault {
    [CmdletBinding()]
    param([string] $VaultName, [hashtable] $AdditionalParameters)
    & (Import-Vault) Test-SecretVault @PSBoundParameters
}

function Unlock-SecretVault {
    [CmdletBinding()]
    param([securestring] $Password, [string] $VaultName, [hashtable] $AdditionalParameters)
    & (Import-Vault) Unlock-SecretVault @PSBoundParameters
}

function Unregister-SecretVault {
    [CmdletBinding()]
    param([string] $VaultName, [hashtable] $AdditionalParameters)
    & (Import-Vault) Unregister-SecretVault @PSBoundParameters
}

function Import-Vault {
    # With the local scope, the commands of Vault.psm1 do not replace those above.
    if (-not $script:vault) { $script:vault = Import-Module "$PSScriptRoot/Vault.psm1" -Scope Local -PassThru -Verbose:$false }
    $script:vault
}
