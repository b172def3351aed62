# Tests backups of the whole store and of selected keys.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    1..20 | ForEach-Object { Set-KvKey "b/$_" "v$_" }
}

Describe 'A snapshot' {
    It 'is saved, inspected and restored to a new cluster' -Tag Extended {
        $revision = (Set-KvKey b/20 v20 -PassThru).ModRevision
        $saved = Save-KvSnapshot $TestDrive/b.db
        $saved.Name | Should -Be 'b.db'
        $shown = $saved | Get-KvSnapshot
        $shown.Revision | Should -Be $revision
        $shown.HexHash | Should -Match '^[0-9a-f]+$'
        $nodes = New-KvCluster restored -Count 1
        $nodes | Restore-KvSnapshot $TestDrive/b.db -Confirm:$false
        $nodes | Start-KvNode
        $other = $nodes | Connect-KvCluster -NoDefault
        Get-KvKey b/ -Prefix -CountOnly -Connection $other | Should -Be 20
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

    It 'causes an error if it is damaged' {
        Set-Content $TestDrive/bad.db 'no snapshot'
        { Get-KvSnapshot $TestDrive/bad.db } | Should -Throw -ErrorId 'KvSnapshotInvalid*'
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
}
