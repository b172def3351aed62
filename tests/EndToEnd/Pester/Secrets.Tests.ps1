# Tests the cluster as a SecretManagement vault, and that commands do not reveal secrets.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    $plain = 'hunter2hunter2'
    $secure = ConvertTo-SecureString $plain -AsPlainText -Force
    $credential = [pscredential]::new('app', $secure)
}

Describe 'A vault' -Tag Extended {
    BeforeAll {
        # SecretManagement is not available from a package registry that the tests can rely on. This creates its class with the
        # constructor that vaults use, and the tests call the vault's commands like SecretManagement.
        Add-Type @'
namespace Microsoft.PowerShell.SecretManagement
{
    public enum SecretType { Unknown, ByteArray, String, SecureString, PSCredential, Hashtable }

    public sealed class SecretInformation
    {
        public readonly string Name, VaultName;
        public readonly SecretType Type;
        public readonly System.Collections.Hashtable Metadata;

        public SecretInformation(string name, SecretType type, string vaultName, System.Collections.Hashtable metadata)
        {
            Name = name;
            Type = type;
            VaultName = vaultName;
            Metadata = metadata;
        }
    }
}
'@
        function Invoke-Vault([string] $Command, [hashtable] $Parameters = @{}, [hashtable] $VaultParameters = $registered) {
            $all = $Parameters + @{ VaultName = 'kv'; AdditionalParameters = $VaultParameters + @{ Verbose = $false } }
            & (Get-Module Kv) "Kv.Extension\$Command" @all
        }

        function ConvertTo-Plain([securestring] $Text) { [System.Net.NetworkCredential]::new('', $Text).Password }

        # The parameters and permissions that the user of a vault needs.
        $registered = @{ Endpoint = $connection.Endpoint -join ','; Prefix = 'team'; UserName = 'app' }
        New-KvRole vault
        Grant-KvPermission vault team/ ReadWrite -Prefix
        New-KvUser -Credential $credential
        Grant-KvRole vault app
        $root = [pscredential]::new('root', $secure)
        New-KvUser -Credential $root
        Grant-KvRole root root
        Enable-KvAuthentication -Confirm:$false
        $asRoot = Connect-KvCluster $connection.Endpoint -Credential $root -NoDefault
        $locked = try { Invoke-Vault Get-Secret @{ Name = 'text' } } catch { "$_" }
        Invoke-Vault Unlock-SecretVault @{ Password = $secure }
    }

    AfterAll {
        Invoke-Vault Unregister-SecretVault
        Disable-KvAuthentication -Connection $asRoot -Confirm:$false
    }

    It 'requests a password if it needs one' { $locked | Should -Match 'Unlock-SecretVault kv' }

    It 'returns <Type> as <Type>' -ForEach @(
        @{ Type = 'String'; Secret = "t$([char] 0xe4)xt`n" }
        @{ Type = 'String'; Secret = '' }
        @{ Type = 'String'; Secret = '2026-01-02T03:04:05Z' }
        @{ Type = 'ByteArray'; Secret = [byte[]](0, 200, 13) }
        @{ Type = 'ByteArray'; Secret = [byte[]]@() }
    ) {
        Invoke-Vault Set-Secret @{ Name = 'a/b c'; Secret = $Secret; Metadata = @{} }
        $read = Invoke-Vault Get-Secret @{ Name = 'a/b c' }
        , $read | Should -BeOfType $Secret.GetType()
        $read | Should -Be $Secret
        (Invoke-Vault Get-SecretInfo @{ Filter = 'a/*' }).Type | Should -Be $Type
    }

    It 'returns objects that contain passwords' {
        Invoke-Vault Set-Secret @{ Name = 'secure'; Secret = $secure; Metadata = @{} }
        ConvertTo-Plain (Invoke-Vault Get-Secret @{ Name = 'secure' }) | Should -BeExactly $plain
        Invoke-Vault Set-Secret @{ Name = 'all'; Secret = @{ user = $credential; bytes = [byte[]](1, 2); Keys = 'x' }; Metadata = @{} }
        $read = Invoke-Vault Get-Secret @{ Name = 'all' }
        $read.user.UserName | Should -Be app
        ConvertTo-Plain $read.user.Password | Should -BeExactly $plain
        , $read.bytes | Should -BeOfType byte[]
        $read['Keys'] | Should -Be x
    }

    It 'stores metadata, and returns it without reading secrets' {
        $time = [datetime] '2026-01-02T03:04:05.6789Z'
        Invoke-Vault Set-Secret @{ Name = 'info'; Secret = 'x'; Metadata = @{ n = 7; large = 5000000000; text = '2026-01-02'; time = $time } }
        $info = Invoke-Vault Get-SecretInfo @{ Filter = 'INF*' }
        $info.VaultName | Should -Be kv
        $info.Metadata.n | Should -BeOfType int
        $info.Metadata.large | Should -Be 5000000000
        $info.Metadata.text | Should -BeExactly '2026-01-02'
        $info.Metadata.time | Should -Be $time
        Invoke-Vault Set-SecretInfo @{ Name = 'info'; Metadata = @{ n = 8 } }
        (Invoke-Vault Get-SecretInfo @{ Filter = 'info' }).Metadata.Keys | Should -Be n
        Invoke-Vault Get-Secret @{ Name = 'info' } | Should -Be x
    }

    It 'removes secrets completely' {
        Invoke-Vault Set-Secret @{ Name = 'gone'; Secret = 'x'; Metadata = @{} }
        Invoke-Vault Remove-Secret @{ Name = 'gone' }
        Invoke-Vault Get-Secret @{ Name = 'gone' } | Should -BeNullOrEmpty
        Get-KvKey '*gone' -Connection $asRoot | Should -BeNullOrEmpty
        { Invoke-Vault Remove-Secret @{ Name = 'gone' } } | Should -Throw -ErrorId 'KvKeyNotFound*'
    }

    It 'ignores the case of names, and keeps the first spelling' {
        Invoke-Vault Set-Secret @{ Name = 'SqlPassword'; Secret = 'old' }
        Invoke-Vault Set-Secret @{ Name = 'SQLPassword'; Secret = 'new' }
        'SqlPassword', 'sqlpassword' | ForEach-Object { Invoke-Vault Get-Secret @{ Name = $_ } } | Should -Be new, new
        Invoke-Vault Set-SecretInfo @{ Name = 'SQLPASSWORD'; Metadata = @{ n = 1 } }
        $info = Invoke-Vault Get-SecretInfo @{ Filter = 'sql*' }
        $info.Name, $info.Metadata.n | Should -BeExactly SqlPassword, 1
        Invoke-Vault Remove-Secret @{ Name = 'sqlPassword' }
        Get-KvKey '*Password' -Connection $asRoot | Should -BeNullOrEmpty
    }

    It 'keeps stored secrets whose names differ only in case' {
        foreach ($name in 'Pair', 'PAIR') {
            Set-KvKey "team/value/$name" @{ Type = 'String'; Value = $name } -AsJson -Connection $asRoot
            Set-KvKey "team/info/$name" @{ Type = 'String'; Metadata = @{} } -AsJson -Connection $asRoot
        }
        { Invoke-Vault Set-Secret @{ Name = 'Pair'; Secret = 'new' } } | Should -Throw "*'PAIR' and 'Pair'*"
        { Invoke-Vault Get-Secret @{ Name = 'pair' } } | Should -Throw -ErrorId 'KvConflict*'
        'Pair', 'PAIR' | ForEach-Object { Invoke-Vault Get-Secret @{ Name = $_ } } | Should -BeExactly Pair, PAIR
        $info, $warning = Invoke-Vault Get-SecretInfo @{ Filter = 'pair' } 3>&1
        $info.Name | Should -BeExactly PAIR
        "$warning" | Should -BeLike '*differ only in case*'
        Invoke-Vault Remove-Secret @{ Name = 'PAIR' }
        Invoke-Vault Get-Secret @{ Name = 'PAIR' } | Should -BeExactly Pair
    }

    It 'stores one secret if another client creates it in another spelling at the same time' {
        # The rival writes after the vault has looked for the name, and just before the vault's transaction.
        $rival = {
            Remove-Item function:Invoke-KvTransaction
            Set-Secret -Name RACE -Secret first -VaultName $VaultName -AdditionalParameters $AdditionalParameters
            Invoke-KvTransaction @args
        }
        $extension = & ((Get-Module Kv).NestedModules | Where-Object Name -EQ Kv.Extension) Import-Vault
        & $extension { Set-Item function:script:Invoke-KvTransaction $args[0] } $extension.NewBoundScriptBlock($rival)
        Invoke-Vault Set-Secret @{ Name = 'race'; Secret = 'second' }
        (Get-KvKey team/*/race, team/*/RACE -Connection $asRoot).Key | Should -BeExactly team/info/RACE, team/value/RACE
        Invoke-Vault Get-Secret @{ Name = 'RACE' } | Should -Be second
    }

    It 'stores the text itself, and only as a secret' {
        Invoke-Vault Set-Secret @{ Name = 'shop'; Secret = $secure }
        Get-KvSecret team/value/shop -AsPlainText -Connection $asRoot | Should -BeExactly $plain
    }

    It 'reads, lists, changes and removes a secret that another client has written as <_>' -ForEach 'team/value/Other', 'team/Other' {
        $key = $_
        Set-KvKey $key $secure -Connection $asRoot
        Set-KvKey team/OtherSetting 1 -Connection $asRoot
        ConvertTo-Plain (Invoke-Vault Get-Secret @{ Name = 'other' }) | Should -BeExactly $plain
        Invoke-Vault Get-Secret @{ Name = 'OtherSetting' } | Should -BeNullOrEmpty
        (Invoke-Vault Get-SecretInfo @{ Filter = 'other*' }).Name | Should -BeExactly Other
        Invoke-Vault Set-SecretInfo @{ Name = 'other'; Metadata = @{ n = 1 } }
        (Invoke-Vault Get-SecretInfo @{ Filter = 'other' }).Metadata.n | Should -Be 1
        Invoke-Vault Set-Secret @{ Name = 'other'; Secret = 'new' }
        Get-KvSecret $key -AsPlainText -Connection $asRoot | Should -Be new
        Invoke-Vault Remove-Secret @{ Name = 'other' }
        Get-KvKey '*Other' -Connection $asRoot | Should -BeNullOrEmpty
    }

    It 'lists secrets for a user who may read only their metadata' {
        Invoke-Vault Set-Secret @{ Name = 'listed'; Secret = 'x' }
        Copy-KvKey team/info/listed lists/info/listed -Connection $asRoot
        Grant-KvPermission vault lists/info/ Read -Prefix -Connection $asRoot
        $lists = @{ Endpoint = $registered.Endpoint; Prefix = 'lists'; UserName = 'app' }
        (Invoke-Vault Get-SecretInfo @{ Filter = '*' } $lists).Name | Should -Be listed
    }

    It 'reads the plain values of Kv 0.7.0, also after Update-KvVault has converted them' {
        $old = @{ Endpoint = $registered.Endpoint; Prefix = 'team/old'; UserName = 'app' }
        $entries = [ordered]@{
            a = '{"Value":"AMg=","Type":"ByteArray"}'
            b = '{"Value":{"user":{"UserName":"app","Value":"pw","Type":"PSCredential"}},"Type":"Hashtable"}'
            c = '{"Value":"secure","Type":"SecureString"}'
            d = '{"Value":"2026-01-02T03:04:05Z","Type":"String"}'
        }
        $entries.GetEnumerator() | Set-KvKey -Key { "team/old/value/$($_.Key)" } -Connection $asRoot
        Set-KvKey team/old/info/c '{"Type":"SecureString","Metadata":{"n":1}}' -Connection $asRoot
        function Test-Entry {
            Invoke-Vault Get-Secret @{ Name = 'a' } $old | Should -Be @(, [byte[]](0, 200))
            (Invoke-Vault Get-Secret @{ Name = 'b' } $old).user.GetNetworkCredential().Password | Should -Be pw
            ConvertTo-Plain (Invoke-Vault Get-Secret @{ Name = 'c' } $old) | Should -Be secure
            Invoke-Vault Get-Secret @{ Name = 'd' } $old | Should -BeExactly '2026-01-02T03:04:05Z'
            (Invoke-Vault Get-SecretInfo @{ Filter = 'c' } $old).Metadata.n | Should -Be 1
        }
        Update-KvVault team/old -Connection $asRoot -WhatIf
        Test-Entry
        (Update-KvVault team/old -Connection $asRoot).IsSecret | Should -Be $true, $true, $true, $true
        Test-Entry
        Get-KvSecret team/old/value/c -AsPlainText -Connection $asRoot | Should -Be secure
        Update-KvVault team/old -Connection $asRoot | Should -BeNullOrEmpty
        { Update-KvVault team/mistyped -Connection $asRoot } | Should-FailOnce KvKeyNotFound
        Set-KvKey team/old/value/e other -Connection $asRoot
        { Update-KvVault team/old -Connection $asRoot } | Should-FailOnce KvValueNotJson
        Set-KvKey team/old/value/e @{ Type = 'String'; Value = 'x' * 600KB } -AsJson -Connection $asRoot
        { Update-KvVault team/old -Connection $asRoot } | Should -Throw "*'team/old/value/e' exceeds*"
    }

    It 'reports the cause of an error' {
        Invoke-Vault Test-SecretVault | Should -BeTrue
        $other = @{ Endpoint = $connection.Endpoint[0]; Prefix = 'other'; UserName = 'app' }
        { Invoke-Vault Test-SecretVault @{} $other } | Should -Throw -ErrorId 'KvPermissionDenied*'
        { Invoke-Vault Test-SecretVault @{} @{ Endpoint = "127.0.0.1:$(New-ClosedPort)" } } | Should -Throw -ErrorId 'KvEndpointUnavailable*'
        { Invoke-Vault Unlock-SecretVault @{ Password = $secure } @{ Endpoint = $connection.Endpoint[0] } } | Should -Throw '*without the parameter UserName*'
        { Invoke-Vault Set-Secret @{ Name = 'n'; Secret = 5; Metadata = @{} } } | Should -Throw '*not Int32*'
    }
}

Describe 'The output of commands' -Tag Extended {
    BeforeAll {
        # Returns all output of a command that others could read.
        function Get-Trace([scriptblock] $Command) {
            $PSDefaultParameterValues = @{ '*-Kv*:Verbose' = $true }
            # In Windows PowerShell, -Debug would prompt.
            $DebugPreference = 'Continue'
            $ErrorActionPreference = 'Continue'
            $Error.Clear()
            $null = Start-Transcript "$TestDrive/transcript" -Force
            try { $said = & $Command *>&1 | Out-String -Width 1000 }
            catch { $said = "$_" }
            finally { $null = Stop-Transcript }
            $said, ($Error | Format-List * -Force | Out-String -Width 1000), (Get-Content "$TestDrive/transcript" -Raw)
        }
    }

    It 'does not contain <_>' -ForEach @(
        'the password of a login', 'a token', 'a token in the clear', 'a password in a URL', 'the password of a new user'
        'a password in the clear', 'a changed password', 'a value', 'a value in a transaction', 'a SecureString as a value'
        'a secret'
    ) {
        $url = $connection.Endpoint[0]
        $commands = @{
            'the password of a login' = { Connect-KvCluster $url -Credential $credential -NoDefault }
            'a token' = { Connect-KvCluster $url -Token $secure -NoDefault }
            'a token in the clear' = { Connect-KvCluster $url -Token $plain -NoDefault }
            'a password in a URL' = { Connect-KvCluster $url.Replace('//', "//app:$plain@") -NoDefault }
            'the password of a new user' = { New-KvUser anna $secure; New-KvUser anna $secure }
            'a password in the clear' = { New-KvUser berta $plain; Set-KvUser anna -Password $plain }
            'a changed password' = { Set-KvUser anna $secure; Set-KvUser nobody $secure }
            'a value' = { Set-KvKey a $plain; Get-KvKey a -KeysOnly }
            'a value in a transaction' = { Invoke-KvTransaction (New-KvOperation Put a $plain) -If (New-KvCompare a -Value $plain) }
            'a SecureString as a value' = { Set-KvKey secure $secure; $credential | Set-KvKey a }
            'a secret' = { Set-KvKey secret $plain -Secret; $null = Get-KvSecret secret; Set-KvKey secret $plain }
        }
        $trace = Get-Trace $commands[$_]
        $trace[0] | Should -Not -BeNullOrEmpty
        $trace | Should -Not -Match $plain
        $trace | Should -Not -Match ([Convert]::ToBase64String([Text.Encoding]::UTF8.GetBytes($plain)).TrimEnd('='))
    }
}

Describe 'A table' -Tag Extended, Core {
    AfterAll { $PSStyle.OutputRendering = 'Host' }

    It 'has colors only if the shell supports them, and the same text' {
        $PSStyle.OutputRendering = 'Ansi'
        $coloured = Get-KvNode spec-n1 | Out-String
        $coloured -match "`e\[32mRunning`e\[0m" | Should -Be ($PSVersionTable.PSVersion -ge '7.4')
        $PSStyle.OutputRendering = 'PlainText'
        Get-KvNode spec-n1 | Out-String | Should -BeExactly ($coloured -replace "`e\[[0-9;]*m")
    }
}
