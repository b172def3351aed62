# Tests that cmdlets need permission only for the keys that they change.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'The user of a prefix' -Tag Extended {
    BeforeAll {
        $password = ConvertTo-SecureString secret -AsPlainText -Force
        'root', 'anna' | ForEach-Object { New-KvUser $_ $password }
        New-KvRole app
        'app/', 'web/' | ForEach-Object { Grant-KvPermission app $_ ReadWrite -Prefix }
        Grant-KvRole root root
        Grant-KvRole app anna
        $endpoints = (Get-KvConnection).Endpoint
        Enable-KvAuthentication -Confirm:$false
        $root = Connect-KvCluster $endpoints -Credential ([pscredential]::new('root', $password)) -NoDefault
        $null = Connect-KvCluster $endpoints -Credential ([pscredential]::new('anna', $password))
    }

    BeforeEach {
        $login = "[pscredential]::new('anna', [Net.NetworkCredential]::new('', 'secret').SecurePassword)"
        $mount = "`$null = Connect-KvCluster $($endpoints -join ',') -Credential ($login) -Drive kv"
    }

    AfterAll { Disable-KvAuthentication -Connection $root -Confirm:$false }

    It 'restores keys with a lease' {
        $ended, $own, $shared = 1..3 | ForEach-Object { New-KvLease 600 }
        Set-KvKey app/ended old -LeaseId $ended.LeaseId
        Set-KvKey app/own old -LeaseId $own.LeaseId
        $revision = (Set-KvKey app/shared old -LeaseId $shared.LeaseId -PassThru).ModRevision
        $ended | Remove-KvLease
        Remove-KvKey app/own
        Set-KvKey app/shared new -LeaseId $shared.LeaseId
        Set-KvKey other x -LeaseId $shared.LeaseId -Connection $root

        Restore-KvKey app/ -Revision $revision -Confirm:$false 3> $null 6> $null
        $rows = Get-KvKey app/ -Prefix
        $rows.Value | Should -Be old, old
        $rows.LeaseId | Should -Be $own.LeaseId, $shared.LeaseId
    }

    It 'undoes a whole revision, or none of it' {
        Set-KvKey app/moving/a 1
        Rename-KvKey app/moving/ web/moved/ -Prefix
        Get-KvChange web/moved/ | Select-Object -First 1 | Undo-KvChange -Force 6> $null
        (Get-KvKey app/moving/a).Value | Should -Be 1

        Rename-KvKey app/moving/ hidden/ -Prefix -Connection $root
        { Get-KvChange app/moving/ | Select-Object -First 1 | Undo-KvChange } |
            Should -Throw '*keys that the user may not read*' -ErrorId 'KvPermissionDenied*'
        Test-KvKey app/moving/a | Should -BeFalse
    }

    It 'shares, lists and releases a lock' {
        'a', 'b' | ForEach-Object { $null = Lock-KvResource web -MaxHolders 2 -Owner $_ -TimeToLive 1h }
        (Get-KvLock web).Owner | Should -Be a, b
        Unlock-KvResource web -Owner a
        Get-KvLock web | Unlock-KvResource -Force
        Get-KvLock web | Should -BeNullOrEmpty
    }

    It 'uses the permitted folders of a drive, and is refused in others' {
        $null = New-PSDrive all KvStore ''
        Set-Content all:/web/page 1
        Get-ChildItem all:/web/p* -Exclude other | Remove-Item
        Test-Path all:/web/page | Should -BeFalse
        foreach ($read in { Get-Item all:/other }, { Get-ChildItem all:/other }, { Test-Path all:/other }, { ${all:/other} }) {
            $read | Should -Throw '*permission*'
        }
    }

    It 'ends the script if a read on a drive is refused: <_>' -ForEach @(
        'Get-ChildItem kv:/web/, kv:/other -Recurse | ForEach-Object { } -End { "incomplete" }'
        'Get-ChildItem kv:/ -ErrorAction Ignore', 'Get-Item kv:/other/*', '${kv:/other} = 1'
        'Get-Content kv:/other -ErrorAction Ignore'
    ) {
        Set-KvKey web/page 1
        Invoke-Script "$mount; $_; 'continued'" | Select-Object -Unique | Should -Be KvPermissionDenied
    }

    It 'gets no result from Test-Path for another prefix, despite -ErrorAction' {
        $output = Invoke-Script "$mount; `$exists = Test-Path kv:/other -ErrorAction Ignore; 'continued'"
        $output | Should -BeExactly ActionPreferenceStop
    }

    It 'is advised to name its folder with a slash' {
        { Remove-KvKey app -Prefix -Force } | Should -Throw "*write 'app/'*"
    }

    It 'syncs a file that spans two prefixes' {
        Set-KvKey web/a 1
        Set-Content $TestDrive/two.json '{ "app": { "a": 1 }, "web": { "a": 1 } }'
        "$(Sync-KvKey $TestDrive/two.json -PassThru 6> $null)" | Should -Be 'Added app/a'
        { Sync-KvKey $TestDrive/two.json other/ } | Should -Throw -ErrorId 'KvPermissionDenied*'
    }
}
