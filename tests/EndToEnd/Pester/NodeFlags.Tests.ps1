# Tests that a local node keeps the flags of -ArgumentList.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $node = New-KvCluster flags -Count 1
    $file = Join-Path $node.ClusterPath flags-n1.flags

    # Returns the quota of the running node in GiB.
    function Get-Quota {
        $connection = $node | Connect-KvCluster -NoDefault
        (Get-KvMetric etcd_server_quota_backend_bytes -Connection $connection).Value / 1GB
        $connection | Disconnect-KvCluster
    }
}

AfterAll { Remove-SpecCluster flags }

Describe 'The flags of a node' -Tag Extended {
    BeforeEach { Restart-KvNode flags-n1 -ResetArgumentList -ArgumentList '--quota-backend-bytes', 3GB }

    It 'survive a restart, also with other flags, and a stop' {
        Restart-KvNode flags-n1 -ArgumentList '--snapshot-count=5000'
        Stop-KvNode flags-n1
        Start-KvNode flags-n1
        Get-Quota | Should -Be 3
    }

    It 'survive a restart in another shell' -Tag Extended {
        Invoke-Shell "Import-Module '$((Get-Module Kv).Path)'; Restart-KvNode flags-n1"
        Get-Quota | Should -Be 3
    }

    It 'are replaced by name, and discarded by -ResetArgumentList' {
        Restart-KvNode flags-n1 -ArgumentList "-quota-backend-bytes=$(5GB)"
        Get-Quota | Should -Be 5
        Get-Content $file | Should -Not -Match (3GB)
        Restart-KvNode flags-n1 -ResetArgumentList
        Get-Quota | Should -Not -Be 5
        $file | Should -Not -Exist
    }

    It 'do not include --force-new-cluster' -Tag Extended {
        Restart-KvNode flags-n1 -ArgumentList '--force-new-cluster'
        Get-Content $file | Should -Not -Match force-new-cluster
    }

    It 'do not include a flag that failed the start' -Tag Extended {
        { Restart-KvNode flags-n1 -ArgumentList '--mistyped' } | Should -Throw '*kept --quota-backend-bytes from*'
        Start-KvNode flags-n1
        Get-Quota | Should -Be 3
    }

    It 'are not dropped by a start that finds the node running' -Tag Extended {
        Start-KvNode flags-n1 -ArgumentList '--quota-backend-bytes', 3GB
        { Start-KvNode flags-n1 -ArgumentList '--client-cert-auth' } | Should -Throw '*Restart-KvNode*'
    }

    It 'are private' -Tag Extended, Unix, Core {
        (Get-Item $file).UnixMode | Should -Be '-rw-------'
    }

    It 'do not send the backup of a restored cluster to the old destination' -Tag Extended {
        Restart-KvNode flags-n1 -ArgumentList "--backup-to=$TestDrive/old"
        $connection = $node | Connect-KvCluster -NoDefault
        $snapshot = Save-KvSnapshot $TestDrive/flags.db -Connection $connection
        $connection | Disconnect-KvCluster
        Stop-KvNode flags-n1
        { $node | Restore-KvSnapshot $snapshot -Force -Confirm:$false } | Should -Throw '*needs another destination*'
        $node | Restore-KvSnapshot $snapshot -Force -Confirm:$false -BackupTo $TestDrive/new 6>$null
        Get-Content $file | Should -Not -Match backup-to
    }
}
