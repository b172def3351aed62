# Tests users, roles and permissions.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster

    function New-Credential([string] $Name, [string] $Password) {
        [pscredential]::new($Name, (ConvertTo-SecureString $Password -AsPlainText -Force))
    }

    function Connect-Spec([string] $Name, [string] $Password) {
        Connect-KvCluster $connection.Endpoint -Credential (New-Credential $Name $Password) -NoDefault
    }
}

Describe 'Roles and users' -Tag Extended {
    BeforeAll {
        $null = New-KvRole one, two
        $null = New-KvUser piped -NoPassword
        Grant-KvPermission one app/* ReadWrite
        Grant-KvPermission one config Read
    }

    It 'pipe into the cmdlets that grant and revoke roles' {
        Get-KvRole one, two | Grant-KvRole -UserName piped
        Get-KvRole one | Revoke-KvRole -UserName piped
        Get-KvUser piped | Grant-KvRole one
        (Get-KvUser piped).Role | Should -BeExactly one, two
        { Get-KvRole one | Grant-KvRole piped } | Should-FailOnce KvParameterConflict
        Get-KvUser piped | Revoke-KvRole
        Get-KvUser piped | Revoke-KvRole
        (Get-KvUser piped).Role | Should -BeNullOrEmpty
    }

    It 'pipe into the cmdlets that grant and revoke permissions' {
        (Get-KvRole one).Permission | Grant-KvPermission two
        Get-KvRole two | Grant-KvPermission -Key log/ -Prefix -Access Write
        [string[]] (Get-KvRole two).Permission | Should -BeExactly "ReadWrite prefix 'app/'", "Read key 'config'", "Write prefix 'log/'"
        (Get-KvRole two).Permission | Revoke-KvPermission
        (Get-KvRole two).Permission | Should -BeNullOrEmpty
        (Get-KvRole one).Permission | Should -HaveCount 2
    }

    It 'cannot have a new name that begins or ends with a space' {
        { New-KvRole 'one ' } | Should-FailOnce KvArgumentInvalid
        { New-KvUser ' piped' -NoPassword } | Should-FailOnce KvArgumentInvalid
    }
}

Describe 'Authentication' -Tag Extended {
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

Describe 'A node with users' -Tag Extended {
    BeforeAll {
        $ConfirmPreference = 'None'
        $url = (New-KvCluster login -Count 1 | Start-KvNode -PassThru).ClientUrl
        $connection = Connect-KvCluster $url
        New-KvUser -Credential (New-Credential root toor)
        New-KvRole root
        Grant-KvRole root root
        New-KvUser -Credential (New-Credential anna secret)
        New-KvRole writer
        Set-KvKey config blue
        Enable-KvAuthentication
        $null = Connect-KvCluster $url -Credential (New-Credential root toor)
    }

    BeforeEach {
        Grant-KvPermission writer app/ -Prefix -Access ReadWrite
        Grant-KvPermission writer config Read
        Get-KvUser anna | Grant-KvRole writer
        $anna = Connect-Spec anna secret
    }

    AfterAll { Remove-SpecCluster login }

    It 'lists users, roles and permissions' {
        (Get-KvAuthentication).IsEnabled | Should -BeTrue
        $anna.UserName | Should -BeExactly anna
        [string[]] (Get-KvRole wr*).Permission | Sort-Object |
            Should -BeExactly "Read key 'config'", "ReadWrite prefix 'app/'"
        (Get-KvUser anna).Role | Should -BeExactly writer
        (Get-KvUser).Name | Sort-Object | Should -BeExactly anna, root
    }

    It 'allows access until a permission or role is revoked' {
        Set-KvKey app/a 1 -Connection $anna
        (Get-KvKey app/ -Prefix -Connection $anna).Value | Should -Be '1'
        (Get-KvKey config -Connection $anna).Value | Should -Be blue
        { Set-KvKey config red -Connection $anna } | Should-FailOnce KvPermissionDenied
        { Get-KvUser -Connection $anna } | Should-FailOnce KvPermissionDenied
        Revoke-KvPermission writer app/ -Prefix
        { Set-KvKey app/a 2 -Connection $anna } | Should-FailOnce KvPermissionDenied
        Revoke-KvRole writer anna
        { Get-KvKey config -Connection $anna } | Should-FailOnce KvPermissionDenied
    }

    It 'refuses a connection without a login' {
        { Connect-KvCluster $url -NoDefault } | Should-FailOnce KvAuthFailed
    }

    It 'reports unknown and duplicate names' {
        { Get-KvUser nobody } | Should-FailOnce KvUserNotFound
        { Get-KvRole nothing } | Should-FailOnce KvRoleNotFound
        { New-KvRole writer } | Should -Throw '*already exists*'
        ({ New-KvUser anna -NoPassword } | Should -Throw -PassThru).CategoryInfo.Category | Should -Be ResourceExists
    }

    It 'forgets its tokens in a crash, so calls and watches log in again' {
        $revision = (Set-KvKey app/a 0 -Connection $anna -PassThru).ModRevision
        $job = Start-SpecJob { Watch-KvKey app/ -Prefix -FromRevision $using:revision -First 2 -Connection $using:anna }
        Wait-Spec { $job.Output.Count -eq 1 }
        # The watch could renew the token of its own connection before the call does.
        $caller = Connect-Spec anna secret
        Stop-KvNode login-n1 -Force
        Start-KvNode login-n1
        "$(Set-KvKey app/b 2 -Connection $caller -Verbose 4>&1)" | Should -MatchExactly 'logging in again'
        (Receive-SpecJob $job).Key | Should -BeExactly app/a, app/b
    }

    It 'changes a password, removes users and roles, and disables authentication' {
        Set-KvUser -Credential (New-Credential anna changed)
        (Connect-Spec anna changed).IsOpen | Should -BeTrue
        Remove-KvUser anna -WhatIf
        Remove-KvRole writer -WhatIf
        (Get-KvUser anna).Role | Should -BeExactly writer
        Get-KvRole writer | Remove-KvRole
        Remove-KvUser anna
        (Get-KvUser).Name | Should -BeExactly root
        Disable-KvAuthentication
        (Connect-KvCluster $url | Get-KvAuthentication).IsEnabled | Should -Be $false
    }
}
