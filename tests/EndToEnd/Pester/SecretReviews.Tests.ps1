# Tests the readers of secrets, and the roles that review a cluster without seeing its secrets.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $endpoints = (Connect-SpecCluster).Endpoint
    $password = ConvertTo-SecureString secret -AsPlainText -Force
    Push-Location $TestDrive
}

AfterAll { Pop-Location }

Describe 'Getting secrets in' {
    It 'imports all values of a file as secrets, in one change' {
        Set-Content secrets.json '{ "Db": { "Password": "one" }, "Pin": 4711 }'
        $null = Import-KvKey secrets.json -Prefix dev/ -Secret -WhatIf
        Get-KvKey dev/ -Prefix | Should -BeNullOrEmpty
        $null = Import-KvKey secrets.json -Prefix dev/ -Secret
        $keys = Get-KvKey dev/ -Prefix
        $keys | Get-KvSecret -AsPlainText | Should -Be one, 4711
        $keys.ModRevision | Select-Object -Unique | Should -HaveCount 1
    }

    It 'names each secret that the destination of a promotion lacks' {
        Set-KvKey dev/Host db1
        Set-KvKey dev/Token two -Secret
        Set-KvKey live/Pin 1234 -Secret
        $null = Sync-KvKey -SourcePrefix dev/ -Prefix live/ -ExcludeSecrets -WarningVariable warned 3>$null
        $warned -replace "^.*?'|'.*" | Should -Be live/Db/Password, live/Token
    }

    It 'keeps the creation time and the date of a rotation through a rename' {
        Set-KvKey dated/a one -Secret -RotateBy 2031-04-01
        $before = Get-KvSecret dated/a -Info 3>$null
        $null = Rename-KvKey dated/a dated/b
        $after = Get-KvSecret -Prefix dated/ -Info 3>$null
        $after.Key, $after.Created, $after.RotateBy | Should -Be dated/b, $before.Created, ([datetime] '2031-04-01')
        Set-KvKey dated/c one -Secret -RotateBy 90d
        (Get-KvSecret dated/c -Info 3>$null).RotateBy | Should -BeGreaterThan (Get-Date).AddDays(89)
    }

    It 'refuses <Command>' -ForEach @(
        @{ Command = { Get-KvSecret -Prefix dev/ -AsPlainText }; Id = 'KvParameterConflict' }
        @{ Command = { Set-KvKey plain 1 -RotateBy 90d }; Id = 'KvParameterConflict' }
        @{ Command = { Set-KvKey plain 1 -Secret -RotateBy 90 }; Id = 'KvArgumentInvalid' }
        @{ Command = { Get-KvSecret dev/Host -Info }; Id = 'KvSecretNotFound' }
    ) {
        $Command | Should -Throw -ErrorId "$Id*"
    }

    It 'clears a key that had a plain value only after the compaction that the error names' {
        Set-KvKey turned password
        Set-KvKey turned password -Secret
        $failure = { Clear-KvSecret turned -Confirm:$false } | Should -Throw -PassThru
        "$failure" -match 'Compress-KvHistory (\d+)' | Should -BeTrue
        $null = Compress-KvHistory $Matches[1] -Confirm:$false
        $null = Clear-KvSecret turned -Confirm:$false
    }
}

Describe 'A cluster with an auditor, and a role that excludes secrets' -Tag Extended {
    BeforeAll {
        Set-Content access.yaml @'
roles:
  deploy: { readwrite: [prod/], secrets: false }
  security: { audit: true }
  web: { read: [prod/] }
users: { anna: [web], ci: [deploy], sec: [security], root: [root] }
'@
        $null = Sync-KvAccess access.yaml
        'anna', 'ci', 'sec', 'root' | ForEach-Object { $null = Set-KvUser $_ -Password $password }
        Enable-KvAuthentication -Confirm:$false
        $root, $anna, $ci, $sec = 'root', 'anna', 'ci', 'sec' |
            ForEach-Object { Connect-KvCluster $endpoints -Credential ([pscredential]::new($_, $password)) -NoDefault }
        'prod/seen', 'prod/unseen' | ForEach-Object { Set-KvKey $_ text -Secret -Connection $root }
        $null = Get-KvSecret prod/seen -Connection $anna
    }

    AfterAll { Disable-KvAuthentication -Connection $root -Confirm:$false }

    It 'shows an auditor what a user has seen' {
        $seen = Get-KvSecret -Prefix prod/ -Info -Connection $sec -WarningAction Stop | Where-Object Readers -Contains anna
        $seen.Key, $seen.CreatedBy, $seen.IsComplete | Should -Be prod/seen, root, $true
    }

    It 'keeps the readers and the date when the same text is stored again' {
        Set-KvKey prod/seen text -Secret -RotateBy 2031-04-01 -Connection $root
        Set-KvKey prod/seen text -Secret -Connection $root
        $info = Get-KvSecret prod/seen -Info -Connection $sec
        "$($info.Readers)", $info.RotateBy | Should -Be 'anna root', ([datetime] '2031-04-01')
        Set-KvKey prod/seen rotated -Secret -Connection $root
        (Get-KvSecret prod/seen -Info -Connection $sec).Readers | Should -Be root
    }

    It 'does not call the readers of a former plain value complete' {
        'same', 'changed' | ForEach-Object { Set-KvKey "former/$_" same -Connection $root }
        'same', 'changed' | ForEach-Object { Set-KvKey "former/$_" $_ -Secret -Connection $root }
        (Get-KvSecret former/changed, former/same -Info -Connection $sec 3>$null).IsComplete | Should -Be $true, $false
    }

    It 'warns other users that they get no readers' {
        $info = Get-KvSecret prod/seen -Info -Connection $ci -WarningVariable warned 3>$null
        $info.Readers | Should -BeNullOrEmpty
        "$warned" | Should -BeLike '*only root and auditors*'
    }

    It 'lets an auditor review, but neither read nor change' {
        $access = Get-KvAccess prod/ -UserName ci -Connection $sec
        $access.Role, $access.IncludesSecrets | Should -Be deploy, $false
        $null = Get-KvSetting -Connection $sec
        $null = Export-KvAccess exported.yaml -Connection $sec
        Get-Content exported.yaml -Raw | Should -Match '(?s)secrets: false.*audit: true'
        Sync-KvAccess exported.yaml -Delete -WhatIf -Connection $sec | Should -BeNullOrEmpty
        { Get-KvKey prod/seen -Connection $sec } | Should -Throw -ErrorId 'KvPermissionDenied*'
        { New-KvRole mine -Connection $sec } | Should -Throw -ErrorId 'KvPermissionDenied*'
    }

    It 'lets the role deploy the settings next to secrets, but not use those' {
        Set-Content prod.yaml 'host: db1'
        $null = Sync-KvKey prod.yaml -Prefix prod/ -Delete -Connection $ci
        (Get-KvKey prod/ -Prefix -Connection $ci).IsSecret | Should -Be $false, $true, $true
        { Get-KvSecret prod/seen -Connection $ci } | Should -Throw -ErrorId 'KvPermissionDenied*'
        { Remove-KvKey prod/seen -Connection $ci } | Should -Throw -ErrorId 'KvPermissionDenied*'
        { Copy-KvKey prod/seen prod/copy -Connection $ci } | Should -Throw
        Test-KvKey prod/copy -Connection $root | Should -BeFalse
    }
}
