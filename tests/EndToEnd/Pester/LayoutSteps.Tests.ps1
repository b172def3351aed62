# Runs the deployment steps that know the layout of a data directory on the files of a real node. These specs
# fail if kvnode changes that layout.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $service = "$((Get-Module Kv).ModuleBase)/service"
    $steps = (Get-Content "$service/machine.ps1", "$service/steps-*.ps1") -join "`n"
    $programFolder = if ($env:KVNODE) { Split-Path $env:KVNODE } else { "$PSScriptRoot/../../../artifacts/kvnode" }

    # Runs a step for a machine whose system folders are in $machine.
    function Invoke-LayoutStep([string] $Step, [hashtable] $With = @{}) {
        $places = "`$programs, `$stage, `$state, `$settings, `$backupUnit = " +
            "'$programFolder', '$machine/stage', '$machine/state', '$machine/etc', '$machine/unit'"
        $script = $steps, $places, '$KvSetup = @{}', 'function Get-ServiceState { }', '& "Step-$Step"' -join "`n"
        & ([scriptblock]::Create($script)) $Step ($With + $folders)
    }

    # Runs the node until it has stored a small and a large value, and returns the id of its cluster.
    function Write-Secret {
        $connection = $node | Start-KvNode -PassThru | Connect-KvCluster -NoDefault
        Set-KvKey small top-secret -Connection $connection
        Set-KvKey large ('top-secret' * 500) -Connection $connection
        Update-KvDataKey -Connection $connection -WarningAction Ignore
        '{0:x}' -f $connection.ClusterId
        $connection | Disconnect-KvCluster
    }

    function Stop-Node { $node | Stop-KvNode -Confirm:$false }

    function Find-Secret {
        $PSNativeCommandUseErrorActionPreference = $false
        grep -rls top-secret $folders.DataDirectory $machine
    }
}

Describe 'A member with its log in <Place>' -Tag Linux, Extended -ForEach @(
    @{ Place = 'the data directory'; IsSeparate = $false }, @{ Place = 'a separate directory'; IsSeparate = $true }
) {
    BeforeAll {
        $machine = "$TestDrive/$(New-Guid)"
        $null = New-Item -ItemType Directory "$machine/etc", "$machine/log disk"
        $node = New-KvCluster layout -Count 1
        $log = if ($IsSeparate) { "$machine/log disk" } else { "$($node.DataDirectory)/member/wal" }
        if ($IsSeparate) { $env:ETCD_WAL_DIR = $log }
        $folders = @{ DataDirectory = $node.DataDirectory; LogDirectory = $log }
        $clusterId = Write-Secret
        $foreign = "$($node.DataDirectory)/old-photos", "$machine/log disk/notes.txt"
        Set-Content $foreign 'not a file of the node'
    }

    AfterAll {
        $env:ETCD_WAL_DIR = $null
        Remove-SpecCluster layout
    }

    It 'shows the id of its cluster in the log' {
        (Invoke-LayoutStep Status).ClusterId | Should -Be $clusterId
    }

    It 'keeps its files while it runs: <_>' -ForEach SetAside, RemoveData {
        $step = $_
        { Invoke-LayoutStep $step @{ Name = 'old-20270101-000000' } } | Should -Throw 'a process still uses *'
        Get-ChildItem $log -Filter *.wal | Should -Not -BeNullOrEmpty
    }

    It 'keeps its values through a salvage, which puts all old files into the folders old-TIME' {
        Stop-Node
        $keys = (Invoke-LayoutStep ReadDataKeys).File
        Remove-Item "$($node.DataDirectory)/member/data-keys"
        $null = Invoke-LayoutStep Salvage @{ Name = 'old-20270101-000001'; Bump = 1000; DataKeys = $keys }
        "$($node.DataDirectory)/member/data-keys" | Should -Exist
        (Invoke-LayoutStep ListOldData).Paths | Split-Path -Leaf | Select-Object -Unique | Should -Be old-20270101-000001
        $connection = $node | Start-KvNode -PassThru | Connect-KvCluster -NoDefault
        '{0:x}' -f $connection.ClusterId | Should -Not -Be $clusterId
        (Get-KvKey large -Connection $connection).Value | Should -Be ('top-secret' * 500)
        $connection | Disconnect-KvCluster
    }

    It 'starts empty after its files were set aside, also if that was interrupted and repeated' {
        Stop-Node
        # The interrupted run has moved the first file of the log.
        $partial = New-Item -ItemType Directory "$log/old-20270101-000002"
        Get-ChildItem $log -Filter *.wal | Select-Object -First 1 | Move-Item -Destination $partial
        Set-Content "$($node.DataDirectory)/restore.unfinished" ''
        "$((Invoke-LayoutStep SetAside @{ Name = 'old-20270101-000003' }).Folder)/member/snap" | Should -Exist
        (Invoke-LayoutStep SetAside @{ Name = 'old-20270101-000004' }).Folder | Should -BeNullOrEmpty
        $connection = $node | Start-KvNode -PassThru | Connect-KvCluster -NoDefault
        Test-KvKey small -Connection $connection | Should -BeFalse
        $connection | Disconnect-KvCluster
    }

    It 'finds the data keys that were set aside' {
        "$($node.DataDirectory)/member/data-keys" | Should -Not -Exist
        [Text.Encoding]::UTF8.GetString((Invoke-LayoutStep ReadDataKeys).File) | Should -Match '(?m)^[0-9a-f]{16} \S{44}$'
    }

    It 'has its old values only in the folders that are listed as old data' {
        $old = (Invoke-LayoutStep ListOldData).Paths
        Find-Secret | Should -Not -BeNullOrEmpty
        Find-Secret | Where-Object { $file = $_; -not ($old | Where-Object { $file.StartsWith("$_/") }) } | Should -BeNullOrEmpty
        $old | Where-Object { (Split-Path -Leaf $_) -notlike 'old-2027*' } | Should -BeNullOrEmpty
    }

    It 'has secrets only in the paths that are listed as remains' {
        $null = Write-Secret
        Stop-Node
        $null = New-Item -ItemType Directory "$machine/state/data/old-20260101-000000", "$machine/etc/identity"
        $null = New-Item -Force "$($node.DataDirectory)/update-snapshots/20270101-000000.db" -Value top-secret
        $keys = "$machine/etc/backup.key", "$machine/etc/backup.key.1", "$machine/own.key"
        Set-Content ($keys + "$machine/etc/kv.key", "$machine/etc/identity/x", "$machine/state/data/old-20260101-000000/x") top-secret
        $remains = Invoke-LayoutStep ListLeftovers @{ BackupKeyFile = "$machine/own.key" }
        $remains.BackupKeys | Should -Be $keys
        Find-Secret | Where-Object { $file = $_; -not ($remains.Paths | Where-Object { "$file/".StartsWith("$_/") }) } |
            Sort-Object | Should -Be $keys
        $remains.Paths | Where-Object { $_ -in $foreign + $folders.Values } | Should -BeNullOrEmpty
    }

    It 'loses all its data to RemoveData, which keeps the backup keys and the files of others' {
        1, 2 | ForEach-Object { Invoke-LayoutStep RemoveData }
        $earlier = "$machine/state/data/old-20260101-000000"
        $remains = Invoke-LayoutStep ListLeftovers @{ BackupKeyFile = "$machine/own.key" }
        $remains.Paths | Should -Be $earlier
        Find-Secret | Sort-Object | Should -Be ($remains.BackupKeys + "$earlier/x")
        $foreign | Should -Exist
    }
}
