# Tests how keys with a lease pass through files.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Keys with a lease' {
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

    It 'are left out of an export to <_>' -ForEach 'a.jsonl', 'a.json', 'a.csv', 'folder/' {
        (Export-KvKey $TestDrive/$_ -Prefix dev/ -WarningVariable warned 3> $null).Count | Should -Be 1
        "$warned" | Should -BeLike '*skipped because they expire: 1.*-IncludeLeased.'
        $null = Import-KvKey $TestDrive/$_ -Prefix prod/ -WarningAction Stop
        (Get-KvKey prod/ -Prefix).Value | Should -Be blue
    }

    It 'are exported with -IncludeLeased, except for claims' {
        $null = Export-KvKey $TestDrive/all.csv -Prefix dev/ -IncludeLeased -WarningAction Stop
        (Import-Csv $TestDrive/all.csv).Key | Should -Be color, session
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

    It 'keep their lease when they are overwritten by <_>' -ForEach @(
        { Set-Content $TestDrive/over.env 'color=new', 'session=new'; $null = Import-KvKey $TestDrive/over.env -Prefix prod/ }
        { $null = New-PSDrive leased KvStore prod/; Set-Content leased:/color, leased:/session new }
    ) {
        Set-KvKey prod/session old -LeaseId $lock.LeaseId
        & $_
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
