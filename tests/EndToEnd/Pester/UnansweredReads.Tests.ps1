# Tests that a read without a response never looks like a missing key.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    # The member stops after the script has connected to it. The other two members keep the cluster available.
    function Invoke-InOutage([string] $Script) {
        try { Invoke-Script "`$null = Get-KvNode spec-n3 | Connect-KvCluster -Drive kv; Stop-KvNode spec-n3; $Script" }
        finally { Start-KvNode spec-n3 }
    }
}

Describe 'A read without a response' -Tag Faults {
    It 'ends the script: <_>' -ForEach @(
        'if (-not (Test-KvKey cfg)) { "default" }'
        '$row = Get-KvKey cfg -ErrorAction Ignore'
        '$ErrorActionPreference = "SilentlyContinue"; $exists = Test-KvKey cfg'
        'if (-not (Test-Path kv:/cfg)) { "default" }'
        '$value = Get-Content kv:/cfg -ErrorAction SilentlyContinue'
        '$exists = Test-Path kv:/cfg/*'
        '$paths = Resolve-Path kv:/cfg/*'
        '$value = ${kv:/cfg}'
        '$items = Get-ChildItem kv:/cfg/* -ErrorAction SilentlyContinue'
        '$ErrorActionPreference = "SilentlyContinue"; Copy-Item kv:/cfg/* kv:/copy/'
    ) {
        Invoke-InOutage "$_; 'continued'" | Select-Object -Unique | Should -Be KvEndpointUnavailable
    }

    It 'reaches catch in every cmdlet that looks for something, despite -ErrorAction' {
        $reads = 'Get-KvKey cfg', 'Get-KvKeyHistory cfg', 'Compare-KvRevision 1', 'Get-KvLock cfg', 'Get-KvElection cfg', 'Get-KvLease 1',
            'Get-KvUser anna', 'Get-KvRole app', 'Get-Item kv:/cfg', 'Get-ChildItem kv:/', 'Get-ChildItem kv:/ -Recurse', 'Get-Content kv:/*/a'
        $script = $reads | ForEach-Object { "try { $_ -ErrorAction Ignore; '$_' } catch { 'caught' }" }
        Invoke-InOutage ($script -join '; ') | Should -Be (@('caught') * $reads.Count)
    }

    It 'gives Test-Path no result, despite -ErrorAction' {
        $tests = 'Test-Path kv:/cfg', 'Test-Path kv:/cfg -PathType Leaf', 'Test-Path kv:/cfg/ -PathType Container', 'Test-Path kv:/c*',
            'Test-Path kv:/c* -PathType Leaf', 'Set-Location Env:; "kv:/cfg" | Test-Path'
        $script = $tests | ForEach-Object { "try { `$found = & { $_ -ErrorAction Ignore }; `$found } catch { 'caught' }" }
        Invoke-InOutage ($script -join '; ') | Should -Be (@('caught') * $tests.Count)
    }
}
