# Tests script blocks with locks and leases in Constrained Language Mode.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    function Invoke-Constrained([string] $Script) {
        Invoke-Script ('$null = Connect-KvCluster spec; $ExecutionContext.SessionState.LanguageMode = "ConstrainedLanguage"; ' +
            "Invoke-Expression '$($Script.Replace("'", "''"))'")
    }
}

Describe 'In Constrained Language Mode' {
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
