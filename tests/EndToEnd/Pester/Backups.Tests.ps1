# Tests continuous backups, with the commands from docs/backups.md.

BeforeAll { . "$PSScriptRoot/common.ps1" }

Describe 'A continuous backup' -Tag Faults {
    BeforeAll {
        $page = Get-Content "$PSScriptRoot/../../../docs/backups.md" -Raw
        $undo, $list, $create, $restore, $return = [regex]::Matches($page, '(?s)```powershell\r?\n(.*?)```') | ForEach-Object {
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

    AfterAll { 'prod', 'again', 'third' | ForEach-Object { Save-NodeLog $_; Remove-KvCluster $_ -Force -ErrorAction Ignore } }

    It 'reports the age of its latest restore point' {
        Wait-Spec { (Get-KvBackup).Age -lt [timespan]'00:01:00' }
        $backup = Get-KvBackup
        $backup.Age | Should -BeOfType timespan
        $backup.Uploader | Should -BeLike 'prod-n?'
        $backup.Destination | Should -Be (Join-Path $TestDrive backup)
        $backup.Problem | Should -BeNullOrEmpty
    }

    It 'restores a new cluster to any second' {
        Invoke-Expression $restore 6>&1 | Out-String -Width 999 | Should -Match 'restored .* as of .*Z into .*: revision \d{14,}'
        $other = Get-KvNode again* | Connect-KvCluster -NoDefault
        Get-KvKey -Connection $other | ForEach-Object { "$($_.Key)=$($_.Value)" } | Should -Be 'app/color=blue'
        Disconnect-KvCluster $other
    }

    It 'restores a folder whose history is compacted' {
        Compress-KvHistory -Keep 0
        Invoke-Expression $undo 6>&1 | Should -BeLike '*(revision 2 of *Z): 0 added, 1 changed, 1 removed.'
        Get-KvKey | ForEach-Object { "$($_.Key)=$($_.Value)" } | Should -Be 'app/color=blue'
    }

    It 'returns its own cluster to an earlier time, and stays part of the timeline' {
        Set-KvKey app/color black
        Invoke-Expression $return 6>$null
        $null = Connect-KvCluster prod
        (Get-KvKey app/color).Value | Should -Be blue
        Wait-Spec { (Invoke-Expression $list 3>$null).IsCurrent -contains $true }
        (Invoke-Expression $list).Destination | Select-Object -Unique | Split-Path -Leaf | Should -Be backup, backup-2
    }

    It 'forms one timeline with the backup of a later cluster' {
        Get-KvNode prod* | Stop-KvNode
        New-KvCluster third -Count 1 -BackupTo "$TestDrive/next" | Start-KvNode -ArgumentList "--earlier-backups=$TestDrive/deleted,$TestDrive/backup"
        $null = Get-KvNode third* | Connect-KvCluster
        Set-KvKey app/color green
        Wait-Spec { (Invoke-Expression $list 3>$null).IsCurrent -contains $true }
        (Invoke-Expression $list).Destination | Select-Object -Unique | Split-Path -Leaf | Should -Be backup, next
        { Restore-KvKey app/ -AsOf $time.AddDays(-1) -ErrorAction Stop } | Should -Throw '*backup has *next has *'

        $failure = { Get-KvKey app/color -AsOf $time } | Should -Throw -ErrorId 'KvTimeUnknown*' -PassThru
        (Invoke-Expression ("$failure" -split 'run: ')[1]).After.Value | Should -Be blue
        Invoke-Expression $undo 6>&1 | Should -BeLike '*backup, revision 2 of *Z): 0 added, 1 changed, 0 removed.'
    }
}

Describe 'A backup that has never worked' -Tag Faults {
    AfterAll { Save-NodeLog failing; Remove-KvCluster failing -Force -Confirm:$false -ErrorAction Ignore }

    It 'is late, and tells only root why' {
        Set-Content "$TestDrive/file" 'not a directory'
        New-KvCluster failing -Count 1 -BackupTo "$TestDrive/file/backup" | Start-KvNode
        $anonymous = Get-KvNode failing* | Connect-KvCluster -NoDefault
        Wait-Spec { (Get-KvBackup -Connection $anonymous).Problem }
        $root = [pscredential]::new('root', (ConvertTo-SecureString secret -AsPlainText -Force))
        New-KvUser -Credential $root -Connection $anonymous
        Grant-KvRole root root -Connection $anonymous
        Enable-KvAuthentication -Connection $anonymous -Confirm:$false
        $admin = Get-KvNode failing* | Connect-KvCluster -NoDefault -Credential $root

        $backup = Get-KvBackup -Connection $admin
        $backup.Age -gt '00:01:00' | Should -BeTrue
        $backup.Problem | Should -BeLike 'cannot *backup*'
        $backup | Out-String -Width 200 | Should -Match 'no restore point'
        (Get-KvBackup -Connection $anonymous).Problem | Should -BeLike '*log in as root*'
        { Get-KvBackup -List -Connection $anonymous } | Should-FailOnce KvAuthFailed
        Get-KvBackup -List -Connection $admin -WarningVariable warned 3>$null | Should -BeNullOrEmpty
        "$warned" | Should -BeLike '*backup*'
        $anonymous, $admin | Disconnect-KvCluster
    }
}
