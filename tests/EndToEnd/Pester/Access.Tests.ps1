# Tests users, roles and permissions.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster

    function Connect-Spec([string] $Name, [string] $Password) {
        $credential = [pscredential]::new($Name, (ConvertTo-SecureString $Password -AsPlainText -Force))
        Connect-KvCluster $connection.Endpoint -Credential $credential -NoDefault
    }
}

Describe 'Authentication' {
    BeforeAll {
        New-KvUser root (ConvertTo-SecureString toor -AsPlainText -Force)
        Grant-KvRole root root
        [pscustomobject]@{ Name = 'anna'; Password = ConvertTo-SecureString secret -AsPlainText -Force } | New-KvUser
        New-KvRole reader
        Grant-KvPermission reader docs/ Read -Prefix
        Grant-KvRole reader anna
        Set-KvKey docs/a 1
        Set-KvKey other 1
        Enable-KvAuthentication -Confirm:$false
        $root = Connect-Spec root toor
    }

    AfterAll { Disable-KvAuthentication -Connection $root -Confirm:$false }

    It 'refuses clients that have not logged in' {
        { Get-KvKey docs/a } | Should -Throw -ErrorId 'KvAuthFailed*'
        $hint = try { Get-KvKey docs/a } catch { "$_" }
        $hint | Should -Match 'Connect-KvCluster -Credential'
        { Save-KvSnapshot $TestDrive/never.db } | Should -Throw -ErrorId 'KvAuthFailed*'
        { Connect-Spec anna wrong } | Should -Throw -ErrorId 'KvAuthFailed*'
    }

    It 'limits users to the permissions of their roles' {
        $anna = Connect-Spec anna secret
        (Get-KvKey docs/a -Connection $anna).Value | Should -Be '1'
        { Set-KvKey docs/a 2 -Connection $anna } | Should -Throw -ErrorId 'KvPermissionDenied*'
        { Get-KvKey other -Connection $anna } | Should -Throw -ErrorId 'KvPermissionDenied*'
    }

    It 'names the user and the key in errors' {
        $anna = Connect-Spec anna secret
        { Get-KvKey other -Connection $anna } | Should -Throw "*(user 'anna', key 'other')"
        { Set-KvKey docs/a 2 -IfAbsent -Connection $anna } | Should -Throw "*(user 'anna', key 'docs/a')"
        { Remove-KvKey docs/ -Prefix -Force -Connection $anna } | Should -Throw "*(user 'anna', prefix 'docs/')"
        { Get-KvUser -Connection $anna } | Should -Throw "*(user 'anna')"
        { Watch-KvKey other -First 1 -Connection $anna } | Should -Throw "*(user 'anna', key 'other')"
        { Grant-KvRole reader nobody -Connection $root } | Should -Throw "*(user 'nobody', role 'reader')"
    }

    It 'reports a denied lock or election as such: <_>' -ForEach 'Lock-KvResource job', 'Use-KvLock job { }', 'Enter-KvElection job', 'Get-KvElection job', 'Unlock-KvResource -LockKey job/1' {
        $command = "$_ -Connection `$anna"
        $anna = Connect-Spec anna secret
        $failure = { Invoke-Expression $command } | Should -Throw "*(user 'anna'*" -ErrorId 'KvPermissionDenied*' -PassThru
        $failure.CategoryInfo.Category | Should -Be PermissionDenied
    }

    It 'is managed by root' {
        (Get-KvUser anna -Connection $root).Role | Should -Be 'reader'
        (Get-KvRole reader -Connection $root).Permission.Count | Should -Be 1
        Set-KvUser anna (ConvertTo-SecureString changed -AsPlainText -Force) -Connection $root
        { Connect-Spec anna secret } | Should -Throw -ErrorId 'KvAuthFailed*'
        Revoke-KvRole reader anna -Connection $root
        Remove-KvUser anna -Connection $root -Confirm:$false
        { Get-KvUser anna -Connection $root } | Should -Throw -ErrorId 'KvUserNotFound*'
    }
}
