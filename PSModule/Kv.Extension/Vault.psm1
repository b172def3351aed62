# Stores secrets in a cluster. Each secret has two keys: PREFIX/value/NAME for the secret and PREFIX/info/NAME for its
# type and metadata as JSON, so that listing secrets does not read them. A secret that another client has written as
# PREFIX/NAME also belongs to the vault. Where the cluster cannot encrypt, the value is JSON with the type.
#
# Names ignore case, but keys do not. The keys keep the spelling with which the secret was created.
#
# SecretManagement replaces terminating errors by "Unable to get secret" without the cause, so all errors here are
# non-terminating.

$connections = @{}    # by vault: the connection and its parameters
$passwords = @{}      # by vault: the password from Unlock-SecretVault
$admitted = @{}       # by vault that names no cluster: the latest connection that led to its cluster

function Get-Secret {
    [CmdletBinding()]
    param([string] $Name, [string] $VaultName, [hashtable] $AdditionalParameters)

    try {
        Use-Vault $VaultName $AdditionalParameters {
            $row = Get-KvKey -LiteralKey (Resolve-SecretKey $Name) -AsJson -Connection $connection
            $stored = if ($row.IsSecret) { Get-KvSecret $row.Key -AsVaultEntry -Connection $connection } else { $row.Value }
            ConvertFrom-StoredSecret $stored
        }
    }
    catch [Kv.PowerShell.Errors.KvNotFoundException] {
        # SecretManagement tries the next vault or reports the missing secret.
    }
    catch { $PSCmdlet.WriteError($_) }
}

function Get-SecretInfo {
    [CmdletBinding()]
    param([string] $Filter, [string] $VaultName, [hashtable] $AdditionalParameters)

    try {
        Use-Vault $VaultName $AdditionalParameters {
            # SecretManagement fails if a vault lists two names that differ only in case.
            $listed = [Collections.Generic.Dictionary[string, string]]::new([StringComparer]::OrdinalIgnoreCase)
            foreach ($row in Get-KvKey "${prefix}info/" -Prefix -AsJson -Connection $connection) {
                $name = $row.Key.Substring("${prefix}info/".Length)
                if ($name -notlike $Filter) { continue }
                if ($listed.ContainsKey($name)) {
                    Write-Warning (Format-Ambiguity $listed[$name], $name)
                    continue
                }
                $listed[$name] = $name
                [Microsoft.PowerShell.SecretManagement.SecretInformation]::new(
                    $name, $row.Value.Type, $VaultName, (ConvertFrom-StoredMetadata $row.Value.Metadata))
            }
            # Only the secret itself has its type, and each read is audited.
            foreach ($row in Get-SecretRow) {
                $name = Get-SecretName $row.Key
                if ($name -notlike $Filter -or $listed.ContainsKey($name)) { continue }
                $listed[$name] = $name
                [Microsoft.PowerShell.SecretManagement.SecretInformation]::new($name, 'Unknown', $VaultName, @{})
            }
        }
    }
    catch { $PSCmdlet.WriteError($_) }
}

function Set-Secret {
    [CmdletBinding()]
    param([string] $Name, [object] $Secret, [string] $VaultName, [hashtable] $AdditionalParameters, [hashtable] $Metadata = @{})

    try {
        Use-Vault $VaultName $AdditionalParameters {
            $stored = ConvertTo-StoredSecret $Secret
            $info = @{ Type = $stored.Type; Metadata = ConvertTo-StoredMetadata $Metadata }
            foreach ($attempt in 1..100) {
                $rows = @(Get-KvKey "${prefix}value/" -Prefix -KeysOnly -Connection $connection)
                if ($spelling = Find-Spelling "${prefix}value/" $Name $rows) {
                    $key = "${prefix}value/$spelling"
                    $guard = New-KvCompare (Format-ExactKey $key) -Exists
                }
                elseif ($spelling = Find-Spelling $prefix $Name (Get-OuterSecretRow)) {
                    $key = "$prefix$spelling"
                    $guard = New-KvCompare (Format-ExactKey $key) -Exists
                }
                else {
                    # Any secret that was created after the listing may have this name in another spelling.
                    $spelling, $key, $newest = $Name, "${prefix}value/$Name", 0L
                    foreach ($row in $rows) { $newest = [Math]::Max($newest, $row.CreateRevision) }
                    $guard = New-KvCompare "${prefix}value/" -Prefix -Operator Less -CreateRevision ($newest + 1)
                }
                $putInfo = New-KvOperation Put "${prefix}info/$spelling" $info -AsJson
                if (Write-SecretKey $key $stored $guard $putInfo) { return }
            }
            Write-Error "The secret '$Name' was not stored, because other clients kept changing the vault. Try again." -ErrorId KvConflict -Category WriteError
        }
    }
    catch { $PSCmdlet.WriteError($_) }
}

function Set-SecretInfo {
    [CmdletBinding()]
    param([string] $Name, [hashtable] $Metadata, [string] $VaultName, [hashtable] $AdditionalParameters)

    try {
        Use-Vault $VaultName $AdditionalParameters {
            $spelling = Resolve-SecretName "${prefix}info/" $Name
            $type, $revision = 'Unknown', 0
            if (Test-KvKey -LiteralKey "${prefix}info/$spelling" -Connection $connection) {
                $row = Get-KvKey -LiteralKey "${prefix}info/$spelling" -AsJson -Connection $connection
                $type, $revision = $row.Value.Type, $row.ModRevision
            }
            else {
                $spelling = Get-SecretName (Get-KvKey -LiteralKey (Resolve-SecretKey $Name) -KeysOnly -Connection $connection).Key
            }
            $info = @{ Type = $type; Metadata = ConvertTo-StoredMetadata $Metadata }
            Set-KvKey "${prefix}info/$spelling" $info -AsJson -IfModRevision $revision -Connection $connection
        }
    }
    catch { $PSCmdlet.WriteError($_) }
}

function Remove-Secret {
    [CmdletBinding()]
    param([string] $Name, [string] $VaultName, [hashtable] $AdditionalParameters)

    try {
        Use-Vault $VaultName $AdditionalParameters {
            $key = Resolve-SecretKey $Name
            $infoKey = "${prefix}info/$(Get-SecretName $key)"
            if (-not (Test-KvKey -LiteralKey $infoKey -Connection $connection)) {
                $null = Get-KvKey -LiteralKey $key -KeysOnly -Connection $connection
            }
            $null = Invoke-KvTransaction -Connection $connection -Then @(
                New-KvOperation Remove (Format-ExactKey $key)
                New-KvOperation Remove (Format-ExactKey $infoKey))
        }
    }
    catch { $PSCmdlet.WriteError($_) }
}

function Test-SecretVault {
    [CmdletBinding()]
    param([string] $VaultName, [hashtable] $AdditionalParameters)

    try {
        Use-Vault $VaultName $AdditionalParameters {
            $null = Get-KvKey "${prefix}info/" -Prefix -CountOnly -Connection $connection
        }
        $true
    }
    catch {
        $PSCmdlet.WriteError($_)
        $false
    }
}

function Unlock-SecretVault {
    [CmdletBinding()]
    param([securestring] $Password, [string] $VaultName, [hashtable] $AdditionalParameters)

    if (-not $AdditionalParameters['UserName']) {
        Write-Error "The vault '$VaultName' was registered without the parameter UserName, so it cannot log in." -ErrorId KvAuthFailed -Category AuthenticationError
        return
    }
    try {
        Close-Vault $VaultName
        $passwords[$VaultName] = $Password
        Use-Vault $VaultName $AdditionalParameters { }
    }
    catch {
        Close-Vault $VaultName
        $PSCmdlet.WriteError($_)
    }
}

function Unregister-SecretVault {
    [CmdletBinding()]
    param([string] $VaultName, [hashtable] $AdditionalParameters)

    Close-Vault $VaultName
    $admitted.Remove($VaultName)
    [Kv.PowerShell.Local.VaultConnection]::Forget($VaultName)
}

# Runs a script block with the vault's $connection and key $prefix, and stops at the first error.
function Use-Vault([string] $VaultName, [hashtable] $AdditionalParameters, [scriptblock] $Action) {
    $ErrorActionPreference = 'Stop'
    if ($AdditionalParameters['Verbose']) { $VerbosePreference = 'Continue' }
    $prefix = 'secrets/'
    if ($AdditionalParameters['Prefix']) { $prefix = $AdditionalParameters['Prefix'].TrimEnd('/') + '/' }
    $connection = Connect-Vault $VaultName $AdditionalParameters
    & $Action
}

# Writes a secret and its metadata together. Returns false if the guard does not hold.
function Write-SecretKey([string] $Key, [hashtable] $Stored, [object] $Guard, [object] $PutInfo) {
    try {
        $put = New-KvOperation Put $Key ([Kv.PowerShell.Values.VaultSecret]::FromEntry($Stored))
        return (Invoke-KvTransaction -Connection $connection -If $Guard -Then $put, $PutInfo).Succeeded
    }
    catch [Kv.PowerShell.Errors.KvRequestException] {
        if ($_.Exception.Code -ne 'Unimplemented') { throw }
        # SecretManagement may return the parameter as text, and any text would be true.
        if ("$($AdditionalParameters['AllowPlainText'])" -ne 'true') {
            $advice = 'To store plain values there, register the vault with the parameter AllowPlainText = $true.'
            Write-Error "$($_.Exception.Message) $advice" -ErrorId KvRequestRefused -Category NotImplemented
        }
    }
    $put = New-KvOperation Put $Key $Stored -AsJson
    (Invoke-KvTransaction -Connection $connection -If $Guard -Then $put, $PutInfo).Succeeded
}

# The name of a secret may have a star or a final slash, which would otherwise stand for several keys.
function Format-ExactKey([string] $Key) { $Key -replace '[*?]|/$', '`$0' }

# Returns the key of a secret, or the key that a new secret with this name would get.
function Resolve-SecretKey([string] $Name) {
    $key = "${prefix}value/$(Resolve-SecretName "${prefix}value/" $Name)"
    if (Test-KvKey -LiteralKey $key -Connection $connection) { return $key }
    $rows = @(Get-OuterSecretRow)
    foreach ($row in $rows) { if ($row.Key.Equals("$prefix$Name")) { return $row.Key } }
    $spelling = Find-Spelling $prefix $Name $rows
    if ($spelling) { "$prefix$spelling" } else { $key }
}

function Get-SecretName([string] $Key) {
    $Key.Substring($prefix.Length) -creplace '^value/'
}

# Lists the secrets below the prefix, without their text. A user who may read only a part of the prefix, such as info/,
# sees only the secrets that the vault has written.
function Get-SecretRow {
    try { Get-KvKey $prefix -Prefix -Connection $connection | Where-Object IsSecret }
    catch { if ($_.Exception.ErrorId -ne 'KvPermissionDenied') { throw } }
}

# Lists the secrets that other clients have written outside the folder value/.
function Get-OuterSecretRow {
    Get-SecretRow | Where-Object { -not $_.Key.StartsWith("${prefix}value/", [StringComparison]::Ordinal) }
}

# Returns the stored spelling of a name, or the name itself if no secret has it.
function Resolve-SecretName([string] $Folder, [string] $Name) {
    if (Test-KvKey -LiteralKey "$Folder$Name" -Connection $connection) { return $Name }
    $spelling = Find-Spelling $Folder $Name (Get-KvKey $Folder -Prefix -KeysOnly -Connection $connection)
    if ($spelling) { $spelling } else { $Name }
}

# Returns the spelling that a name has among these keys, or nothing. Several spellings may hold different secrets, so
# only the user can decide which one to keep.
function Find-Spelling([string] $Folder, [string] $Name, [object[]] $Rows) {
    $found = @(foreach ($row in $Rows) {
            if ($row.Key.Equals("$Folder$Name", [StringComparison]::OrdinalIgnoreCase)) { $row.Key.Substring($Folder.Length) }
        })
    if ($found.Count -gt 1) { Write-Error (Format-Ambiguity $found) -ErrorId KvConflict -Category ResourceExists }
    $found
}

function Format-Ambiguity([string[]] $Names) {
    "The names of the secrets '$($Names -join "' and '")' differ only in case. Keep one, and remove the rest with Remove-Secret."
}

# Passes the vault's parameters to Connect-KvCluster, except those for the vault itself. A vault can be registered again
# with other parameters, which require a new connection.
function Connect-Vault([string] $VaultName, [hashtable] $AdditionalParameters) {
    $settings = $AdditionalParameters.Clone()
    'Verbose', 'Prefix', 'UserName', 'AllowPlainText' | ForEach-Object { $settings.Remove($_) }
    $user = $AdditionalParameters['UserName']
    $isNamed = $settings.Keys -match '^(Endpoints?|ClientUrl|Name)$'
    if (-not $isNamed -and ($current = Find-CallerConnection $VaultName)) {
        if (-not $user -and $settings.Count -eq 0) { return $current }
        $settings['Endpoint'] = $current.Endpoint -join ','
        if ($current.CACertificateFile -and -not $settings['CACertificateFile']) {
            $settings['CACertificateFile'] = $current.CACertificateFile
        }
    }
    $text = "$user " + (($settings.GetEnumerator() | Sort-Object Key | ForEach-Object { "$($_.Key)=$($_.Value)" }) -join ' ')
    $known = $connections[$VaultName]
    if ($known -and $known.Parameters -ceq $text -and $known.Connection.IsOpen) { return $known.Connection }

    if ($settings.ContainsKey('Endpoint') -and $settings['Endpoint'] -isnot [string]) {
        Write-Error "The parameter Endpoint of the vault '$VaultName' must be a single string. SecretManagement does not support lists: separate endpoints by commas." -ErrorId KvEndpointInvalid -Category InvalidArgument
    }
    if ($user) {
        if (-not $passwords[$VaultName]) {
            Write-Error "The vault '$VaultName' needs the password of '$user'. Run: Unlock-SecretVault $VaultName" -ErrorId KvAuthFailed -Category AuthenticationError
        }
        $settings['Credential'] = [pscredential]::new($user, $passwords[$VaultName])
    }
    $connection = Connect-KvCluster @settings -NoDefault
    if (-not $isNamed -and -not [Kv.PowerShell.Local.VaultConnection]::Admits($VaultName, $connection)) {
        Disconnect-KvCluster $connection
        Write-Error -ErrorRecord ([Kv.PowerShell.Local.VaultConnection]::Mismatch($VaultName, $connection))
    }
    $connections[$VaultName] = @{ Connection = $connection; Parameters = $text }
    $connection
}

# A vault that names no cluster stays with the cluster of its first use. Returns the caller's current connection if it
# leads there, otherwise the last one that did. Returns nothing if the caller has no connection.
function Find-CallerConnection([string] $VaultName) {
    $current = [Kv.PowerShell.Local.VaultConnection]::OfCaller()
    foreach ($candidate in $current, $admitted[$VaultName]) {
        if ($candidate.IsOpen -and [Kv.PowerShell.Local.VaultConnection]::Admits($VaultName, $candidate)) {
            $admitted[$VaultName] = $candidate
            return $candidate
        }
    }
    if ($current) { Write-Error -ErrorRecord ([Kv.PowerShell.Local.VaultConnection]::Mismatch($VaultName, $current)) }
}

function Close-Vault([string] $VaultName) {
    if ($connections[$VaultName]) { Disconnect-KvCluster $connections[$VaultName].Connection }
    $connections.Remove($VaultName)
    $passwords.Remove($VaultName)
}

function ConvertTo-StoredSecret([object] $Secret) {
    if ($Secret -is [string]) { @{ Type = 'String'; Value = $Secret } }
    elseif ($Secret -is [byte[]]) { @{ Type = 'ByteArray'; Value = [Convert]::ToBase64String($Secret) } }
    elseif ($Secret -is [securestring]) {
        @{ Type = 'SecureString'; Value = [System.Net.NetworkCredential]::new('', $Secret).Password }
    }
    elseif ($Secret -is [pscredential]) {
        @{ Type = 'PSCredential'; UserName = $Secret.UserName; Value = $Secret.GetNetworkCredential().Password }
    }
    elseif ($Secret -is [hashtable]) {
        $entries = @{}
        foreach ($entry in $Secret.GetEnumerator()) { $entries[$entry.Key] = ConvertTo-StoredSecret $entry.Value }
        @{ Type = 'Hashtable'; Value = $entries }
    }
    else {
        $type = if ($null -eq $Secret) { 'null' } else { $Secret.GetType().Name }
        Write-Error "A secret and its entries must be of type string, SecureString, PSCredential, byte[] or Hashtable, not $type." -ErrorId KvValueNotText -Category InvalidType
    }
}

function ConvertFrom-StoredSecret([object] $Stored) {
    switch ($Stored.Type) {
        'String' { $Stored.Value }
        'ByteArray' { , [Convert]::FromBase64String($Stored.Value) }
        'SecureString' { [System.Net.NetworkCredential]::new('', $Stored.Value).SecurePassword }
        'PSCredential' { [pscredential]::new($Stored.UserName, [System.Net.NetworkCredential]::new('', $Stored.Value).SecurePassword) }
        'Hashtable' {
            $entries = @{}
            foreach ($entry in $Stored.Value.PSObject.Properties) { $entries[$entry.Name] = ConvertFrom-StoredSecret $entry.Value }
            $entries
        }
    }
}

# JSON has no date type, so a date is stored as an object.
function ConvertTo-StoredMetadata([hashtable] $Metadata) {
    $stored = @{}
    foreach ($entry in $Metadata.GetEnumerator()) {
        $stored[$entry.Key] = if ($entry.Value -is [datetime]) { @{ DateTime = $entry.Value.ToString('o') } } else { $entry.Value }
    }
    $stored
}

function ConvertFrom-StoredMetadata([object] $Stored) {
    $metadata = @{}
    foreach ($entry in $Stored.PSObject.Properties) {
        $value = $entry.Value
        $metadata[$entry.Name] = if ($value -is [long] -and $null -ne ($value -as [int])) { [int] $value }
        elseif ($value -is [psobject] -and $value.DateTime) { [datetime]::Parse($value.DateTime, $null, 'RoundtripKind') }
        else { $value }
    }
    $metadata
}
