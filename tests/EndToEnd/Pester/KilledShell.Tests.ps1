# Tests that the programs of a block end when their shell is killed. tests/EndToEnd/Windows has the same for Windows.

Describe 'A shell that is killed' -Tag Faults, Linux {
    BeforeAll {
        . "$PSScriptRoot/common.ps1"
        $connection = Connect-SpecCluster
        # Each program appends its id. The daemon has no parent in the block, and the second program has no variables.
        Set-Content $TestDrive/work.sh '(setsid sleep 600 & echo $! >> $1)', 'env -i sleep 600 & echo $! >> $1', 'echo $$ >> $1', 'wait'
    }

    It 'takes the programs of <Name> with it, but not the service of an earlier block' -ForEach @(
        @{ Name = 'Use-KvLock'; Arguments = 'killed' }
        @{ Name = 'Invoke-KvTask'; Arguments = "killed -Schedule '* * * * *'" }
    ) {
        $log = "$TestDrive/$Name.log"
        Set-Content $TestDrive/holder.ps1 @(
            "$(Get-TimeLimitScript)Import-Module '$((Get-Module Kv).Path)'"
            "`$null = Connect-KvCluster $($connection.Endpoint[0])"
            "Use-KvLock service { sh -c 'sleep 600 & echo `$! > $log.service' }"
            "$Name $Arguments { sh $TestDrive/work.sh $log }")
        $shell = [Diagnostics.Process]::Start('env', [string[]] (Get-SpecShell "$TestDrive/holder.ps1"))
        try {
            Wait-Spec { @(Get-Content $log -ErrorAction Ignore).Count -eq 3 }
            $shell.Kill()
            Wait-Spec { -not (Get-Running (Get-Content $log)) }
            Get-Running (Get-Content "$log.service") | Should -HaveCount 1
        }
        finally {
            $shell.Kill()
            Get-Content $log, "$log.service" -ErrorAction Ignore | ForEach-Object { Get-Running $_ } | Stop-Process -Force
        }
    }
}
