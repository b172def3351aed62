# Runs the steps for a stolen machine as docs/secrets.md prints them.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $ConfirmPreference = 'None'
    $page = Get-Content -Raw "$repository/docs/secrets.md"
    $steps = [regex]::Match($page, '(?s)<!-- theft -->\s*```powershell\n(.*?)```').Groups[1].Value
    $backup = '/mnt/share/prod'

    # A function takes precedence over the cmdlet.
    function Get-Credential { $root }
    function Read-Host { $root.Password }

    function Wait-Backup {
        $time = (Get-Date).AddSeconds(1)
        Wait-Spec { (Get-KvBackup).LatestRestorePoint -gt $time }
    }

    # Each name has the id of a data key, and the id of the backup key that opens it.
    function Get-WrappedKey { ssh a ls $backup/data-keys }

    Push-Location $TestDrive
}

AfterAll {
    Pop-Location
    Get-PSSession | Remove-PSSession
    Save-Journal a b c
}

Describe 'After the steps for a stolen machine' {
    BeforeAll {
        New-Machine a b c
        Copy-Program a b c
        $all = New-PSSession -HostName a, b, c
        $quick = @{ 'join-settle-time' = '1s'; 'backup-upload-interval' = '1s'; 'election-timeout' = 3000 }
        $null = Install-KvCluster prod $all -Credential $root -Setting $quick | Connect-KvCluster
        $null = Enable-KvBackup prod $all $backup
        $before = (Set-KvKey password old -Secret -PassThru).ModRevision
        $null = Export-KvAccess access.yaml
        Wait-Backup
        $stolenDataKey, $stolenBackupKey = (Get-WrappedKey).Split('-')
        $null = New-KvUser thief -NoPassword
        ssh c systemctl stop kvnode
        $all | Remove-PSSession

        $null = & ([scriptblock]::Create($steps.Replace('/mnt/backup/prod', $backup)))
        Set-KvKey password new -Secret
        Wait-Backup
    }

    It 'the thief has neither a member nor a user' {
        (Get-KvMember).Name | Sort-Object | Should -Be a, b
        (Get-KvUser).Name | Should -Be root
    }

    It 'the stolen backup key does not open the new data key' {
        $later = Get-WrappedKey | Where-Object { $_ -notlike "$stolenDataKey-*" }
        $later | Should -HaveCount 1
        $later | Should -Not -BeLike "*-$stolenBackupKey"
    }

    It 'the backup restores the present, and a time before the theft' {
        $null = Restore-KvCluster prod (Get-Machine a b) | Connect-KvCluster -Credential $root
        Get-KvSecret password -AsPlainText | Should -Be new
        $null = Restore-KvCluster prod (Get-Machine a b) -Revision $before | Connect-KvCluster -Credential $root
        Get-KvSecret password -AsPlainText | Should -Be old
    }
}
