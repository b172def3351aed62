# Twenty contenders in four processes share a lock and a counter, while holders and the leader are killed.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    Get-KvConnection | Disconnect-KvCluster
    $patient, $env:ETCD_ELECTION_TIMEOUT = $env:ETCD_ELECTION_TIMEOUT, 2000
    try { $nodes = New-KvCluster crowd -Count 3; $nodes | Start-KvNode } finally { $env:ETCD_ELECTION_TIMEOUT = $patient }
    $null = Connect-KvCluster crowd

    # A key under inside/ exists while a client believes that it holds the lock. It ends with the lock's lease.
    $contend = {
        param($Module, $Folder)
        Import-Module $Module
        $connection = Connect-KvCluster crowd -WaitSec 120
        1..5 | ForEach-Object -Parallel {
            Import-Module $using:Module
            $ErrorActionPreference = 'Stop'
            $on, $log, $folder = @{ Connection = $using:connection }, "$using:Folder/$PID-$_.log", $using:Folder
            while (-not (Test-Path $folder/end)) {
                try {
                    Use-KvLock slots -MaxHolders 3 -TimeToLive 8 @on {
                        Set-KvKey "inside/$($_.LeaseId)" $PID -LeaseId $_.LeaseId @on
                        while (Test-Path $folder/hang-$PID) { Set-Content $folder/hung-$PID ''; Start-Sleep 1 }
                        [IO.File]::AppendAllText($log, "try`n")
                        [IO.File]::AppendAllText($log, "$((Update-KvKey counter { [int] $_ + 1 } -PassThru @on).Value)`n")
                    }
                }
                catch { Start-Sleep -Milliseconds 200 }
            }
        }
    }

    function Read-Counter { Wait-SpecSuccess { [int] (Get-KvKey counter).Value } }

    function Wait-Progress { $goal = (Read-Counter) + 40; Wait-Spec { (Read-Counter) -ge $goal } }
}

AfterAll { Remove-SpecCluster crowd }

Describe 'Twenty contenders' -Tag Faults, Unix, Core {
    It 'never exceed the limit, and lose no update' {
        Set-Content $TestDrive/contend.ps1 $contend
        $shell = (Get-Process -Id $PID).Path
        [string[]] $arguments = @(
            if ((Split-Path -Leaf $shell) -like 'dotnet*') { [Environment]::GetCommandLineArgs()[0] }
            '-NoProfile', '-File', "$TestDrive/contend.ps1", (Get-Module Kv).Path, "$TestDrive")
        $processes = 1..4 | ForEach-Object { [Diagnostics.Process]::Start($shell, $arguments) }
        try {
            Wait-Spec { @(Get-Item $TestDrive/*.log).Count -eq 20 }
            Wait-Progress
            $leader = Wait-SpecSuccess { (Get-KvMember | Where-Object IsLeader)[0].Name }
            Stop-Process -Force -Id (Get-KvNode $leader).Pid
            foreach ($victim in $processes[0, 1]) {
                Wait-Progress
                Set-Content $TestDrive/hang-$($victim.Id) ''
                Wait-Spec { Test-Path $TestDrive/hung-$($victim.Id) }
                $victim.Kill()
            }
            Wait-Progress
            Set-Content $TestDrive/end ''
            Wait-Spec { $processes.HasExited -notcontains $false }
        }
        finally { $processes.Kill() }

        Wait-SpecSuccess { Set-KvKey inside/end '' }
        $inside = [Collections.Generic.List[int]] @(0)
        $null = Watch-KvKey inside/ -Prefix -FromRevision 1 | ForEach-Object {
            if ($_.Key -eq 'inside/end') { $_ } else { $inside.Add($inside[-1] + $(if ($_.Type -eq 'Put') { 1 } else { -1 })) }
        } | Select-Object -First 1
        ($inside | Measure-Object -Maximum).Maximum | Should -Be 3
        $lines = Get-Content $TestDrive/*.log
        $acknowledged = $lines -ne 'try'
        $acknowledged | Sort-Object -Unique | Should -HaveCount $acknowledged.Count
        Read-Counter | Should -BeGreaterOrEqual $acknowledged.Count
        Read-Counter | Should -BeLessOrEqual ($lines -eq 'try').Count
    }
}
