# Follows a cluster through its life on the machines of run.sh. Each spec continues where the previous one ended.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    New-Machine a b c d
}

AfterAll {
    Get-PSSession | Remove-PSSession
    Save-Journal a b c d
}

Describe 'Before it changes anything, Install-KvCluster' {
    BeforeAll { $machines = New-PSSession -HostName a, b, c }

    AfterAll { Get-PSSession | Remove-PSSession }

    It 'checks the rights, and that no other session is changing a machine' {
        Invoke-Command (Get-Machine b) { $lock = [IO.File]::Open('/run/kvnode-setup.lock', 'Create', 'Write', 'None') }
        $message = Get-Failure KvMachineUnfit { Install-KvCluster prod ($machines + (New-PSSession -HostName guest@d)) -Credential $root }
        Invoke-Command (Get-Machine b) { $lock.Dispose() }
        $message | Should -BeLike 'b: another session*d: *-UserName root.'
    }

    It 'reports all problems with runtime, disk, clocks, ports and firewalls at once' {
        $runtime = '/opt/dotnet/shared/Microsoft.AspNetCore.App'
        Invoke-Command (Get-Machine a) { ($listener = [Net.Sockets.TcpListener]::Create(2379)).Start() }
        # Namespaces share the clock.
        Invoke-Command (Get-Machine b) { function Get-Date { [datetime]::Now.AddHours(1) } }
        'table ip wall { chain in { type filter hook input priority 0; iif eth0 tcp dport 2379-2380 reject with tcp reset; }; }' | ssh b nft -f -
        ssh c "mount -t tmpfs none $runtime && mount -t tmpfs -o size=10m none /var/lib"
        # Otherwise this computer would send its own runtime.
        $path, $env:PATH = $env:PATH, $TestDrive
        try { $message = Get-Failure KvMachineUnfit { Install-KvCluster prod $machines -Credential $root } } finally { $env:PATH = $path }
        Invoke-Command (Get-Machine a) { $listener.Stop() }
        Invoke-Command (Get-Machine b) { Remove-Item function:Get-Date; nft delete table ip wall }
        ssh c umount $runtime /var/lib
        'c: the ASP.NET Core Runtime 11 is missing.* Install', 'c: the disk .* 10 MiB free', 'b: its clock .* NTP', 'a: port 2379 is in use. Stop',
        'a: it cannot reach b:2380 .* firewall', 'b: this computer cannot reach b:2379' | ForEach-Object { $message | Should -Match $_ }
        Assert-Empty
    }

    It 'stops with -WhatIf' {
        $machines | Install-KvCluster prod -Credential $root -WhatIf | Should -BeNullOrEmpty
        Assert-Empty
    }

    It 'checks the setting <Key>, also with -WhatIf' -ForEach @{ Key = 'backup-too'; Problem = 'unrecognized' }, @{ Key = 'backup-to'; Problem = 'cannot write' } {
        Copy-Program a
        Get-Failure KvMachineUnfit { Install-KvCluster prod (Get-Machine a) -Credential $root -Setting @{ $Key = '/mnt/backup/kv' } -WhatIf } | Should -BeLike "a: *$Problem*"
        ssh a rm -r /usr/local/bin/kvnode.d
        Assert-Empty
    }
}

Describe 'A cluster' {
    BeforeAll {
        $null = Start-Transcript "$TestDrive/transcript"
        $sampler = [Diagnostics.Process]::Start('sh', [string[]] ('-c', 'while sleep 1; do ps axeww >>"$0"; done', "$TestDrive/processes"))
    }

    AfterAll { $sampler.Kill() }

    It 'is installed with the lines of the README' {
        $lines = [regex]::Match((Get-Content "$repository/README.md" -Raw), '(?s)\$machines = .*?(?=\n```)').Value -split "`n"
        $lines | Should -HaveCount 4
        $time = Measure-Command {
            $lines[0, 1] | Invoke-Expression
            Set-KvKey greeting hello
        }
        Write-Host "From three empty machines to the first write: $([int] $time.TotalSeconds) s"
        (Invoke-Expression $lines[2]).ClientUrl | Sort-Object | Should -Be https://a:2379, https://b:2379, https://c:2379
        $cluster = Invoke-Expression $lines[3]
        $cluster.Changed | Should -BeNullOrEmpty
        Assert-Cluster a b c
        { Get-KvKey greeting -Connection ($cluster | Connect-KvCluster -NoDefault) } | Should -Throw -ErrorId 'KvAuthFailed,*'
    }

    It 'is not changed by a second run, with the right or the wrong password or name' {
        $machines, $starts = (Get-Machine a b c), (Get-Start a b c)
        $null = Invoke-Command $machines { Start-Transcript /root/transcript }
        (Install-KvCluster prod $machines -Credential $root -WarningAction Stop).Changed | Should -BeNullOrEmpty
        $wrong = [pscredential]::new('root', (ConvertTo-SecureString wrong -AsPlainText))
        Get-Failure KvAuthFailed { Install-KvCluster prod $machines -Credential $wrong } | Should -BeLike 'a: *current password*'
        Get-Failure KvMachineUnfit { Uninstall-KvCluster test $machines -RemoveData -Confirm:$false } | Should -BeLike "a: it belongs to the cluster 'prod'*"
        Get-Start a b c | Should -Be $starts
    }

    It 'is not changed by -WhatIf or a bad setting' {
        $machines, $starts = (Get-Machine a b c), (Get-Start a b c)
        Update-KvCluster prod $machines -Setting @{ 'max-txn-ops' = 200 } -WhatIf | Should -BeNullOrEmpty
        Uninstall-KvCluster prod $machines -RemoveData -WhatIf
        Get-Failure KvMachineUnfit { Update-KvCluster prod $machines[1] -Setting @{ 'max-txn-opps' = 200 } -WhatIf } | Should -BeLike 'b: *max-txn-opps*'
        # Root can write there, but the service cannot.
        ssh b chmod 777 /var/log
        foreach ($key in 'log-outputs', 'backup-to') {
            Get-Failure KvMachineUnfit { Update-KvCluster prod $machines[1] -Setting @{ $key = '/var/log/kv' } } | Should -BeLike 'b: the service cannot write */var/log/kv.*'
        }
        Get-Start a b c | Should -Be $starts
    }

    It 'is not restarted if only this computer cannot reach it' {
        $starts = Get-Start a b c
        'table ip wall { chain out { type filter hook output priority 0; tcp dport 2379 reject with tcp reset; }; }' | nft -f -
        try { $message = Get-Failure KvMachineUnfit { Update-KvCluster prod (Get-Machine a b c) -Setting @{ 'max-txn-ops' = 200 } -NoSnapshot } }
        finally { nft delete table ip wall }
        $message | Should -BeLike 'a: its member is ready, but this computer*b: *c: *Nothing was changed.'
        Get-Start a b c | Should -Be $starts
    }

    It 'is not restarted while a member without a session is down' {
        $machines, $failed = (Get-Machine a b c), 'c'
        ssh $failed systemctl stop kvnode
        (Get-KvMember $failed).Status | Should -Be Unreachable
        Get-Failure KvNodeNotReady {
            $machines | Where-Object ComputerName -NE $failed | Update-KvCluster prod -Setting @{ 'max-txn-ops' = 200 } -NoSnapshot
        } | Should -BeLike "${failed}: *would risk the quorum*Nothing was changed."

        # From here on, a busy machine causes no election.
        (Update-KvCluster prod $machines -Setting @{ 'election-timeout' = 10000; 'join-settle-time' = '1s' }).Changed[0] | Should -Be $failed
        Assert-Cluster a b c
    }

    It 'can have its JSON API turned off and on again' {
        (Update-KvCluster prod (Get-Machine b) -Setting @{ 'enable-grpc-gateway' = $false } -NoSnapshot).Endpoint | Should -HaveCount 3
        Get-Failure KvMachineUnfit { Update-KvCluster prod (Get-Machine b) -Setting @{ 'enable-grpc-gateway' = $null } } | Should -BeLike 'b: *-NoSnapshot*'
        $null = Update-KvCluster prod (Get-Machine b) -Setting @{ 'enable-grpc-gateway' = $null } -NoSnapshot
        Assert-Cluster a b c
    }

    It 'gets new programs after a snapshot, with the leader last' {
        cp -r "$repository/artifacts/kvnode" "$TestDrive/next"
        Add-Content "$TestDrive/next/kvnode", "$TestDrive/next/private.key" 'next release'
        Add-Content "$env:MACHINES/b/etc/kvnode/kvnode.yaml" 'max-txn-ops: 300 # by hand'
        (Get-Content "$env:MACHINES/b/etc/kvnode/kvnode.yaml") -notlike '# Cluster*' | Set-Content "$env:MACHINES/b/etc/kvnode/kvnode.yaml" -Encoding unicode
        Move-KvLeader a
        $cluster = Update-KvCluster prod (Get-Machine a b c) -NodePath "$TestDrive/next/kvnode"
        $cluster.Changed | Should -Be b, c, a
        'a', 'b', 'c' | Sort-Object { [long] (Get-Start $_) } | Should -Be $cluster.Changed
        (Get-KvSnapshot "$env:MACHINES/$($cluster.SnapshotPath -replace ':')").Revision | Should -Be (Get-KvKey greeting).ModRevision
        'a', 'b', 'c' | ForEach-Object { ssh $_ 'tail -c 13 /proc/$(systemctl show kvnode --value -p MainPID)/exe' | Should -Be 'next release' }
        "$env:MACHINES/a/local/bin/kvnode.d/private.key" | Should -Not -Exist
        "$env:MACHINES/b/etc/kvnode/kvnode.yaml" | Should -FileContentMatch 'by hand'
        Assert-Cluster a b c
    }

    It 'takes a reinstalled machine back, and adds a new one' {
        $starts, $id = (Get-Start a b), (Get-KvMember c).Id
        $lost = Get-Machine c
        $lost | Remove-PSSession
        New-Machine c
        Get-Failure KvMachineUnfit { Install-KvCluster prod $lost -Credential $root } | Should -BeLike 'c: *New-PSSession*'
        Copy-Program c d
        $null = New-PSSession -HostName c, d
        (Install-KvCluster prod (Get-Machine a b c d) -Credential $root -NodePath "$TestDrive/next/kvnode" -HostName @{ d = '192.0.2.4:2480' }).Changed | Should -Be c, d
        Assert-Cluster 192.0.2.4-2480 a b c
        (Get-KvMember c).Id | Should -Not -Be $id
        Get-Start a b | Should -Be $starts
        "$env:MACHINES/d/etc/kvnode/kvnode.yaml" | Should -FileContentMatch '^election-timeout: 10000'
    }

    It 'keeps its data when it is uninstalled, and returns with platform-independent programs' {
        Uninstall-KvCluster prod (Get-Machine a b c d) -Confirm:$false
        Get-ChildItem "$env:MACHINES/[a-d]/local/*/kv*" | Should -BeNullOrEmpty
        Get-Start a b c d | Should -Be 0, 0, 0, 0
        Copy-Program a b c
        Remove-Item "$TestDrive/next/kvnode"
        $null = Install-KvCluster prod (Get-Machine a b c) -Credential $root -NodePath "$TestDrive/next/kvnode.dll" | Connect-KvCluster
        Assert-Cluster a b c
    }

    It 'is not created again over a wiped majority' {
        'a', 'b' | ForEach-Object { ssh $_ 'systemctl stop kvnode && rm -r /var/lib/kvnode/data' }
        Get-Failure KvQuorumLost { Install-KvCluster prod (Get-Machine a b c) -Credential $root } | Should -BeLike 'a, b: *from c with Repair-KvCluster*'
        # Either this computer or a machine may be the only one that remembers the cluster.
        foreach ($files in "$env:KV_CLUSTER_HOME/_installed/prod/members", "$env:MACHINES/[ab]/etc/kvnode/members") {
            $hidden = Get-Item $files | Rename-Item -NewName hidden -PassThru
            Get-Failure KvQuorumLost { Install-KvCluster prod (Get-Machine a b) -Credential $root } | Should -BeLike '*has run on *a, b, c.*'
            $hidden | Rename-Item -NewName members
        }
        "$env:MACHINES/a/var/lib/kvnode/data" | Should -Not -Exist
    }

    It 'can be recovered by hand' {
        ssh c 'echo force-new-cluster: true >>/etc/kvnode/kvnode.yaml && systemctl restart kvnode'
        Get-Failure KvMachineUnfit { Update-KvCluster prod (Get-Machine c) } | Should -BeLike 'c: *Delete force-new-cluster*'
        ssh c sed -i /^force-new-cluster/d /etc/kvnode/kvnode.yaml
        $null = Install-KvCluster prod (Get-Machine c) -Credential $root | Connect-KvCluster
        Assert-Cluster c
    }

    It 'loses its data and key with -RemoveData' {
        Copy-Item "$env:MACHINES/a/etc/kvnode/kv.key" "$TestDrive/first.key"
        Uninstall-KvCluster prod (Get-Machine a b c d) -RemoveData -Confirm:$false
        Assert-Empty
        Get-ChildItem "$env:MACHINES/[a-d]/var/lib/kvnode/data/*" | Should -BeNullOrEmpty
    }

    It 'is completed after a failed run and an interrupted one' {
        $machines = Get-Machine a b
        Copy-Program a b
        ssh b touch /usr/local/bin/kvnode.d.new
        Get-Failure KvMachineFailed { Install-KvCluster prod $machines -Credential $root -Setting @{ 'election-timeout' = 10000 } } | Should -BeLike 'b: *kvnode.d.new*'
        ssh b rm /usr/local/bin/kvnode.d.new
        # Stops the pipeline, as Ctrl-C does.
        Install-KvCluster prod $machines -Credential $root -Verbose 4>&1 | Where-Object Message -Like Waiting* | Select-Object -First 1 | Should -HaveCount 1
        $null = Install-KvCluster prod $machines -Credential $root -Verbose -Debug | Connect-KvCluster
        Set-KvKey greeting hello -IfAbsent
        Assert-Cluster a b
    }

    It 'is not mixed up with another cluster of the same name and key' {
        Copy-Program d
        # A colleague's computer has at most a profile of the first cluster.
        $file = Export-KvProfile "$TestDrive/prod"
        Remove-Item "$env:KV_CLUSTER_HOME/_installed/prod" -Recurse
        $null = Import-KvProfile $file
        Get-Failure KvQuorumLost { Install-KvCluster prod (Get-Machine d) -Credential $root } | Should -BeLike 'd: *the profile*https://a:2379*'
        Remove-Item "$env:KV_CLUSTER_HOME/_installed/prod" -Recurse
        $null = Install-KvCluster prod (Get-Machine d) -Credential $root -WarningVariable warned
        "$warned" | Should -BeLike '*new, empty cluster*'
        Get-Failure KvMachineUnfit { Install-KvCluster prod (Get-Machine a b d) -Credential $root } | Should -BeLike 'd: *two clusters*'
        cp "$env:MACHINES/a/etc/kvnode/kv.key" "$env:MACHINES/d/etc/kvnode/kv.key"
        ssh d systemctl restart kvnode
        Get-Failure KvMachineUnfit { Install-KvCluster prod (Get-Machine a b d) -Credential $root } | Should -BeLike '*different clusters* on a, b; * on d.*'
        Get-Failure KvMachineUnfit { Update-KvCluster prod (Get-Machine a b d) } | Should -BeLike '*different clusters*'
        Get-Failure KvMachineUnfit { Remove-KvMachine prod (Get-Machine a b d) d -Confirm:$false } | Should -BeLike 'd: *working member of a different cluster than a, b.*'
        ssh d systemctl stop kvnode
        Get-Failure KvMachineUnfit { Install-KvCluster prod (Get-Machine a b d) -Credential $root } | Should -BeLike 'd: *not a member*Remove-KvMachine*'
    }

    It 'has left no secret in arguments, variables, logs, transcripts or temporary files' {
        $null = Stop-Transcript
        $null = Invoke-Command (Get-Machine a b) { Stop-Transcript }
        'a', 'b', 'c', 'd' | ForEach-Object { ssh $_ journalctl } > "$TestDrive/journal"
        "$TestDrive/processes" | Should -FileContentMatch 'kvnode init'
        "$TestDrive/transcript" | Should -FileContentMatch 'Waiting for a, b'
        "$TestDrive/journal" | Should -FileContentMatch 'ready to serve'
        $keys = (Select-String 'BEGIN.* PRIVATE KEY' "$TestDrive/first.key", "$env:MACHINES/a/etc/kvnode/kv.key" -Context 0, 2).Context.PostContext
        $keys | Should -HaveCount 8
        Get-Item $TestDrive/processes, $TestDrive/transcript, $TestDrive/journal, "$env:MACHINES/[ab]/root/transcript", "$env:KV_CLUSTER_HOME/*/prod/*" |
            Select-String ($keys + $secret) -SimpleMatch | Should -BeNullOrEmpty
        Get-Item "$env:MACHINES/[a-d]/local/lib/kvnode.*", "$env:MACHINES/[a-d]/local/bin/kvnode.d.*" | Should -BeNullOrEmpty
        ssh a stat -c %U:%a /etc/kvnode/kv.key | Should -Be kvnode:600
    }
}

Describe 'The files of New-KvCluster' {
    BeforeAll {
        Get-PSSession | Remove-PSSession
        New-Machine a b c d
        'c', 'd' | ForEach-Object { cp -r "$repository/artifacts/kvnode" "$repository/artifacts/Kv" "$env:MACHINES/$_/root" }
        Invoke-Command (New-PSSession -HostName c, d) { Import-Module /root/Kv }
    }

    It 'start a service from an environment file' {
        $plan = New-KvCluster plain -HostName d -Path "$env:MACHINES/d/root/plan"
        Invoke-Command (Get-Machine d) { Install-KvService /root/plan/d.env }
        $null = $plan | Connect-KvCluster
        Set-KvKey greeting hello
        Assert-Cluster d
        "$env:MACHINES/d$($plan.DataDirectory)/member" | Should -Exist
    }

    It 'form a cluster with TLS through Install-KvService and cloud-config' {
        $plan = New-KvCluster secure -HostName b, c -Tls -Path "$TestDrive/plan" -ClientPort 4001
        cp -r $plan[0].ConfigurationPath "$env:MACHINES/b/var/lib/kvnode"
        Copy-Program b
        ssh b 'ln -s kvnode.d/kvnode /usr/local/bin && cp /var/lib/kvnode/kvnode.service /etc/systemd/system && systemctl enable -q --now kvnode'
        cp -r $plan[1].ConfigurationPath "$env:MACHINES/c/root"
        Invoke-Command (Get-Machine c) { Install-KvService /root/c }
        $root.GetNetworkCredential().Password | & "$repository/artifacts/kvnode/kvnode" init --cluster-key-file "$TestDrive/plan/kv.key" 'b,c'
        $null = $plan | Connect-KvCluster -Credential $root
        Set-KvKey greeting hello
        (Get-KvAuditEvent greeting -WarningAction SilentlyContinue).User | Should -BeExactly root
        Assert-Cluster b c
    }
}
