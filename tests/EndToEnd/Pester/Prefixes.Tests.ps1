# Tests that a command reaches only the keys that it names.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $null = New-KvRole team
    function Get-Name { "$((Get-KvKey *).Key)" }
}

Describe 'A prefix that ends in a letter' -Tag Extended {
    BeforeEach {
        Remove-KvKey * -Force
        'app', 'app/x' | ForEach-Object { Set-KvKey $_ 1 }
    }

    It 'is refused if it reaches beyond its folder: <_>' -ForEach @(
        { Remove-KvKey app -Prefix -Force }, { 'app' | Remove-KvKey -Prefix -Force }, { Export-KvKey $TestDrive/app.json -Prefix app }
        { Copy-KvKey app shop -Prefix }, { Rename-KvKey app shop -Prefix }, { New-KvOperation Remove app -Prefix | Invoke-KvTransaction }
    ) {
        foreach ($outsider in 'app-billing/y', 'apple') {
            Set-KvKey $outsider 1
            $before = Get-Name
            $_ | Should -Throw "*'$outsider'*'app/'*'app[*]'*" -ErrorId 'KvPrefixAmbiguous,*'
            Get-Name | Should -BeExactly $before
            Remove-KvKey $outsider
        }
    }

    It 'works if there is nothing else: <Command>' -ForEach @(
        @{ Left = ''; Command = { Remove-KvKey app -Prefix -Force } }
        @{ Left = 'shop shop/x'; Command = { Rename-KvKey app shop -Prefix } }
        @{ Left = 'shop shop/x'; Command = { Rename-KvKey app shop/ -Prefix } }
        @{ Left = 'app shop/x'; Command = { Rename-KvKey app/ shop -Prefix } }
    ) {
        & $Command
        Get-Name | Should -BeExactly $Left
    }

    It 'selects every key with this beginning if * follows: <Command>' -ForEach @(
        @{ Left = 'other'; Command = { Remove-KvKey app* -Prefix -Force } }
        @{ Left = ''; Command = { Remove-KvKey * -Prefix -Force } }
        @{ Left = 'other shop shop/x shople'; Command = { Rename-KvKey app* shop -Prefix } }
        @{ Left = 'old/app old/app/x old/apple old/other'; Command = { Rename-KvKey * old/ -Prefix } }
        @{ Left = 'app app/x apple other'; Command = { 'app*' | Remove-KvKey -Prefix -Force } }
        @{ Left = 'app app/x apple'; Command = { $null = Export-KvKey $TestDrive/a.csv -Prefix app*; Remove-KvKey * -Force; Import-KvKey $TestDrive/a.csv } }
    ) {
        'apple', 'other' | ForEach-Object { Set-KvKey $_ 1 }
        $null = & $Command 3> $null
        Get-Name | Should -BeExactly $Left
    }

    It 'keeps the meaning that it has in etcd for Get-KvKey' {
        Set-KvKey apple 1
        (Get-KvKey app -Prefix).Key | Should -Be app, app/x, apple
    }

    It 'is never granted, because other keys may come later' {
        { Grant-KvPermission team app Read -Prefix } | Should-FailOnce KvPrefixAmbiguous
        Grant-KvPermission team app* Read
        Grant-KvPermission team * Read -Prefix
        "$((Get-KvRole team).Permission)" | Should -BeLike "*all keys*prefix 'app'*"
        Revoke-KvPermission team app -Prefix
        Revoke-KvPermission team *
        (Get-KvRole team).Permission | Should -BeNullOrEmpty
    }
}

Describe 'A key with special characters' -Tag Extended {
    It '<Key> means itself, and not <Other>' -ForEach @(
        @{ Key = 'u[0]'; Other = 'u0' }, @{ Key = 'host/[::1]:80'; Other = 'host/1:80' }, @{ Key = 'port[1-5]'; Other = 'port3' }
        @{ Key = 'a`b'; Other = 'ab' }, @{ Key = 'open['; Other = 'open' }
    ) {
        Remove-KvKey * -Force
        Set-KvKey $Other 1
        Test-KvKey $Key | Should -BeFalse
        { Remove-KvKey $Key -Force } | Should-FailOnce KvKeyNotFound
        Set-KvKey $Key 1
        (Test-KvKey $Key), (Get-KvKey $Key).Key | Should -Be $true, $Key
        Remove-KvKey $Key -Force
        Get-Name | Should -BeExactly $Other
    }

    It 'keeps its brackets in a pattern' {
        Remove-KvKey * -Force
        'u[0]/a', 'u0/a', 'v/u[0]' | ForEach-Object { Set-KvKey $_ 1 }
        Remove-KvKey 'u[0]/*', '*/u[0]' -Force
        Get-Name | Should -BeExactly u0/a
    }

    It 'is selected by <Pattern>' -ForEach @(
        @{ Pattern = 'w/[a-b]*'; Found = 'w/a1 w/b1' }, @{ Pattern = 'w/[a-ac-c]?'; Found = 'w/a1 w/c1' }
        @{ Pattern = 'w/`[ab`]*'; Found = 'w/[ab]1' }, @{ Pattern = 'w/[ab]1'; Found = 'w/[ab]1' }
        @{ Pattern = 'w/[??]1'; Found = 'w/[ab]1' }, @{ Pattern = '[::1]:*'; Found = '[::1]:80' }
    ) {
        Remove-KvKey * -Force
        'w/a1', 'w/b1', 'w/c1', 'w/[ab]1', '[::1]:80', '1:80' | ForEach-Object { Set-KvKey $_ 1 }
        "$((Get-KvKey $Pattern).Key)" | Should -BeExactly $Found
    }

    It 'is not selected by <_>, which has two meanings' -ForEach 'w/[ab]*', 'w/[a-cx]?', '*[12]' {
        $pattern = $_
        { Get-KvKey $pattern } | Should -Throw '*Write a set as ranges*' -ErrorId 'KvArgumentInvalid*'
        { Remove-KvKey $pattern -Force } | Should-FailOnce KvArgumentInvalid
    }
}

Describe 'A permission with a wildcard before its end' -Tag Extended {
    BeforeAll { $null = Connect-SpecCluster; $null = New-KvRole shop }

    It 'is refused for <_>, which ends the script' -ForEach "'*/shop/*'", "'*/shop/' -Prefix", "'a/*/b'", "'shop-?/*'" {
        $connect = "`$null = Connect-KvCluster $((Get-KvNode spec-n1).ClientUrl)"
        Invoke-Script "$connect; Grant-KvPermission shop $_ -Access Read; 'continued'" | Should -Be KvArgumentInvalid
        (Get-KvRole shop).Permission | Should -BeNullOrEmpty
    }

    It 'is granted and revoked with a backtick' {
        Grant-KvPermission shop '`*/shop/*' Read
        (Get-KvRole shop).Permission.From | Should -BeExactly '*/shop/'
        { Revoke-KvPermission shop '*/shop/*' } | Should -Throw '*write a backtick*'
        Revoke-KvPermission shop '`*/shop/*'
        (Get-KvRole shop).Permission | Should -BeNullOrEmpty
    }
}
