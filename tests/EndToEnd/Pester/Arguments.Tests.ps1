# Tests arguments that PowerShell would change silently: unquoted text that looks like a number, and variables that are not set.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-KvCluster (Connect-SpecCluster).Endpoint -Drive typed -OperationTimeoutSeconds 2m -ConnectionTimeoutSeconds 1m
}

Describe 'An unquoted argument' -Tag Extended {
    It '<typed> is stored and compared as <text>' -ForEach @(
        '1.10', '007', '30s', '7d', '512mb', '0x10', '1234e56', '0b10110', '1uy', '5n', '42', '-1.50', ('1234567890' * 4) | ForEach-Object { @{ typed = $_; text = $_ } }
        @{ typed = '(512mb)'; text = '536870912' }, @{ typed = '(1.10)'; text = '1.1' }
        @{ typed = '([psobject](0.1 + 0.2))'; text = '0.30000000000000004' }
    ) {
        Remove-KvKey v/ -Prefix -Force
        $null = Invoke-Expression "
            Set-KvKey v/key $typed
            & { param(`$Value) Set-KvKey v/function `$Value } $typed
            Set-Item typed:/v/item $typed
            New-Item typed:/v/new -Value $typed
            Invoke-KvTransaction -If (New-KvCompare v/key -Value $typed) -Then (New-KvOperation Put v/operation $typed)
            Wait-KvKey v/key -Value $typed -TimeoutSec 2m
            `$leadership = Enter-KvElection v/election $typed"
        try { (Get-KvKey v/ -Prefix).Value | Should -BeExactly (@($text) * 6) }
        finally { $leadership | Exit-KvElection }
    }

    It '<typed> is <json> in JSON' -ForEach @(
        @{ typed = '1.10'; json = '1.10' }, @{ typed = '007'; json = '"007"' }, @{ typed = '30s'; json = '"30s"' }
        @{ typed = '1kb'; json = '"1kb"' }, @{ typed = '.5'; json = '0.5' }
    ) {
        Invoke-Expression "Set-KvKey json $typed -AsJson"
        (Get-KvKey json).Value | Should -BeExactly $json
    }

    It 'names a key as typed' {
        Set-KvKey 007 x
        Copy-KvKey 007 1.10
        (Get-KvKey 007).Key, (Get-KvKey -LiteralKey 1.10).Key | Should -BeExactly '007', '1.10'
    }

    It 'is a duration or a hexadecimal id' {
        $lease = New-KvLease 7d -LeaseId 1234e56
        $lease.LeaseId | Should -Be 0x1234e56
        $lease.TimeToLive.TotalDays | Should -Be 7
        Remove-KvLease 1234e56
    }

    It 'sets the maximum time limit' {
        $connection = Connect-KvCluster (Get-KvConnection -Default).Endpoint -ConnectionTimeoutSeconds 24d -OperationTimeoutSeconds 24d -NoDefault
        Use-KvLock long { Set-KvKey long 1 -Connection $connection } -TimeoutSec 24d -TimeToLive 365d
        (Wait-KvKey long -TimeoutSec 24d).Value | Should -Be 1
    }

    It 'is not a number of revisions if it has a unit' {
        { Compress-KvHistory -Keep 7d -WhatIf } | Should -Throw '*counts revisions*'
        { Restore-KvKey v/ -Revision 1d -WhatIf } | Should -Throw '*counts revisions*'
    }
}

Describe 'A variable that is not set' -Tag Extended {
    It 'campaigns with the name of this machine' {
        $leadership = Enter-KvElection primary $null
        (Get-KvElection primary).Value | Should -BeExactly ([Environment]::MachineName)
        $leadership | Exit-KvElection
    }

    It 'does not select everything: <_>' -ForEach @(
        'Remove-KvKey $null -Force', 'Remove-KvKey $null -Prefix -Force', 'Remove-KvKey a/, $null -Prefix -Force'
        'Remove-KvKey -From $null -Force', 'Remove-KvKey -To $null -Force', 'Test-KvKey $null'
        'Compress-KvHistory -Keep $null -WhatIf', 'Compress-KvHistory -Keep "$null" -WhatIf', 'Grant-KvPermission app $null Read -Prefix -WhatIf'
        'Remove-KvKey "$null" -Prefix -Force', 'Remove-KvKey kept, "$null" -Prefix -Force', 'Remove-KvKey -From a -To $null -Force'
        'Remove-KvKey -From "$null" -To z -Force', 'Get-KvKey -Key $null | Remove-KvKey', 'Get-KvKey "$null" -Prefix', 'Get-KvKey -From a -To $null'
        'Test-KvKey "$null" -Prefix', 'Watch-KvKey "$null" -Prefix -IncludeSnapshot -First 1', 'Watch-KvKey -From "$null" -IncludeSnapshot -First 1'
        'Grant-KvPermission app "$null" Read -Prefix -WhatIf', 'Grant-KvPermission app -From a -To $null -Access Read -WhatIf'
        'Set-Content $TestDrive/a.env A=1; Sync-KvKey $TestDrive/a.env "$null" -WhatIf', 'Get-KvLease -LeaseId $null'
        'Invoke-KvTransaction -Text "`ndel `"`" --prefix"', 'Invoke-KvTransaction -Text "`ndel a `"`""'
    ) {
        Set-KvKey kept 1
        [scriptblock]::Create($_) | Should -Throw
        Test-KvKey kept | Should -BeTrue
    }

    It 'does not turn a switch on' {
        'switch', 'switch/a' | ForEach-Object { Set-KvKey $_ 1 }
        Remove-KvKey switch -Prefix:$null -Force
        Set-Content $TestDrive/b.env b=1
        Sync-KvKey $TestDrive/b.env switch/ -Delete:$null 6> $null
        { Copy-KvKey switch/a switch/b -Force:$null } | Should-FailOnce KvConflict
        (Get-KvKey switch*).Key | Should -Be switch/a, switch/b
    }
}
