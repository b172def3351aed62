# Tests scripts that use two clusters. The shared one is the default connection, and must not change.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $prod = Connect-SpecCluster
    $dev = New-KvCluster dev -Count 1 | Start-KvNode | Connect-KvCluster -NoDefault
    $ConfirmPreference = 'None'

    function Get-State($Connection) {
        @(
            Get-KvKey -Connection $Connection | ForEach-Object { "$($_.Key)=$($_.Value)" }
            Get-KvUser -Connection $Connection | ForEach-Object { "$($_.Name):$($_.Role)" }
            Get-KvRole -Connection $Connection | ForEach-Object { "$($_.Name):$($_.Permission)" }
            (Get-KvLease -Connection $Connection).LeaseId -contains 42
        ) -join ' '
    }
}

AfterAll {
    Get-KvConnection | Disconnect-KvCluster
    Remove-SpecCluster dev
}

Describe 'An object from another cluster' -Tag Faults {
    BeforeAll {
        $null = New-PSDrive dev KvStore '' -Connection dev -Scope Global
        $null = New-PSDrive prod KvStore '' -Scope Global
    }

    BeforeEach {
        foreach ($one in $prod, $dev) {
            $there = @{ Connection = $one; ErrorAction = 'Ignore' }
            Remove-KvKey * -Force @there
            Set-KvKey tmp/a $one.ClusterName @there
            $null = New-KvUser anna -NoPassword @there
            $null = New-KvRole app @there
            $null = New-KvLease 600 -LeaseId 42 @there
        }
        $key = Get-KvKey tmp/a -Connection $dev
    }

    It 'does not keep a later pipeline from replacing a key' {
        $ahead = (Set-KvKey tmp/b 1 -PassThru -Connection $dev).ModRevision + 10
        while ((Set-KvKey tmp/b 1 -PassThru).ModRevision -lt $ahead) { }
        Get-Item prod:/tmp/b | Move-Item -Destination prod:/tmp/live
        foreach ($round in 1, 2) {
            Set-Content dev:/tmp/next $round
            Get-Item dev:/tmp/next | Move-Item -Destination dev:/tmp/live -Force
        }
        Get-Content dev:/tmp/live | Should -Be 2
    }

    It 'is changed in its own cluster: <_>' -ForEach @(
        { Get-KvKey tmp/ -Prefix -Connection $dev | Remove-KvKey }
        { Remove-KvKey $key }
        { $key | Rename-KvKey -Destination tmp/b }
        { (Invoke-KvTransaction (New-KvOperation Get tmp/a) -Connection $dev).Result.Row | Remove-KvKey }
        { Get-ChildItem dev:/tmp | Remove-KvKey }
        { Get-ChildItem dev:/tmp | Remove-Item }
        { Get-KvKey tmp/ -Prefix -Connection $dev | Remove-Item }
        { Remove-Item (Get-Item dev:/tmp/a) }
        { Remove-Item dev:/tmp -Recurse -Exclude other }
        { Get-Item dev:/tmp/a | Copy-Item -Destination dev:/tmp/b }
        { Remove-Item (Get-Item dev:/tmp/a).PSParentPath -Recurse }
        { Get-Item dev:/tmp/a | Set-Content -Value new }
        { Get-KvLease 42 -Connection $dev | Remove-KvLease }
        { Remove-KvLease (Get-KvLease 42 -Connection $dev) }
        { Get-KvUser -Connection $dev | Grant-KvRole app }
        { Get-KvUser -Connection $dev | Remove-KvUser }
        { Get-KvRole -Connection $dev | Grant-KvPermission -Key a -Access Read }
        { Get-KvRole -Connection $dev | Remove-KvRole }
    ) {
        $inProd, $inDev = (Get-State $prod), (Get-State $dev)
        $null = & $_
        Get-State $prod | Should -Be $inProd
        Get-State $dev | Should -Not -Be $inDev
    }

    It 'is changed in its own cluster if it is a member' {
        $learner = Add-KvMember "http://127.0.0.1:$(New-ClosedPort)" -Learner -Connection $dev
        $learner | Remove-KvMember
        Get-KvMember -NoStatus -Connection $dev | Should -HaveCount 1
    }

    It 'can share a pipeline with objects of the default cluster' {
        $key, (Get-KvKey tmp/a) | Remove-KvKey
        (Test-KvKey tmp/a), (Test-KvKey tmp/a -Connection $dev) | Should -Be $false, $false
    }

    It 'can share a list of paths with items of the default cluster' {
        Remove-Item -LiteralPath (Get-Item prod:/tmp/a).PSPath, (Get-Item dev:/tmp/a).PSPath
        (Test-KvKey tmp/a), (Test-KvKey tmp/a -Connection $dev) | Should -Be $false, $false
    }

    It 'stands for its namesake with -Connection' {
        $key | Remove-KvKey -Connection $prod
        (Test-KvKey tmp/a), (Test-KvKey tmp/a -Connection $dev) | Should -Be $false, $true
    }

    It 'is copied by Set-KvKey' {
        $key | Set-KvKey
        (Get-KvKey tmp/a).Value | Should -Be dev
    }

    It 'is refused if the cluster is unclear: <_>' -ForEach @(
        { $key | Set-KvKey -Value new }
        { Set-KvKey $key new }
        { New-KvOperation Put $key new | Invoke-KvTransaction }
        { Remove-KvKey -LiteralKey $key }
        { Copy-KvKey $key tmp/b }
        { Remove-KvKey (Convert-Path dev:/tmp/a) }
        { $key | New-KvOperation Remove | Invoke-KvTransaction }
        { Watch-KvKey tmp/a -IncludeSnapshot -First 1 -Connection $dev | Remove-KvKey }
        { Remove-KvUser (Get-KvUser -Connection $dev) }
        { Copy-Item prod:/tmp/a dev:/tmp/b }
        { Move-Item dev:/tmp/a prod:/tmp/b }
        { Get-Item prod:/tmp/a | Move-Item -Destination dev:/tmp/b }
        { Remove-KvKey $key, (Get-KvKey tmp/a) }
    ) {
        $before = (Get-State $prod), (Get-State $dev)
        $_ | Should -Throw -ErrorId 'KvClusterMismatch,*'
        (Get-State $prod), (Get-State $dev) | Should -Be $before
    }

    It 'is not one from another member of the same cluster' {
        $output = Invoke-Script {
            $null = Get-KvNode spec-n1 | Connect-KvCluster
            $key = Get-KvKey tmp/a
            Disconnect-KvCluster
            $null = Get-KvNode spec-n2 | Connect-KvCluster
            ($key | Set-KvKey -Value new -PassThru).Value
        }
        $output | Should -Be new
    }

    It 'is refused once its cluster is disconnected' {
        $output = Invoke-Script {
            $null = Connect-KvCluster spec
            $key = Get-KvKey tmp/a -Connection (Connect-KvCluster dev -NoDefault)
            Disconnect-KvCluster dev
            $key | Remove-KvKey
        }
        $output | Should -Be 'KvNotConnected'
    }

    It 'is released in its own cluster, also from another runspace' -Tag Core {
        $lock, $leader = (Lock-KvResource held -Connection $dev), (Enter-KvElection held2 -Connection $dev)
        $lease, $module = (Get-KvLease 42 -Connection $dev), (Get-Module Kv).Path
        $output = 1 | ForEach-Object -Parallel {
            Import-Module $using:module
            $using:lock | Unlock-KvResource
            $using:leader | Exit-KvElection
            $using:lease | Remove-KvLease
        } *>&1
        $output | Should -BeNullOrEmpty
        Get-KvLease -Connection $dev | Should -BeNullOrEmpty
    }

    It 'has its cluster named in a confirmation' {
        $key | Remove-KvKey -Verbose 4>&1 | Out-String -Width 500 | Should -BeLike "*key 'tmp/a' in dev at $($dev.Endpoint)*"
    }
}

Describe 'After a failed Connect-KvCluster, a script' -Tag Faults {
    It '<Result>: <Statement>' -ForEach @(
        @{ Result = 'ends'; Statement = 'Connect-KvCluster $down' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster $down -ErrorAction Stop' }
        @{ Result = 'ends'; Statement = '$c = Connect-KvCluster $down -NoDefault' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster -Name unknown' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster $unset' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster @()' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster dev, $unset' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster -Name ""' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster dev -Credential ""' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster dev -Token ""' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster dev -Drive a/b' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster dev -WaitSec -1' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster dev -TimeoutSec ""' }
        @{ Result = 'ends'; Statement = 'Connect-KvCluster dev -Certificate ""' }
        @{ Result = 'continues'; Statement = 'Connect-KvCluster $unset -ErrorAction SilentlyContinue' }
        @{ Result = 'ends'; Statement = '$ErrorActionPreference = "SilentlyContinue"; & { Connect-KvCluster $down }' }
        @{ Result = 'ends'; Statement = '$ErrorActionPreference = "Stop"; Connect-KvCluster -Name $unset' }
        @{ Result = 'continues'; Statement = 'try { Connect-KvCluster $unset } catch { }' }
        @{ Result = 'continues'; Statement = 'try { Connect-KvCluster $down } catch [Kv.PowerShell.Errors.KvException] { }' }
        @{ Result = 'continues'; Statement = 'Connect-KvCluster $down -ErrorAction SilentlyContinue' }
    ) {
        $setup = "`$down = '127.0.0.1:$(New-ClosedPort)'; `$c = Connect-KvCluster spec; 'connected'"
        $output = Invoke-Script "$setup; $Statement; 'continued'; (Get-KvConnection -Default).ClusterName"
        $output | Should -Contain connected
        $output -contains 'continued' | Should -Be ($Result -eq 'continues')
        $output -contains 'spec' | Should -Be ($Result -eq 'continues')
    }

    It 'ends if the variable for -<_> is not set' -ForEach @(
        'Name', 'Credential', 'RootCredential', 'Token', 'User', 'Identity', 'Audience', 'Proxy', 'Drive', 'Prefix'
        'Certificate', 'CertificateFile', 'CertificateThumbprint', 'KeyFile', 'CACertificate', 'CACertificateFile'
        'ConnectionTimeoutSeconds', 'OperationTimeoutSeconds', 'RetryIntervalSec', 'WaitSec', 'MaximumRetryCount'
    ) {
        Invoke-Script "`$null = Connect-KvCluster spec; Connect-KvCluster dev -$_ `$env:KV_UNSET; 'continued'" |
            Should -BeIn KvArgumentInvalid, KvEndpointInvalid
    }
}

Describe 'The default cluster' -Tag Faults {
    BeforeAll { $start = '$null = Get-KvNode dev-* | Start-KvNode' }
    BeforeEach { $env:ETCDCTL_ENDPOINTS = $prod.Endpoint -join ',' }
    AfterEach { $env:ETCDCTL_ENDPOINTS = $null }

    It 'is that of ETCDCTL_ENDPOINTS, although the session has started another one' {
        Invoke-Script "$start; (Connect-KvCluster).ClusterName" | Should -Be spec
    }

    It 'yields to a cluster that the same pipeline has started' {
        Invoke-Script "$start; (Get-KvNode dev-* | Start-KvNode | Connect-KvCluster).ClusterName" | Should -Be dev
    }

    It 'is not selected by an empty argument or pipeline: <_>' -ForEach @(
        'Connect-KvCluster @()', '$unset | Connect-KvCluster', 'Get-KvNode typo-* | Connect-KvCluster', '@() | Connect-KvCluster dev'
        '[pscustomobject] @{ Endpoint = @() } | Connect-KvCluster'
    ) {
        Invoke-Script "$start; $_" | Should -Be KvEndpointInvalid
    }

    It 'is never a cluster that another session has started' {
        $env:ETCDCTL_ENDPOINTS = $null
        # No request reaches the default port, because nothing listens at the proxy.
        Invoke-Script "try { Connect-KvCluster -Proxy http://127.0.0.1:$(New-ClosedPort) } catch { `$_.TargetObject }" |
            Should -Be 127.0.0.1:2379
    }
}

Describe 'A secret from another cluster' -Tag Faults {
    BeforeAll { Set-KvKey vaulted/a dev -Secret -Connection $dev }
    AfterAll { Remove-KvKey vaulted/a -Connection $dev }

    It 'is read from that cluster, and is not copied by a pipeline' {
        $key = Get-KvKey vaulted/a -Connection $dev
        $key | Get-KvSecret -AsPlainText | Should -Be dev
        { $key | Set-KvKey -Connection $prod } | Should-FailOnce KvKeyIsSecret
        { $key | Sync-KvKey -Prefix vaulted/ -Connection $prod } | Should-FailOnce KvKeyIsSecret
    }
}

Describe 'A vault that names no cluster' -Tag Faults {
    BeforeAll {
        # Each script has its own instance of the vault's module, like a new shell.
        function Invoke-VaultScript([string] $Script) {
            $vault = {
                function Invoke-Vault([string] $Command) {
                    & (Get-Module Kv) "Kv.Extension\$Command" @args -VaultName 'my/vault' -AdditionalParameters @{}
                }
            }
            Invoke-Script "$vault; $Script"
        }
    }

    BeforeEach { Invoke-VaultScript { $null = Connect-KvCluster dev; Invoke-Vault Set-Secret -Name where -Secret dev } }
    AfterEach { Invoke-VaultScript { Invoke-Vault Unregister-SecretVault } }

    It 'stays with its cluster when the script connects to another one' {
        Invoke-VaultScript {
            $null = Connect-KvCluster dev
            Invoke-Vault Get-Secret -Name where
            $null = Connect-KvCluster spec
            Invoke-Vault Set-Secret -Name where -Secret changed
            Invoke-Vault Get-Secret -Name where
        } | Should -Be dev, changed
        Test-KvKey secrets/value/where -Connection $prod | Should -BeFalse
    }

    It 'refuses another cluster in a new session' {
        Invoke-VaultScript { $null = Connect-KvCluster spec; Invoke-Vault Set-Secret -Name where -Secret spec } |
            Should -Be KvClusterMismatch
        Test-KvKey secrets/value/where -Connection $prod | Should -BeFalse
    }

    It 'refuses another cluster in ETCDCTL_ENDPOINTS' {
        # Without a default connection in any running script, the vault connects by itself.
        Disconnect-KvCluster (Connect-KvCluster $prod.Endpoint[0])
        $env:ETCDCTL_ENDPOINTS = $prod.Endpoint[0]
        try { Invoke-VaultScript { Invoke-Vault Get-Secret -Name where } | Should -Be KvClusterMismatch }
        finally {
            $env:ETCDCTL_ENDPOINTS = $null
            $null = $prod | Connect-KvCluster
        }
    }

    It 'can move once it is unregistered, and then accepts every member of its cluster' {
        Invoke-VaultScript {
            Invoke-Vault Unregister-SecretVault
            $null = Get-KvNode spec-n1 | Connect-KvCluster
            Invoke-Vault Set-Secret -Name moved -Secret spec
        } | Should -BeNullOrEmpty
        Invoke-VaultScript { $null = Get-KvNode spec-n2 | Connect-KvCluster; Invoke-Vault Get-Secret -Name moved } | Should -Be spec
    }
}

Describe 'The name of a cluster' -Tag Faults {
    It 'is in the table of connections, and selects one' {
        $dev | Out-String -Width 80 | Should -Match 'ClusterName(?s:.*) dev '
        (Get-KvMember -Connection dev).Name | Should -Be dev-n1
        (Get-KvClusterStatus -Connection DEV).HexClusterId | Should -Be $dev.HexClusterId
        { Set-KvKey a b -Connection test } | Should -Throw "*no open connection*'test'*"
    }

    It 'comes from ETCDCTL_PROFILE' {
        $env:ETCDCTL_PROFILE = $prod | Export-KvProfile "$TestDrive/live"
        try { Invoke-Script { (Connect-KvCluster).ClusterName } | Should -Be live }
        finally { $env:ETCDCTL_PROFILE = $null }
    }

    It 'is not needed by a vault, which uses the current connection from its own runspace' {
        Invoke-Script {
            & (Get-Module Kv) 'Kv.Extension\Set-Secret' -Name a -Secret b -VaultName kv -AdditionalParameters @{}
        } | Should -BeNullOrEmpty
        (Test-KvKey secrets/value/a), (Test-KvKey secrets/value/a -Connection dev) | Should -Be $true, $false
    }
}

Describe 'Repeated connections' -Tag Faults {
    It 'stay open only while they are in use' {
        $output = Invoke-Script {
            $kept = Connect-KvCluster dev
            1..50 | ForEach-Object { $null = Connect-KvCluster dev }
            (Get-KvConnection).Count
            Test-KvConnection -Connection $kept
        }
        $output | Should -Be 2, $true
    }
}
