# Tests what the process of a node receives from the shell that starts it.

BeforeAll { . "$PSScriptRoot/common.ps1" }

Describe 'A node started by another shell' -Tag Extended {
    BeforeAll {
        $folder = Join-Path $TestDrive 'R&D^%PATH%;(é日)'
        $node = New-KvCluster launch -Count 1 -Path $folder
        $command = "Import-Module '$((Get-Module Kv).ModuleBase)/Kv.psd1'; Get-KvNode -Path '$folder' | Start-KvNode; 'done'"
        $step = Start-SpecJob { . "$using:PSScriptRoot/common.ps1"; Invoke-Shell $using:command }
        Wait-Spec { $step.Output.Count -gt 0 -or $step.State -in 'Completed', 'Failed' }
    }

    AfterAll {
        Save-NodeLog launch
        Remove-KvCluster launch -Force -Confirm:$false
        $step | Remove-Job -Force
    }

    It 'outlives that shell without keeping its output open' {
        Wait-Spec { $step.State -ne 'Running' }
        $step | Receive-Job | Should -Be done
        (Get-Process -Id (Get-KvNode launch-n1).Pid).Name | Should -Be kvnode
    }

    It 'gets its path unchanged' {
        "$($node.DataDirectory)/member" | Should -Exist
    }

    It 'does not warn about the variable of the module' {
        $env:KV_CLUSTER_HOME | Should -Not -BeNullOrEmpty
        Get-Content $node.LogPath -Raw | Should -Match 'ready to serve'
        Get-Content $node.LogPath -Raw | Should -Not -Match KV_CLUSTER_HOME
    }

    It 'appends a startup error to its log' {
        { Restart-KvNode launch-n1 -ArgumentList '--é日' } | Should -Throw '*-é日*' -ErrorId 'KvNodeExited*'
        Get-Content $node.LogPath -Raw | Should -Match '(?s)ready to serve.*-é日'
    }
}

Describe 'A command of kvnode' -Tag Extended {
    It 'reports names that are not ASCII' {
        Set-Content $TestDrive/é日.db 'not a snapshot'
        { Get-KvSnapshot $TestDrive/é日.db } | Should -Throw '*é日.db*' -ErrorId 'KvSnapshotInvalid*'
    }
}

Describe 'The PowerShell script for a host' -Tag Extended {
    It 'has a byte order mark, and quotes typographic apostrophes' {
        $directory = "C:\Zoë$([char] 0x2019)s data"
        $plan = New-KvCluster planned -HostName a.invalid -DataDirectory $directory -Path $TestDrive/plan
        [IO.File]::ReadAllBytes($plan.PowerShellScript)[0..2] | Should -Be 0xEF, 0xBB, 0xBF
        (Get-Command $plan.PowerShellScript).ScriptBlock.Ast.FindAll({ $true }, $true).Value | Should -Contain $directory
    }
}
