# Tests the import, tables, and script blocks with locks and leases in Constrained Language Mode.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    function Invoke-Constrained([string] $Script) {
        Invoke-Script ('$null = Connect-KvCluster spec; $ExecutionContext.SessionState.LanguageMode = "ConstrainedLanguage"; ' +
            "Invoke-Expression '$($Script.Replace("'", "''"))'")
    }
}

Describe 'In Constrained Language Mode' -Tag Extended {
    It 'the module imports without errors, and its tables show names and states' {
        $script = "`$ErrorActionPreference = 'Stop'; Import-Module '$((Get-Module Kv).Path)'; `$null = Connect-KvCluster spec -WaitSec 120; " +
            'Get-KvMember spec-n1 | Out-String -Width 200; (Get-Command kvctl).Name'
        $lines = Invoke-Shell "`$ExecutionContext.SessionState.LanguageMode = 'ConstrainedLanguage'; Invoke-Expression '$($script.Replace("'", "''"))'"
        "$lines" -replace '\x1b\[[0-9;]*m' | Should -Match 'spec-n1 +(Leader|Follower) .* Online .*kvctl'
    }

    It '<_> runs its block, which stays constrained' -ForEach @(
        'Use-KvLock constrained'
        'Use-KvLock constrained -StopOnLoss'
        'Use-KvLease 60 -StopOnLoss'
    ) {
        $block = { $_.LeaseId -eq $args[0].LeaseId -and $_.LeaseId -ne 0; "$($ExecutionContext.SessionState.LanguageMode)"; [IO.Path]::GetTempPath() }
        Invoke-Constrained "$_ { $block }" | Should -Be $true, ConstrainedLanguage, MethodInvocationNotSupportedInConstrainedLanguage
    }

    It 'a lost lock stops the block' -Tag Extended {
        Invoke-Constrained { Use-KvLock constrained -StopOnLoss { Remove-KvKey $_.LockKey; Wait-KvKey never -TimeoutSec 120; 'continued' } } |
            Should -Be KvLeaseLost
    }
}
