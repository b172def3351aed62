# Tests which locks of a thread job or a parallel iteration outlive it. LockSafety.Tests.ps1 has the basic cases.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    $module = (Get-Module Kv).Path
}

Describe 'The lock of a job' -Tag Extended {
    It 'is released when the running job is removed' {
        $job = Start-SpecJob { $null = Lock-KvResource removed -Connection $using:connection; 'locked'; Start-Sleep 600 }
        Wait-Spec { $job.Output.Count }
        $job | Remove-Job -Force
        Wait-Spec { -not (Test-KvKey removed/*) }
    }

    It 'stays valid if the job returns it inside another object' {
        $job = Start-SpecJob {
            $lock = Lock-KvResource nested -Connection $using:connection
            'first'; @{ Lock = $lock }
            $null = Lock-KvResource later -Connection $using:connection
        } | Wait-Job
        Wait-Spec { -not (Test-KvKey later/*) }
        $text, $result = $job | Receive-Job
        $job | Remove-Job
        $text, $result.Lock.IsHeld | Should -Be first, $true
        $result.Lock | Unlock-KvResource
    }

    It 'stays valid if a parallel iteration returns it' -Tag Core {
        $lock = 1 | ForEach-Object -Parallel {
            Import-Module $using:module
            Lock-KvResource returned -Connection $using:connection
            $null = Lock-KvResource dropped -Connection $using:connection
        }
        Wait-Spec { -not (Test-KvKey dropped/*) }
        $lock.IsHeld | Should -BeTrue
        $lock | Unlock-KvResource
    }

    It 'stays in the variable of the job after it is released' {
        $variable = Start-SpecJob {
            $global:lock = Lock-KvResource kept -Connection $using:connection
            Write-Information (Get-Variable lock)
        } | Wait-Job | ForEach-Object { $_.Information[0].MessageData }
        Wait-Spec { -not (Test-KvKey kept/*) }
        $variable.Value.Name | Should -Be kept
    }
}

Describe 'A host that reads a pipeline itself' -Tag Extended {
    It 'receives all output that follows a lock' {
        $runspace = [runspacefactory]::CreateRunspace([initialsessionstate]::CreateDefault2())
        $runspace.Open()
        $runspace.SessionStateProxy.SetVariable('connection', $connection)
        $script = "Import-Module '$module'; 1; `$lock = Lock-KvResource hosted -Connection `$connection; 2; `$lock | Unlock-KvResource"
        try { $runspace.CreatePipeline($script).Invoke() | Should -Be 1, 2 } finally { $runspace.Dispose() }
    }
}
