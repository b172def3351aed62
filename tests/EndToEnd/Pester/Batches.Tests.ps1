# Tests that many piped keys are written in few transactions.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster

    filter ConvertTo-Row { [pscustomobject]@{ Key = "batch/$_"; Value = $_ } }
}

Describe 'A pipeline into Set-KvKey' -Tag Extended {
    AfterEach { Remove-KvKey batch/ -Prefix -Force }

    It 'writes 10,000 keys in 100 revisions' {
        1..10000 | ConvertTo-Row | Set-KvKey -Batch 100
        $rows = Get-KvKey batch/ -Prefix
        $rows.Count | Should -Be 10000
        $rows.Where({ $_.Key -cne "batch/$($_.Value)" }) | Should -BeNullOrEmpty
        $rows.ModRevision | Sort-Object -Unique | Should -HaveCount 100
    }

    It 'keeps the last value of a repeated key' {
        1..3 | ForEach-Object { [pscustomobject]@{ Key = 'batch/a'; Value = $_ } } | Set-KvKey -Batch 100
        (Get-KvKey batch/a).Value | Should -Be '3'
    }

    It 'writes nothing with -WhatIf' {
        1, 2 | ConvertTo-Row | Set-KvKey -WhatIf
        Test-KvKey batch/ -Prefix | Should -BeExactly $false
    }

    It 'cannot combine -Batch with -PassThru' {
        { Set-KvKey batch/a 1 -Batch 10 -PassThru } | Should-FailOnce KvRequestRefused
    }

    It 'skips a failed key, or stops there, with <Case>' -ForEach @(
        @{ Case = 'no parameters'; Arguments = @{} }
        @{ Case = '-Batch 10'; Arguments = @{ Batch = 10 } }
        @{ Case = '-Batch 1'; Arguments = @{ Batch = 1 } }
        @{ Case = '-PassThru'; Arguments = @{ PassThru = $true } }
    ) {
        $rows = 1..20 | ConvertTo-Row
        $rows[6].Value = 'x' * 3MB
        $null = $rows | Set-KvKey @Arguments -ErrorAction SilentlyContinue -ErrorVariable failed
        $failed.FullyQualifiedErrorId | Should -BeLike 'KvRequestTooLarge,*'
        $failed.TargetObject | Should -BeExactly batch/7
        Get-KvKey batch/ -Prefix -CountOnly | Should -Be 19

        Remove-KvKey batch/ -Prefix -Force
        { $rows | Set-KvKey @Arguments -ErrorAction Stop } | Should-FailOnce KvRequestTooLarge
        Get-KvKey batch/ -Prefix -CountOnly | Should -Be 6
    }

    It 'writes the keys that arrived before its source failed' {
        { & { 1..5; throw 'no more' } | ConvertTo-Row | Set-KvKey } | Should -Throw 'no more'
        Get-KvKey batch/ -Prefix -CountOnly | Should -Be 5
    }

    It 'writes the keys that arrived before its connection was closed' {
        $other = $connection | Connect-KvCluster -NoDefault
        $source = { 1..5; Disconnect-KvCluster $other; 6..9 }
        { & $source | ConvertTo-Row | Set-KvKey -Connection $other -ErrorAction Continue } |
            Should -Throw '*the connection was closed*'
        Get-KvKey batch/ -Prefix -CountOnly | Should -Be 5
    }

    It 'writes a key without waiting for the next one' {
        # A cmdlet in this session would flush the pending write.
        $job = Wait-KvKey batch/1 -AsJob
        & { 1; (Receive-SpecJob $job).Key | Should -Be batch/1 } | ConvertTo-Row | Set-KvKey
    }

    It 'writes no key whose lease is missing, and names each of them' {
        1..20 | ForEach-Object { [pscustomobject]@{ Key = "batch/$_"; Value = 1; LeaseId = 12345 * ($_ % 2) } } |
            Set-KvKey -ErrorAction SilentlyContinue -ErrorVariable failed
        $failed.TargetObject | Should -HaveCount 10
        Get-KvKey batch/ -Prefix -CountOnly | Should -Be 10
        { 1 | ConvertTo-Row | Set-KvKey -LeaseId 12345 } | Should-FailOnce KvLeaseNotFound
    }
}
