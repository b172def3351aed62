# Tests how keys with a lease pass through files.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Keys with a lease' -Tag Extended {
    BeforeAll {
        $lock = Lock-KvResource dev/deploy
        $leader = Enter-KvElection dev/primary host
        Set-KvKey dev/color blue
        Set-KvKey dev/session anna -LeaseId $lock.LeaseId
    }

    AfterAll {
        $lock | Unlock-KvResource
        $leader | Exit-KvElection
    }

    BeforeEach { Remove-KvKey prod/ -Prefix -Force }

    It 'are in an export to <_>, except for claims' -ForEach 'a.jsonl', 'a.json', 'a.csv', 'folder/' {
        (Export-KvKey $TestDrive/$_ -Prefix dev/ -WarningAction Stop).Count | Should -Be 2
        $null = Import-KvKey $TestDrive/$_ -Prefix prod/ -WarningAction Stop
        (Get-KvKey prod/ -Prefix).Value | Should -Be blue, anna
    }

    It 'are left out of an export with -IncludeLeased:$false' {
        $null = Export-KvKey $TestDrive/permanent.csv -Prefix dev/ -IncludeLeased:$false -WarningAction Stop
        (Import-Csv $TestDrive/permanent.csv).Key | Should -Be color
    }

    It 'become permanent when <Command> -IncludeLeased writes the value <Value>' -ForEach @(
        @{ Command = 'Import-KvKey'; Value = 'new' }, @{ Command = 'Sync-KvKey'; Value = 'new' }
        @{ Command = 'Sync-KvKey'; Value = 'old' }
    ) {
        Set-KvKey prod/session old -LeaseId $lock.LeaseId
        Set-Content $TestDrive/over.env "session=$Value"
        $null = & $Command $TestDrive/over.env -Prefix prod/ -IncludeLeased 6> $null
        (Get-KvKey prod/session | ForEach-Object { $_.Value, $_.LeaseId }) | Should -Be $Value, 0
    }

    It 'keep their lease in a copy, which has no claims: <_>' -ForEach @(
        { Copy-KvKey dev/ prod/ -Prefix }
        { Get-KvKey dev/ -Prefix | Set-KvKey -Key { $_.Key -replace '^dev', 'prod' } }
        { $null = New-PSDrive leased KvStore ''; Copy-Item leased:/dev leased:/prod -Recurse }
    ) {
        & $_
        $copies = Get-KvKey prod/ -Prefix
        $copies.Key | Should -Be prod/color, prod/session
        $copies.LeaseId | Should -Be 0, $lock.LeaseId
    }

    It 'keep their lease when they are overwritten on a drive' {
        Set-KvKey prod/session old -LeaseId $lock.LeaseId
        $null = New-PSDrive leased KvStore prod/
        Set-Content leased:/color, leased:/session new
        (Get-KvKey prod/* | ForEach-Object { $_.Value, $_.LeaseId }) | Should -Be new, 0, new, $lock.LeaseId
    }

    It 'stay in their queue if they are claims and their folder is renamed' {
        Rename-KvKey dev/ prod/ -Prefix
        $lock.IsHeld, $leader.IsLeader | Should -Be $true, $true
        Rename-KvKey prod/ dev/ -Prefix
        { Copy-KvKey $lock.LockKey prod/claim } | Should-FailOnce KvArgumentInvalid
    }

    It 'cause a warning when <_> finds a lock in an old file' -ForEach 'Import-KvKey', 'Sync-KvKey' {
        Set-Content $TestDrive/old.csv 'Key,Value', "$($lock.LockKey),"
        & $_ $TestDrive/old.csv -Prefix prod/ -WarningVariable warned *> $null
        $warned | Should -HaveCount 1
        "$warned" | Should -BeLike "*'$($lock.LockKey)' looks like the key of a lock*"
    }
}
