# Tests the private members of PowerShell that the module uses. PSModule/Local/Runtime/Engine.cs lists them.

BeforeDiscovery {
    $engine = [Kv.PowerShell.Model.KvNode].Assembly.GetType('Kv.PowerShell.Local.Engine')
    $members = $engine.GetField('Members').GetValue($null) | ForEach-Object { @{ Name = $_.Name; Info = $_.Info } }
}

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'This PowerShell' {
    It 'has the private member <Name>' -ForEach $members {
        $Info | Should -BeOfType Reflection.MemberInfo
    }
}

Describe 'If PowerShell lacks a member, -StopOnLoss' {
    BeforeAll {
        $list = [Kv.PowerShell.Model.KvNode].Assembly.GetType('Kv.PowerShell.Local.Engine').GetField('Members').GetValue($null)
        $last = $list[-1]
        $list[-1] = $last.GetType().GetConstructors()[0].Invoke(@('NativeCommandProcessor', '_renamed'))
    }

    AfterAll { $list[-1] = $last }

    It 'fails before it sends a request: <_>' -ForEach 'Use-KvLock missing', 'Use-KvLease 60' {
        Invoke-Script "`$null = Connect-KvCluster spec; $_ { 'ran' } -StopOnLoss -Verbose 4>&1; 'continued'" |
            Where-Object { "$_" -notlike 'Performing the operation*' } | Should -Be KvPowerShellUnsupported
    }

    It 'is the only feature that fails' {
        Use-KvLock missing { 'ran' } -StopOnLoss:$false | Should -Be ran
    }
}
