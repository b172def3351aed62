# Tests local clusters: creation, start, status, crashes, TLS and removal.

BeforeAll { . "$PSScriptRoot/common.ps1" }

Describe 'A local cluster' -Tag Extended {
    It 'is not created with -WhatIf' {
        New-KvCluster -Count 3 -Path $TestDrive/plan -WhatIf
        "$TestDrive/plan" | Should -Not -Exist
    }

    It 'keeps a day of history, unless an earlier release has created it' {
        $node = New-KvCluster -Count 1 -Path $TestDrive/history
        "$($node.Arguments)" | Should -BeLike '*--auto-compaction-retention auto --quota-auto-clear'
        $file = "$TestDrive/history/cluster.json"
        (Get-Content $file) -notmatch 'autoCompactionRetention' | Set-Content $file
        "$((Get-KvNode -Path $TestDrive/history).Arguments)" | Should -Not -BeLike '*-auto-*'
        Remove-KvCluster -Path $TestDrive/history -Confirm:$false
    }

    It 'reports that a .NET program needs .NET' {
        $path = $env:PATH
        try {
            $env:PATH = $TestDrive
            $assembly = [Kv.PowerShell.Model.KvNode].Assembly.Location
            { New-KvCertificate $TestDrive/ca.pem -Authority -NodePath $assembly } |
                Should -Throw -ErrorId 'KvNodeProgramNotFound*' -ExpectedMessage '*needs .NET*'
        }
        finally { $env:PATH = $path }
    }

    # The example from the README.
    It 'is created, started and used as in the README' {
        (New-KvCluster -Count 3 | Start-KvNode -PassThru | Wait-KvCluster).Health | Should -Be 'Healthy'
        (Connect-KvCluster).Endpoint.Count | Should -Be 3
        1..100 | ForEach-Object { Set-KvKey "job/$_" "v$_" }
        (Get-KvKey job/ -Prefix | Measure-Object).Count | Should -Be 100
        (Get-KvNode local*).State | Should -Be @('Running', 'Running', 'Running')
    }

    It 'shows a crashed node, and restarts it with its data' {
        $node = Get-KvNode local-n2
        Stop-Process $node.Pid -Force
        Wait-Spec { (Get-KvNode local-n2).State -eq 'Crashed' }
        # The stopped node may have been the leader.
        Wait-Spec { (Get-KvClusterStatus -ErrorAction Ignore).Health -eq 'Degraded' }
        # On a busy machine, the members may not answer within the second.
        Wait-SpecSuccess {
            { Get-KvNode local* | Wait-KvCluster -TimeoutSec 1 } |
                Should -Throw -ErrorId 'KvTimeout*' -ExpectedMessage '*2 of 3 members*' -ErrorAction Stop
        }
        $wait = 'Get-KvNode local* | Wait-KvCluster -TimeoutSec 1 -ErrorAction Continue'
        $shell = [powershell]::Create().AddScript("Import-Module '$((Get-Module Kv).Path)'; $wait")
        Wait-Spec {
            $null = $shell.Invoke()
            $shell.Streams.Progress.StatusDescription -like 'its state is Degraded, with 2 of 3 members online; local-n2: *'
        }
        $node | Start-KvNode
        (Get-KvNode local-n2).State | Should -Be 'Running'
        $only = Connect-KvCluster $node.ClientUrl -NoDefault
        Get-KvKey job/ -Prefix -CountOnly -Connection $only | Should -Be 100
    }

    It 'is removed only if it is stopped, or with -Force' {
        Save-NodeLog local
        { Remove-KvCluster local -Confirm:$false } | Should -Throw -ErrorId 'KvNodeRunning*'
        Remove-KvCluster local -Force -WhatIf
        (Get-KvNode local*).State | Should -Be @('Running', 'Running', 'Running')
        $folder = (Get-KvNode local-n1).ClusterPath
        Remove-KvCluster local -Force -Confirm:$false
        $folder | Should -Not -Exist
        Get-KvNode local* | Should -BeNullOrEmpty
        Test-KvConnection -TimeoutSec 1 | Should -BeFalse
        { Remove-KvCluster local } | Should -Throw -ErrorId 'KvNodeNotFound*'
    }
}

Describe 'A cluster of hosts' -Tag Extended {
    It 'is created as files to copy to the hosts' {
        $plans = New-KvCluster prod -HostName one, two, three -Path $TestDrive/prod
        $plans.HostName | Should -Be @('one', 'two', 'three')
        $plans[0].ShellScript | Should -Exist
    }
}
