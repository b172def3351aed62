# Tests transactions: conditions, both branches, and the format of etcdctl txn.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Invoke-KvTransaction' {
    BeforeEach { Set-KvKey t/state open }

    It 'runs -Then if the conditions are met' {
        $result = Invoke-KvTransaction -If (New-KvCompare t/state -Value open) -Then (New-KvOperation Put t/state closed), (New-KvOperation Put t/by anna)
        $result.Succeeded | Should -BeTrue
        (Get-KvKey t/state).Value | Should -Be 'closed'
        (Get-KvKey t/by).ModRevision | Should -Be (Get-KvKey t/state).ModRevision
    }

    It 'runs -Else otherwise' {
        $result = Invoke-KvTransaction -If (New-KvCompare t/state -Value closed) -Then (New-KvOperation Put t/state x) -Else (New-KvOperation Get t/state)
        $result.Succeeded | Should -BeFalse
        $result.Result[0].Row[0].Value | Should -Be 'open'
        (Get-KvKey t/state).Value | Should -Be 'open'
    }

    It 'accepts the format of etcdctl txn' {
        $text = "value(`"t/state`") = `"open`"`n`nput t/state shut`n`nget t/state`n"
        (Invoke-KvTransaction -Text $text).Succeeded | Should -BeTrue
        (Get-KvKey t/state).Value | Should -Be 'shut'
    }

    It 'does nothing with -WhatIf' {
        Invoke-KvTransaction -Then (New-KvOperation Put t/state never) -WhatIf
        (Get-KvKey t/state).Value | Should -Be 'open'
    }
}
