# Tests the drive, which shows keys as items, with PowerShell's item cmdlets.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $null = Get-KvConnection -Default | Connect-KvCluster -Drive kvspec -Prefix app/
    Set-KvKey app/jobs/1 one
    Set-KvKey app/jobs/2 two
    Set-KvKey app/jobs/old/3 three
    Set-KvKey other hidden
}

Describe 'The drive' {
    It 'lists keys and folders' {
        (Get-ChildItem kvspec:/jobs).Key | Should -Be @('app/jobs/1', 'app/jobs/2')
        (Get-ChildItem kvspec:/).Name | Should -Be 'jobs'
        (Get-ChildItem kvspec:/jobs -Recurse).Key | Should -Be @('app/jobs/1', 'app/jobs/2', 'app/jobs/old/3')
    }

    It 'only shows keys with its prefix' {
        Test-Path kvspec:/other | Should -BeFalse
        Test-Path kvspec:/jobs/1 | Should -BeTrue
    }

    It 'reads and writes values' {
        Get-Content kvspec:/jobs/1 | Should -Be 'one'
        Set-Content kvspec:/jobs/1 'uno'
        (Get-KvKey app/jobs/1).Value | Should -Be 'uno'
        (Get-Item kvspec:/jobs/1).Version | Should -Be 2
        { Get-Content kvspec:/jobs } | Should -Throw -ErrorId 'KvKeyNotFound*'
        { Get-Content kvspec:/nothing } | Should -Throw -ErrorId 'PathNotFound*'
    }

    It 'creates, renames, copies, moves and removes items' {
        (New-Item kvspec:/made -Value fresh).Value | Should -Be 'fresh'
        Rename-Item kvspec:/made renamed
        Copy-Item kvspec:/renamed kvspec:/copy
        Move-Item kvspec:/copy kvspec:/jobs
        Get-Content kvspec:/jobs/copy | Should -Be 'fresh'
        Remove-Item kvspec:/jobs -Recurse
        Test-Path kvspec:/jobs | Should -BeFalse
        Get-KvKey app/ -Prefix -CountOnly | Should -Be 1
    }
}

Describe 'Names on the drive' {
    BeforeAll { 'a-old', 'b-old', 'sub/c', 'star*' | ForEach-Object { Set-KvKey "app/names/$_" $_ -WarningAction Ignore } }

    It 'are the last part of the path, for keys and folders' {
        (Get-ChildItem kvspec:/names).Name | Should -Be 'a-old', 'b-old', 'star%2A', 'sub'
        (Get-ChildItem kvspec:/names -Recurse).Name | Should -Be 'a-old', 'b-old', 'star%2A', 'sub', 'c'
        (Get-ChildItem kvspec:/names -Name) | Should -Be 'a-old', 'b-old', 'star%2A', 'sub'
        $item = Get-Item kvspec:/names/a-old
        $item.Name | Should -Be 'a-old'
        $item.Key | Should -Be 'app/names/a-old'
        (Get-KvKey app/names/a-old).Name | Should -Be 'app/names/a-old'
    }

    It 'can be changed by a script block' {
        Get-ChildItem kvspec:/names | Rename-Item -NewName { $_.Name -replace 'old', 'new' } -ErrorAction Ignore
        (Get-KvKey app/names/ -Prefix).Key | Should -Be 'app/names/a-new', 'app/names/b-new', 'app/names/star*', 'app/names/sub/c'
    }

    It 'cannot be paths to another folder' {
        { Rename-Item kvspec:/names/a-new sub/a } | Should -Throw '*Move-Item*' -ErrorId 'KvNameInvalid*'
        Rename-Item kvspec:/names/a-new kvspec:/names/a
        Rename-Item kvspec:/names/a ./a2
        Test-Path kvspec:/names/a2 | Should -BeTrue
    }

    It 'are completed' {
        $line = 'Get-Item kvspec:/names/s'
        (TabExpansion2 $line $line.Length).CompletionMatches.CompletionText |
            Should -Be ('kvspec:/names/star%2A', 'kvspec:/names/sub').Replace([char] '/', [IO.Path]::DirectorySeparatorChar)
    }

    It 'have parents that are paths of the drive' {
        Split-Path kvspec:/names/sub | Should -Be 'kvspec:/names'
        Split-Path kvspec:/names | Should -Be 'kvspec:/'
        Split-Path kvspec:/names/sub -Leaf | Should -Be 'sub'
    }
}

Describe 'Variables of the drive' {
    It 'read, write and create keys' {
        ${kvspec:/fresh/key} | Should -BeNullOrEmpty
        ${kvspec:/fresh/key} = 'one'
        (Get-KvKey app/fresh/key).Value | Should -Be 'one'
        ${kvspec:/fresh/key} | Should -Be 'one'
        ${kvspec:fresh/key} = 'two'
        (Get-KvKey app/fresh/key).Version | Should -Be 2
    }
}

Describe 'A relative path on the drive' {
    BeforeEach {
        'a', 'b', 'sub/c' | ForEach-Object { Set-KvKey "app/in/$_" "value of $_" }
        Push-Location kvspec:/in
    }

    AfterEach {
        Pop-Location
        Remove-KvKey app/in/ -Prefix -Force
    }

    It 'removes items' {
        Remove-Item a
        Remove-Item ./sub/../b
        Test-Path a | Should -BeFalse
        Test-Path b | Should -BeFalse
        { Remove-Item a } | Should -Throw
    }

    It 'renames, copies and moves items' {
        Rename-Item a a2
        Copy-Item a2 sub
        Move-Item b ../in/sub/b2
        (Get-KvKey app/in/ -Prefix).Key | Should -Be @('app/in/a2', 'app/in/sub/a2', 'app/in/sub/b2', 'app/in/sub/c')
        Get-Content sub/a2 | Should -Be 'value of a'
    }

    It 'can contain case-insensitive wildcards' {
        (Get-Item *).Key | Should -Be @('app/in/a', 'app/in/b')
        (Get-ChildItem SUB*/C*).Key | Should -Be 'app/in/sub/c'
        Remove-Item [ab]
        (Get-KvKey app/in/ -Prefix).Key | Should -Be 'app/in/sub/c'
    }

    It 'works for piped items' {
        Get-ChildItem ./sub | Get-Content | Should -Be 'value of sub/c'
        Get-ChildItem . | Remove-Item -Recurse
        Get-KvKey app/in/ -Prefix -CountOnly | Should -Be 0
    }

    It 'appends lines' {
        Add-Content log one
        Add-Content log two
        Add-Content log three, four
        (Get-KvKey app/in/log).Value | Should -Be "one`ntwo`nthree`nfour"
    }
}
