# The shortest life of a cluster, for every CI run.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    New-Machine a
    $machine = New-PSSession -HostName a
}

AfterAll {
    Get-PSSession | Remove-PSSession
    Save-Journal a
}

Describe 'One machine' {
    It 'is installed and updated' {
        Copy-Program a
        $null = Install-KvCluster short $machine -Credential $root -PreferredLeader a | Connect-KvCluster
        (Get-KvMember).LeaderPriority | Should -Be 1
        Set-KvKey password hunter2 -Secret
        Set-KvKey greeting hello
        $start = Get-Start a
        $folder = '/var/lib/kvnode/data/update-snapshots'
        ssh a "mkdir $folder && cd $folder && touch 20200101-000001.db 20200101-000002.db 20200101-000003.db"
        $cluster = Update-KvCluster short $machine -Setting @{ 'max-txn-ops' = 200 } -PreferredLeader @()
        $cluster.Changed | Should -Be a
        $cluster.SnapshotPath | Should -BeLike "a:$folder/*.db"
        (Get-KvSnapshot "$env:MACHINES/$($cluster.SnapshotPath -replace ':')").Revision | Should -Be (Get-KvKey greeting).ModRevision
        ssh a ls $folder | Should -Be 20200101-000002.db, 20200101-000003.db, ($cluster.SnapshotPath -replace '.*/')
        ssh a stat -c %U:%a $folder | Should -Be root:700
        Get-ChildItem $env:KV_CLUSTER_HOME -Recurse -Filter *.db | Should -BeNullOrEmpty
        Get-Start a | Should -Not -Be $start
        "$env:MACHINES/a/etc/kvnode/kvnode.yaml" | Should -FileContentMatch '^max-txn-ops: 200'
        $null = $cluster | Connect-KvCluster -Credential $root
        Assert-Cluster a
        Get-KvSecret password -AsPlainText | Should -Be hunter2
        (Get-KvMember).LeaderPriority | Should -Be 0
    }
}
