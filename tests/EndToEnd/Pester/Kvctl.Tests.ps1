# Tests kvctl as a command of the module.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $env:ETCDCTL_ENDPOINTS = (Get-KvNode spec-n1).ClientUrl
}

AfterAll { $env:ETCDCTL_ENDPOINTS = $null }

Describe 'kvctl' -Tag Extended {
    # Windows PowerShell replaces commas in the arguments of every program.
    It 'gets its arguments as they were typed' -Tag Core {
        kvctl put kvctl/a,b -- -1.0 | Should -Be OK
        kvctl get kvctl/a,b --print-value-only | Should -Be '-1.0'
    }

    It 'completes commands and keys' {
        kvctl put 'kvctl/my key' 1 | Should -Be OK
        kvctl completion powershell | Out-String | Invoke-Expression
        foreach ($pair in ('kvctl mem', 'member'), ('kvctl auth ', 'disable'), ('kvctl --command-timeout=1m get kvctl/m', "'kvctl/my key'")) {
            $found = [System.Management.Automation.CommandCompletion]::CompleteInput($pair[0], $pair[0].Length, $null)
            $found.CompletionMatches[0].CompletionText | Should -Be $pair[1]
        }
    }
}
