# Tests that piped names are exact, even if they look like patterns. Only reading cmdlets expand a plain string with *.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'A piped key' {
    It 'selects only itself as <Form>' -ForEach @(
        @{ Form = 'a selected property'; Convert = { $_ | Select-Object Key, Value } }
        @{ Form = 'the output of a job'; Convert = { [Management.Automation.PSSerializer]::Deserialize([Management.Automation.PSSerializer]::Serialize($_)) } }
        @{ Form = 'a string'; Convert = { $_.Key } }
    ) {
        Set-KvKey a0 kept
        foreach ($key in 'a[0]', 'a*', 'a?', 'a`0', 'a[') {
            $item = Set-KvKey $key 1 -PassThru 3> $null | ForEach-Object $Convert
            ($item | Get-KvKey).Key | Should -Be $key
            ($item | Remove-KvKey -Force -PassThru).Key | Should -Be $key
            $item | Test-KvKey | Should -Be ($item -is [string] -and $key -eq 'a*')
        }
        (Get-KvKey a0).Value | Should -Be kept
    }

    It 'is a pattern for reading if it is a string with * that names no key' {
        $watch = @{ FromRevision = (Set-KvKey app/a 1 -PassThru).ModRevision; First = 1 }
        ('app/*' | Get-KvKey).Key | Should -Be app/a
        'app/*', 'none/*' | Test-KvKey | Should -Be $true, $false
        ('app/*' | Watch-KvKey @watch).Key | Should -Be app/a
        # Receive-Job can remove a job twice if it ends just as the wait begins.
        ('app/*' | Watch-KvKey @watch -AsJob | Wait-Job | Receive-Job -Wait -AutoRemoveJob).Key | Should -Be app/a
        { 'app/*' | Remove-KvKey -Force } | Should -Throw '*pass it as an argument*'
    }

    It 'is watched under its exact name, also in a job' {
        $watch = @{ FromRevision = (Set-KvKey w0 1 -PassThru).ModRevision; First = 1; WarningAction = 'SilentlyContinue' }
        $row = Set-KvKey 'w[0]' 1 -PassThru
        ($row | Watch-KvKey @watch).Key | Should -Be 'w[0]'
        # Without Wait-Job, Receive-Job can remove a job twice if that ends just as it begins to wait.
        ($row | Watch-KvKey @watch -AsJob | Wait-Job | Receive-Job -Wait -AutoRemoveJob).Key | Should -Be 'w[0]'
    }

    It 'selects only itself on a drive' {
        $connection = Get-KvNode spec-n1 | Connect-KvCluster -Drive piped -NoDefault
        'd/a0', 'd/a[0]' | ForEach-Object { Set-KvKey $_ 1 }
        Get-ChildItem piped:/d | Where-Object Key -EQ 'd/a[0]' | Remove-Item
        (Get-KvKey d/*).Key | Should -Be d/a0
        $connection | Disconnect-KvCluster
    }
}

Describe 'A piped name' {
    It 'selects one user or role' {
        $null = 'n0', 'n[0]' | ForEach-Object { New-KvRole $_; New-KvUser $_ -NoPassword }
        $item = [pscustomobject]@{ Name = 'n[0]' }
        ($item | Get-KvUser).Name | Should -Be 'n[0]'
        ($item | Get-KvRole).Name | Should -Be 'n[0]'
        ('n0*' | Get-KvUser).Name, ('n0*' | Get-KvRole).Name | Should -Be n0, n0
    }

    It 'selects no other member' {
        $item = [pscustomobject]@{ Name = 'spec-n[1]' }
        { $item | Get-KvMember } | Should -Throw -ErrorId 'KvMemberNotFound*'
        { $item | Remove-KvMember -WhatIf } | Should -Throw -ErrorId 'KvMemberNotFound*'
        ('spec-n1', '*-n1' | Get-KvMember).Name | Should -Be spec-n1, spec-n1
    }
}
