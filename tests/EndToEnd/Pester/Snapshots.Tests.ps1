# Tests backups of the whole store and of selected keys.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    1..20 | ForEach-Object { Set-KvKey "b/$_" "v$_" }
    # Other specs may have left secrets in the shared cluster.
    $PSDefaultParameterValues = $PSDefaultParameterValues + @{ 'Restore-KvSnapshot:WithoutSecrets' = $true }
}

Describe 'A snapshot' {
    It 'is saved, inspected and restored to a new cluster' -Tag Faults {
        $revision = (Set-KvKey b/20 v20 -PassThru).ModRevision
        $saved = Save-KvSnapshot $TestDrive/b.db
        $saved.Name | Should -Be 'b.db'
        $shown = $saved | Get-KvSnapshot
        $shown.Revision | Should -Be $revision
        $shown.HexHash | Should -Match '^[0-9a-f]+$'
        $nodes = New-KvCluster restored -Count 1
        $nodes | Restore-KvSnapshot $TestDrive/b.db -BumpRevision 0 -Confirm:$false
        $nodes | Start-KvNode
        $other = $nodes | Connect-KvCluster -NoDefault
        Get-KvKey b/ -Prefix -CountOnly -Connection $other | Should -Be 20
        (Set-KvKey b/20 next -PassThru -Connection $other).ModRevision | Should -Be ($revision + 1)
        Disconnect-KvCluster $other
        Save-NodeLog restored
        Remove-KvCluster restored -Force -Confirm:$false
    }

    It 'is saved to the last file system location, even from a drive' {
        $null = Get-KvConnection -Default | Connect-KvCluster -Drive kvfiles -NoDefault
        Push-Location $TestDrive
        Set-Location kvfiles:/
        try { (Save-KvSnapshot relative.db).FullName | Should -Be (Join-Path $TestDrive relative.db) }
        finally { Pop-Location }
        { Save-KvSnapshot kvfiles:/x.db } | Should -Throw -ErrorId 'KvFileFailed*'
    }

    It 'overwrites no file without -Force' {
        Set-Content $TestDrive/there.db precious
        { Save-KvSnapshot $TestDrive/there.db } | Should -Throw -ErrorId 'KvFileFailed*'
        Get-Content $TestDrive/there.db | Should -Be 'precious'
    }

    It 'does not replace a pipe or device' -Tag Unix {
        mkfifo $TestDrive/pipe
        $null = New-Item -ItemType SymbolicLink $TestDrive/link -Target $TestDrive/pipe
        { Save-KvSnapshot $TestDrive/pipe -Force } | Should -Throw -ErrorId 'KvFileFailed*' -ExpectedMessage '*a pipe or a device*'
        { Export-KvKey $TestDrive/link -Force } | Should -Throw -ErrorId 'KvFileFailed*' -ExpectedMessage '*a pipe or a device*'
    }

    It 'replaces the target of a link, but not a broken link' -Tag Unix {
        Set-Content $TestDrive/target.db old
        ln -s target.db $TestDrive/current.db
        ln -s nothing $TestDrive/broken.db
        $null = Save-KvSnapshot $TestDrive/current.db -Force
        (Get-Item $TestDrive/target.db).Length | Should -BeGreaterThan 100
        { Save-KvSnapshot $TestDrive/broken.db -Force } | Should -Throw -ErrorId 'KvFileFailed*' -ExpectedMessage '*a broken link*'
    }

    It 'causes an error if it is damaged' -Tag Faults {
        Set-Content $TestDrive/bad.db 'no snapshot'
        { Get-KvSnapshot $TestDrive/bad.db } | Should -Throw -ErrorId 'KvSnapshotInvalid*'
    }

    It 'is not saved with -WhatIf' {
        Save-KvSnapshot $TestDrive/never.db -WhatIf | Should -BeNullOrEmpty
        "$TestDrive/never.db" | Should -Not -Exist
    }

    It 'can be read only by its owner, like an export' -Tag Unix {
        $null = Save-KvSnapshot $TestDrive/private.db
        $null = Export-KvKey $TestDrive/private.jsonl
        (Get-Item $TestDrive/private.*).UnixMode | Should -Be '-rw-------', '-rw-------'
    }

    It 'replaces a file with -Force, and leaves no other file' -Tag Faults {
        $folder = New-Item -ItemType Directory $TestDrive/replaced
        $path = Join-Path $folder backup.db
        $revision = (Set-KvKey saved then -PassThru).ModRevision
        (Save-KvSnapshot $path).FullName | Should -BeExactly $path
        Set-KvKey saved now
        $snapshot = Save-KvSnapshot $path -Force | Get-KvSnapshot
        $snapshot.Revision | Should -BeGreaterThan $revision
        $snapshot.KeyCount, $snapshot.Size | Should -BeGreaterThan 0
        $null = Save-KvSnapshot $path -Force
        Get-ChildItem $folder -Name -Force | Should -BeExactly backup.db
    }

    It 'is restored to the data directory of one member' -Tag Faults {
        $null = Save-KvSnapshot $TestDrive/one.db
        $member = @{
            Name = 'a'
            PeerUrl = 'http://127.0.0.1:23800'
            InitialCluster = 'a=http://127.0.0.1:23800', 'b=http://127.0.0.1:23801'
            Token = 't'
        }
        { Restore-KvSnapshot $TestDrive/one.db -DataDirectory $TestDrive/a.kv @member -Confirm:$false } |
            Should -Throw '*-BumpTime*'
        $member.BumpTime = [datetime]::UtcNow.Date.AddHours(12)
        $microseconds = [long] ($member.BumpTime - [datetime] '2026-01-01').TotalSeconds * 1000000
        Restore-KvSnapshot $TestDrive/one.db -DataDirectory $TestDrive/a.kv @member -Confirm:$false 6>&1 |
            Should -BeLike "*revision $microseconds,*"
        Get-ChildItem $TestDrive/a.kv | Should -Not -BeNullOrEmpty
    }
}

Describe 'An export' {
    It 'saves keys to a file that can be imported' {
        (Export-KvKey $TestDrive/b.jsonl -Prefix b/).Count | Should -Be 20
        Remove-KvKey b/ -Prefix -Force
        Add-Content $TestDrive/b.jsonl "`r`n`r`n"
        Import-KvKey $TestDrive/b.jsonl | Out-Null
        (Get-KvKey b/7).Value | Should -Be 'v7'
        Get-KvKey b/ -Prefix -CountOnly | Should -Be 20
    }

    It 'is imported byte for byte in few transactions' -Tag Faults {
        $path = "$TestDrive/exact.jsonl"
        1..250 | ForEach-Object { [pscustomobject]@{ Key = "export/$_"; Value = "line`n$_" } } | Set-KvKey
        Set-KvKey export/bytes ([byte[]](0..255))
        Set-KvKey export/date 2026-11-26T10:00:00Z
        Set-KvKey export/empty ''
        Export-KvKey $path -Prefix export/ -WhatIf | Should -BeNullOrEmpty
        $path | Should -Not -Exist
        (Export-KvKey $path -Prefix export/).Count | Should -Be 253
        { Export-KvKey $path } | Should-FailOnce KvFileFailed

        Import-KvKey $path -Prefix import/ -WhatIf | Should -BeNullOrEmpty
        (Import-KvKey $path -Prefix import/).Count | Should -Be 253
        $expected = Get-KvKey export/ -Prefix | ForEach-Object { "import/$($_.Key) $($_.GetValueBytes())" }
        $imported = Get-KvKey import/export/ -Prefix
        $imported | ForEach-Object { "$($_.Key) $($_.GetValueBytes())" } | Should -BeExactly $expected
        ($imported.ModRevision | Sort-Object -Unique).Count | Should -BeIn 1, 2, 3

        Remove-KvKey import/export/1
        Set-KvKey import/export/2 mine
        (Import-KvKey $path -Prefix import/ -IfAbsent).Count | Should -Be 1
        (Get-KvKey import/export/2).Value | Should -BeExactly mine
    }

    It 'writes nothing if it is damaged: <Reason>' -ForEach @(
        $header = '{"format":"kv-export","version":1,"revision":1}'
        @{ Reason = 'line 1'; Lines = @() }
        @{ Reason = 'newer version'; Lines = '{"format":"kv-export","version":2,"revision":1}', '{"count":0}' }
        @{ Reason = 'truncated'; Lines = $header, '{"key":"damage/a","value":"1"}' }
        @{ Reason = 'line 3'; Lines = $header, '{"key":"damage/a","value":"1"}', '{"count":2}' }
        @{ Reason = 'value is missing'; Lines = $header, '{"key":"damage/a"}', '{"count":1}' }
        @{ Reason = 'line 2'; Lines = $header, '{"key":"damage/a","valueBytes":"*"}', '{"count":1}' }
    ) {
        Set-Content $TestDrive/damaged.jsonl $Lines
        { Import-KvKey $TestDrive/damaged.jsonl } | Should -Throw "*$Reason*" -ErrorId 'KvExportInvalid,*'
        Test-KvKey damage/ -Prefix | Should -BeExactly $false
    }
}

Describe 'A restore of three nodes' -Tag Faults {
    BeforeAll {
        $ConfirmPreference = 'None'
        $revision = (Set-KvKey saved now -PassThru).ModRevision
        $path = (Save-KvSnapshot $TestDrive/three.db).FullName
        $nodes = New-KvCluster three -Count 3
    }

    AfterAll { Remove-SpecCluster three }

    It 'writes nothing with -WhatIf' {
        $nodes | Restore-KvSnapshot $path -WhatIf
        $nodes[0].DataDirectory | Should -Not -Exist
    }

    It 'results in a healthy cluster with the saved keys' {
        ($nodes | Restore-KvSnapshot $path -PassThru | Start-KvNode | Wait-KvCluster).Health | Should -Be Healthy
        (Get-KvKey saved -Connection (Connect-KvCluster -NoDefault)).Value | Should -BeExactly now
    }

    It 'raises the revision of all members by the clock' {
        $row = Set-KvKey raised yes -PassThru -Connection (Connect-KvCluster -NoDefault)
        $row.ModRevision | Should -BeGreaterThan 2000000000
    }

    It 'refuses each running node' {
        $nodes | Restore-KvSnapshot $path -ErrorAction SilentlyContinue -ErrorVariable failed
        $failed.FullyQualifiedErrorId -like 'KvNodeRunning,*' | Should -HaveCount 3
    }

    It 'moves existing data aside only with -Force, and can raise the revision' {
        $nodes | Stop-KvNode
        { $nodes[0] | Restore-KvSnapshot $path } | Should-FailOnce KvRestoreFailed
        $nodes | Restore-KvSnapshot $path -BumpRevision 1000 -Force
        Get-ChildItem $nodes[0].ClusterPath -Directory -Filter *.kv.2* | Should -HaveCount 3
        $nodes | Start-KvNode
        $row = Set-KvKey saved later -PassThru -Connection (Connect-KvCluster -NoDefault)
        $row.ModRevision | Should -BeGreaterThan ($revision + 1000)
    }
}
