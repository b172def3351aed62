# This process acts as a virus scanner: it opens the files of running and stopped nodes, which prevents renaming and deleting them.

Describe 'Nodes whose files are open in another program' {
    BeforeAll {
        . "$PSScriptRoot/../Pester/common.ps1"
        $env:KVNODE_SMALL_FILES = 1
        $env:KV_SNAPSHOT_COUNT = 8
        $nodes = New-KvCluster held -Count 3 | Start-KvNode -PassThru
        $null = $nodes | Connect-KvCluster
        $held = @{}
        $acknowledged = [System.Collections.Generic.List[string]]::new()

        function Open-DataFile($Node, [System.IO.FileShare] $Share) {
            foreach ($path in $Node | ForEach-Object { [System.IO.Directory]::GetFiles($_.DataDirectory, '*', 'AllDirectories') }) {
                try { $held[$path] ??= [System.IO.File]::Open($path, 'Open', 'Read', $Share) }
                catch [System.IO.IOException], [System.UnauthorizedAccessException] { Write-Verbose "$path is temporary or deleted" }
            }
        }

        function Close-DataFile {
            $held.Values | ForEach-Object Dispose
            $held.Clear()
        }

        # Fills more than a log segment. Compaction keeps the store small, so that nodes take snapshots and delete old files.
        function Write-Segment([scriptblock] $Between = {}) {
            foreach ($i in 1..6) {
                $key = 'kept/{0:d4}' -f $acknowledged.Count
                Set-KvKey $key ($key * 200)
                $acknowledged.Add($key)
                $written = Set-KvKey filler ('x' * 400kb) -PassThru
                & $Between
            }
            Compress-KvHistory -Revision $written.ModRevision -Confirm:$false
        }

        function Test-Warning($Node) { [bool] ((Get-Content $Node.LogPath) -match 'a file is in use') }

        function Assert-Acknowledged {
            foreach ($node in $nodes) {
                $connection = $node | Connect-KvCluster -NoDefault
                $rows = Get-KvKey kept/ -Prefix -Connection $connection
                $rows.Key | Should -Be $acknowledged
                $rows | Where-Object { $_.Value -cne $_.Key * 200 } | Should -BeNullOrEmpty
                (Get-Content $node.LogPath) -match 'fatal' | Should -BeNullOrEmpty
            }
        }
    }

    AfterEach { Close-DataFile }

    AfterAll {
        $env:KVNODE_SMALL_FILES = $env:KV_SNAPSHOT_COUNT = $null
        Get-KvConnection | Disconnect-KvCluster
        Save-NodeLog held
        Remove-KvCluster held -Force -Confirm:$false
    }

    It 'keep every acknowledged write when killed while deletions are postponed, and delete the files later' {
        Open-DataFile $nodes ReadWrite
        $oldest = @($held.Keys) -match '\.(wal|snapshot)$'
        $oldest.Count | Should -BeGreaterOrEqual 6
        Wait-Spec {
            $null = Write-Segment { Open-DataFile $nodes ReadWrite }
            -not ($nodes | Where-Object { -not (Test-Warning $_) })
        }
        foreach ($victims in $nodes[0], $nodes) {
            $victims | Stop-KvNode -Force
            Open-DataFile $nodes ReadWrite
            $victims | Start-KvNode -TimeoutSec 120
            $nodes | Wait-KvCluster -TimeoutSec 120
            Write-Segment { Open-DataFile $nodes ReadWrite }
        }
        Assert-Acknowledged

        # These readers allow deletion.
        Close-DataFile
        Open-DataFile $nodes 'ReadWrite, Delete'
        Wait-Spec {
            $null = Write-Segment
            (Test-Path $oldest) -notcontains $true
        }
        Assert-Acknowledged
    }

    It 'wait at startup until a program that excludes writers has closed them' {
        $node = $nodes[1]
        $node | Stop-KvNode -Force
        Clear-Content $node.LogPath
        Open-DataFile $node Read
        $node | Start-KvNode -NoWait
        Wait-Spec { Test-Warning $node }
        Close-DataFile
        $nodes | Wait-KvCluster -TimeoutSec 120
        Assert-Acknowledged
    }

    It 'still reject a second node in the same directory' {
        $output = & "$PSScriptRoot/../../../artifacts/kvnode/kvnode.exe" $nodes[0].Arguments 2>&1
        $LASTEXITCODE | Should -Be 1
        "$output" | Should -Match 'data directory in use by another process'
    }
}
