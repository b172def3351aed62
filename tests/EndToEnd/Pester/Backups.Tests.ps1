# Tests continuous backups, with the commands from docs/backups.md.

BeforeAll { . "$PSScriptRoot/common.ps1" }

Describe 'A continuous backup' {
    BeforeAll {
        $page = Get-Content "$PSScriptRoot/../../../docs/backups.md" -Raw
        $create, $restore, $undo = [regex]::Matches($page, '(?s)```powershell\r?\n(.*?)```') | ForEach-Object {
            $_.Groups[1].Value.Replace('/mnt/backup/kv', "$TestDrive/backup") -replace "'[-0-9 ]*13:05'", '$time'
        }
        $ConfirmPreference = 'None'
        $null = Invoke-Expression $create
        # The backup starts with its first snapshot.
        Wait-Spec { (Get-KvBackup).LatestRestorePoint }
        Set-KvKey app/color blue
        $time = (Get-Date).AddSeconds(1)
        Wait-Spec { (Get-KvBackup).LatestRestorePoint -gt $time }
        Set-KvKey app/color red
        Set-KvKey app/other x
    }

    AfterAll { 'prod', 'again' | ForEach-Object { Save-NodeLog $_; Remove-KvCluster $_ -Force -ErrorAction Ignore } }

    It 'reports the age of its latest restore point' {
        $backup = Get-KvBackup
        $backup.Age | Should -BeLessThan ([timespan]'00:01:00')
        $backup.Uploader | Should -BeLike 'prod-n?'
        $backup.Destination | Should -Be (Join-Path $TestDrive backup)
        $backup.Problem | Should -BeNullOrEmpty
    }

    It 'restores a new cluster to any second' {
        Invoke-Expression $restore
        $other = Get-KvNode again* | Connect-KvCluster -NoDefault
        Get-KvKey -Connection $other | ForEach-Object { "$($_.Key)=$($_.Value)" } | Should -Be 'app/color=blue'
        Disconnect-KvCluster $other
    }

    It 'restores a folder whose history is compacted' {
        Compress-KvHistory -Keep 0
        Invoke-Expression $undo 6>&1 | Should -BeLike '*0 added, 1 changed, 1 removed.'
        Get-KvKey | ForEach-Object { "$($_.Key)=$($_.Value)" } | Should -Be 'app/color=blue'
    }
}
