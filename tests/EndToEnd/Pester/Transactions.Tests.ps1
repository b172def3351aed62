# Tests transactions: conditions, both branches, and the format of etcdctl txn.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Invoke-KvTransaction' {
    It 'refuses an empty list of conditions' {
        $unchanged = @(Get-KvKey missing -ErrorAction Ignore | New-KvCompare)
        { Invoke-KvTransaction -If $unchanged -Then (New-KvOperation Put unguarded 1) } | Should-FailOnce KvArgumentInvalid
        Test-KvKey unguarded | Should -BeFalse
    }

    BeforeEach { Set-KvKey t/state open }

    It 'runs -Then at one revision if the conditions are met' {
        $result = Invoke-KvTransaction -If (New-KvCompare t/state -Value open) -Then @(
            New-KvOperation Put t/state closed
            New-KvOperation Put t/by anna
            New-KvOperation Get t/ -Prefix
        ) -Else (New-KvOperation Get t/by)
        $result.Succeeded | Should -BeTrue
        $result.Result | ForEach-Object Count | Should -Be 1, 1, 2
        $result.Result[2].Row.ModRevision | Should -Be $result.Revision, $result.Revision
        (Get-KvKey t/state).Value | Should -Be 'closed'
        (Get-KvKey t/by).ModRevision | Should -Be (Get-KvKey t/state).ModRevision
    }

    It 'runs -Else otherwise' {
        $result = Invoke-KvTransaction -If (New-KvCompare t/state -Value closed) -Then (New-KvOperation Put t/state x) -Else (New-KvOperation Get t/state)
        $result.Succeeded | Should -BeFalse
        $result.Result | Should -HaveCount 1
        $result.Result[0].Row.Value | Should -BeExactly 'open'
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

    It 'accepts piped operations' {
        $operations = 1..5 | ForEach-Object { New-KvOperation Put many/$_ $_ }
        $operations | Invoke-KvTransaction -WhatIf | Should -BeNullOrEmpty
        Get-KvKey many/ -Prefix -CountOnly | Should -Be 0
        $revision = ($operations | Invoke-KvTransaction).Revision
        (Get-KvKey many/ -Prefix).ModRevision | Should -Be (@($revision) * 5)
        (Invoke-KvTransaction (New-KvOperation Remove many/ -Prefix)).Result[0].Count | Should -Be 5
    }

    It 'accepts quotes, flags and several conditions in -Text' {
        Set-KvKey text/a 1
        $text = @'
mod("text/a") > "0"
value("text/a") = "1"

put "text/b c" 'x "y"'
get text/ --prefix
del text/a

get text/a
'@
        $result = Invoke-KvTransaction -Text $text
        $result.Succeeded | Should -BeTrue
        $result.Result[1].Row.Key | Should -BeExactly text/a, 'text/b c'
        $result.Result[1].Row[1].Value | Should -BeExactly 'x "y"'
        $result = Invoke-KvTransaction -Text $text
        $result.Succeeded, $result.Result[0].Count | Should -Be $false, 0
    }

    It 'explains invalid text: <Reason>' -ForEach @(
        @{ Text = 'size("a") = "1"'; Reason = 'can be compared' }
        @{ Text = 'mod("a") ~ "1"'; Reason = 'a comparison has the form' }
        @{ Text = 'mod("a") = "x"'; Reason = 'not a number' }
        @{ Text = "`nput a"; Reason = 'an operation has the form' }
        @{ Text = "`n--prefix"; Reason = 'an operation has the form' }
        @{ Text = "`nput a `"b"; Reason = 'a closing quote is missing' }
        @{ Text = "`nget a --from-key"; Reason = 'the only flag' }
        @{ Text = "`nget a`n`nget b`n`nget c"; Reason = 'more than two empty lines' }
    ) {
        { Invoke-KvTransaction -Text $Text } | Should -Throw "*$Reason*"
    }

    It 'refuses invalid operations' {
        { New-KvOperation Put a } | Should-FailOnce KvRequestRefused
        { New-KvOperation Put a 1 -Prefix } | Should-FailOnce KvRequestRefused
        { Invoke-KvTransaction (New-KvOperation Put a 1), (New-KvOperation Put a 2) } | Should -Throw '*duplicate key*'
    }
}

Describe 'A condition' {
    BeforeAll {
        Set-KvKey if/a 1
        $row = Set-KvKey if/a 1 -PassThru
    }

    It 'is met: <_>' -ForEach @(
        'if/a -Exists', 'if/none -Absent', 'if/a -Version 2', 'if/a -Version 1 -Operator Greater', 'if/a -Value 1'
        'if/a -Value 2 -Operator NotEqual', 'if/a -CreateRevision $row.CreateRevision', 'if/a -LeaseId 0'
        'if/ -Prefix -Version 2', '-Unchanged $row'
    ) {
        (Invoke-KvTransaction -If (Invoke-Expression "New-KvCompare $_")).Succeeded | Should -BeTrue
    }

    It 'is not met: <_>' -ForEach @(
        'if/none -Exists', 'if/a -Absent', 'if/a -Version 2 -Operator Less', 'if/none -Value ""'
        'if/a -ModRevision $row.CreateRevision'
    ) {
        (Invoke-KvTransaction -If (Invoke-Expression "New-KvCompare $_")).Succeeded | Should -Be $false
    }

    It 'is not met if a piped key has changed' {
        Set-KvKey if/a 2
        (Invoke-KvTransaction -If ($row | New-KvCompare)).Succeeded | Should -Be $false
    }
}
