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

    It 'are exported to <_> without locks, and with a warning' -ForEach 'a.jsonl', 'a.json', 'a.csv', 'folder/' {
        (Export-KvKey $TestDrive/$_ -Prefix dev/ -WarningVariable warned 3> $null).Count | Should -Be 3
        $warned | Should -HaveCount 2
        "$warned" | Should -BeLike '*locks: 1.*never expire: 2.'
        $null = Import-KvKey $TestDrive/$_ -Prefix prod/ -WarningAction Stop
        (Get-KvKey prod/ -Prefix).Value | Should -Be blue, host, anna
    }

    It 'cause a warning when <_> finds a lock in an old file' -ForEach 'Import-KvKey', 'Sync-KvKey' {
        @{ $lock.LockKey = '' } | ConvertTo-Json | Set-Content $TestDrive/old.json
        & $_ $TestDrive/old.json -Prefix prod/ -WarningVariable warned *> $null
        $warned | Should -HaveCount 1
        "$warned" | Should -BeLike "*'$($lock.LockKey)' looks like the key of a lock*"
    }
}
