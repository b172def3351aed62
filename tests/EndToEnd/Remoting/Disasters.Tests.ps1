# Second attempts, second administrators and returning machines. Each spec continues where the previous one ended.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $ConfirmPreference = 'None'
    $quick = @{ 'join-settle-time' = '1s'; 'backup-upload-interval' = '1s'; 'election-timeout' = 3000 }

    function Wait-Backup {
        $time = (Get-Date).AddSeconds(1)
        Wait-Spec { (Get-KvBackup).LatestRestorePoint -gt $time }
    }

    function Get-Revision { (Set-KvKey counter 1 -PassThru).ModRevision }
}

AfterAll {
    Get-PSSession | Remove-PSSession
    Save-Journal a b c
}

Describe 'A cluster with a bucket' {
    BeforeAll {
        Set-Content "$TestDrive/s3.json" (
            '{"identities":[{"name":"kv","credentials":[{"accessKey":"kv","secretKey":"' + $secret + '"}],"actions":["Admin","Read","Write","List"]}]}')
        $store = Start-Process "$repository/artifacts/conda/bin/weed" -PassThru -RedirectStandardError "$TestDrive/s3.log" (
            "-logtostderr server -dir=$TestDrive -ip=192.0.2.100 -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=20 " +
            "-filer -s3 -s3.port=8333 -s3.port.iceberg=0 -s3.config=$TestDrive/s3.json")
        $bucket = 's3://backups/ops?endpoint=http://192.0.2.100:8333'
        $key = [pscredential]::new('kv', (ConvertTo-SecureString $secret -AsPlainText))
        New-Machine a b c
        Copy-Program a b c
        $null = New-PSSession -HostName a, b, c
        $null = Install-KvCluster ops (Get-Machine a) -Credential $root -Setting $quick | Connect-KvCluster
        Set-KvKey greeting hello
        curl -sf --noproxy '*' --retry 120 --retry-delay 1 --retry-all-errors -X PUT --aws-sigv4 aws:amz:us-east-1:s3 --user "kv:$secret" http://192.0.2.100:8333/backups
    }

    AfterAll { $store.Kill() }

    It 'gives working credentials to all machines, also to later ones' {
        $wrong = [pscredential]::new('kv', (ConvertTo-SecureString wrong -AsPlainText))
        Get-Failure KvMachineFailed { Enable-KvBackup ops (Get-Machine a) $bucket -BackupCredential $wrong } | Should -BeLike 'a: *-BackupCredential.'
        Get-ChildItem "$env:MACHINES/a/etc/kvnode/*.credentials" | Should -BeNullOrEmpty
        $null = Enable-KvBackup ops (Get-Machine a) $bucket -BackupCredential $key
        $null = Install-KvCluster ops (Get-Machine a b c) -Credential $root -WarningAction Stop | Connect-KvCluster
        ssh c stat -c %U:%a /etc/kvnode/backup.credentials | Should -Be kvnode:600
        Move-KvLeader c
        Wait-Backup
        (Get-KvClusterStatus).Backup.Problem | Should -BeExactly ''
    }

    It 'lets two administrators take turns' {
        $shells = foreach ($name in 'a', 'b') {
            $shell = [powershell]::Create().AddScript('Import-Module $args[0]; Update-KvCluster ops $args[1] -Restart -NoSnapshot -ErrorAction Stop')
            @{ Shell = $shell; Run = $shell.AddArgument("$repository/artifacts/Kv").AddArgument((Get-Machine $name)).BeginInvoke() }
        }
        $shells | ForEach-Object { $_.Shell.EndInvoke($_.Run).Changed } | Should -Be a, b
        $first, $second = 'a', 'b' | ForEach-Object {
            $times = ssh $_ systemctl show kvnode -p ActiveExitTimestampMonotonic -p ActiveEnterTimestampMonotonic | Out-String | ConvertFrom-StringData
            @{ Stop = [long] $times.ActiveExitTimestampMonotonic; Ready = [long] $times.ActiveEnterTimestampMonotonic }
        } | Sort-Object Stop
        $second.Stop | Should -BeGreaterThan $first.Ready
    }

    It 'rolls back on a machine that cannot probe its own member' {
        'table ip wall { chain in { type filter hook input priority 0; iif lo tcp dport 2379 reject with tcp reset; }; }' | ssh b nft -f -
        Get-Failure KvNodeExited { Update-KvCluster ops (Get-Machine b) -NoSnapshot -Setting @{ 'listen-metrics-urls' = 'http://0.0.0.0:22' } } |
            Should -BeLike 'b: *It was rolled back, and it is ready again.*'
        ssh b nft delete table ip wall
    }

    It 'is not repaired from a machine that is only cut off' {
        2, 3 | ForEach-Object { ssh a ip route add blackhole 192.0.2.$_ }
        Get-Failure KvMachineUnfit { Repair-KvCluster ops (Get-Machine a) } | Should -BeLike '*still running*Nothing was changed.'
    }

    It 'is repaired from the backup if that is newer than the survivor' {
        $null = Connect-KvCluster https://b:2379 -CACertificateFile "$env:KV_CLUSTER_HOME/_installed/ops/ca.crt" -Credential $root
        $null = Export-KvProfile "$TestDrive/old"
        Set-KvKey recent hunter2 -Secret
        $seen = Get-Revision
        Wait-Backup
        'b', 'c' | ForEach-Object { ssh $_ systemctl stop kvnode }
        2, 3 | ForEach-Object { ssh a ip route delete blackhole 192.0.2.$_ }
        # The first run is interrupted when no machine has data.
        $told = Repair-KvCluster ops (Get-Machine a) -Verbose 4>&1 6>&1 | Where-Object { "$_" -match 'lacks|^Restoring' } | Select-Object -First 3
        "$told" | Should -BeLike 'a: *lacks 2 later revisions. s3://*most recent*Restoring on a'
        $null = Repair-KvCluster ops (Get-Machine a) | Connect-KvCluster -Credential $root
        Get-KvSecret recent -AsPlainText | Should -Be hunter2
        Get-Revision | Should -BeGreaterThan $seen
        Wait-Backup
    }

    It 'takes machines back that have revived the old cluster' {
        'b', 'c' | ForEach-Object { ssh $_ systemctl start --no-block kvnode }
        $null = Connect-KvCluster "$TestDrive/old.kvprofile" -Credential $root -WaitSec 120 -NoDefault
        Get-Failure KvMachineUnfit { Update-KvCluster ops (Get-Machine b c) } | Should -BeLike 'b, c: *profile*https://a:2379*Install-KvCluster*'
        Get-Failure KvMachineUnfit { Update-KvCluster ops (Get-Machine a b c) } | Should -BeLike 'b, c: *current one is on a.*Install-KvCluster*'
        # One is stopped now, and the other starts without a quorum.
        ssh c systemctl stop kvnode
        ssh b systemctl restart --no-block kvnode
        $cluster = Install-KvCluster ops (Get-Machine a b c) -Credential $root
        $cluster.Changed | Should -Be b, c
        $null = $cluster | Connect-KvCluster
        Assert-Cluster a b c
        ssh c 'test -d /var/lib/kvnode/data/old-*/member'
        (Select-String ^backup-to "$env:MACHINES/[abc]/etc/kvnode/kvnode.yaml").Line | Select-Object -Unique | Should -HaveCount 1
        $followed = Connect-KvCluster "$TestDrive/old.kvprofile" -Credential $root -NoDefault
        $followed.HexClusterId | Should -Be (Get-KvClusterStatus).HexClusterId
    }

    It 'is updated through one machine under NOSPACE' {
        $null = Update-KvCluster ops (Get-Machine a) -NoSnapshot -Setting @{ 'quota-backend-bytes' = 100KB }
        Wait-Spec { try { Set-KvKey filler ('x' * 2KB) -ErrorAction Stop } catch { Get-KvAlarm } }
        $null = Update-KvCluster ops (Get-Machine a) -NoSnapshot -Setting @{ 'quota-backend-bytes' = $null } -WarningVariable warned
        "$warned" | Should -BeLike '*cannot be locked*'
        Wait-Spec { -not (Get-KvAlarm) }
    }

    It 'removes a dead machine whose session hangs, and the secrets of a live one' {
        sh -c 'echo 1 >"$0"' "$env:MACHINES_CGROUP/c/cgroup.freeze"
        ip route add blackhole 192.0.2.3
        try { (Remove-KvMachine ops (Get-Machine a b c) c).Endpoint | Should -HaveCount 2 }
        finally {
            ip route delete blackhole 192.0.2.3
            sh -c 'echo 0 >"$0"' "$env:MACHINES_CGROUP/c/cgroup.freeze"
        }
        $null = Remove-KvMachine ops (Get-Machine a b) b | Connect-KvCluster -Credential $root
        Get-ChildItem "$env:MACHINES/b/etc/kvnode" | Should -BeNullOrEmpty
    }

    It 'raises the revision with each of two restores' {
        $null = Save-KvSnapshot "$TestDrive/ops.db"
        foreach ($revision in 3, 2) {
            $seen = Get-Revision
            $null = Restore-KvCluster ops (Get-Machine a) -From $bucket -Revision $revision | Connect-KvCluster -Credential $root
            Get-Revision | Should -BeGreaterThan $seen
            Test-KvKey recent | Should -Be ($revision -eq 3)
        }
    }

    It 'restores a snapshot although the bucket is gone, and reports that' {
        $store.Kill()
        $null = New-KvUser later -Password $root.Password
        $null = Restore-KvCluster ops (Get-Machine a) -SnapshotPath "$TestDrive/ops.db" -WarningVariable warned | Connect-KvCluster -Credential $root
        "$warned" | Should -BeLike "*Users that disappear: 'later'.*"
        "$warned" | Should -BeLike '*cannot use the backup*'
        Test-KvKey recent | Should -BeTrue
        (Get-KvClusterStatus -WarningVariable warned).Backup.Problem | Should -Not -BeNullOrEmpty
        "$warned" | Should -BeLike 'The backup has a problem*'
    }
}

Describe 'A cluster of the previous release' {
    It 'is backed up, repaired and restored without an upgrade' {
        $release, $name, $previous = '0.8.0', 'old', "$repository/artifacts/previous/0.8.0"
        Get-PSSession | Remove-PSSession
        New-Machine a b
        'a', 'b' | ForEach-Object { cp -rT "$previous/kvnode" "$env:MACHINES/$_/local/bin/kvnode.d" }
        @{ Credential = $root; Setting = $quick } | Export-Clixml "$TestDrive/arguments.xml"
        Invoke-Shell "Import-Module '$previous/Kv'; `$with = Import-Clixml '$TestDrive/arguments.xml'
            `$null = New-PSSession -HostName a | Install-KvCluster $name @with -ErrorAction Stop"
        $null = New-PSSession -HostName a, b
        $null = Enable-KvBackup $name (Get-Machine a) /mnt/share/$name
        ssh b mount -t tmpfs -o ro none /mnt/share
        $null = Install-KvCluster $name (Get-Machine a b) -Credential $root -NodePath "$previous/kvnode/kvnode" -WarningVariable warned | Connect-KvCluster
        "$warned" | Should -BeLike '*b: the service cannot use the backup*'
        Set-KvKey greeting hello
        $seen = Get-Revision
        ssh b systemctl stop kvnode
        foreach ($command in 'Repair-KvCluster', 'Restore-KvCluster') {
            $null = & $command $name (Get-Machine a) | Connect-KvCluster -Credential $root
            Assert-Cluster a
            Get-Revision | Should -BeGreaterThan ($seen + 1e6)
            $seen = Get-Revision
            Wait-Backup
        }
        (Get-KvMember).KvVersion | Should -Be $release
    }
}
