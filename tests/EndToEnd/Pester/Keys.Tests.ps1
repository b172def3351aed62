# Tests reading, writing, counting, copying and removing keys, and conditional writes.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Set-KvKey' {
    It 'returns the key only with -PassThru' {
        Set-KvKey quiet 1 | Should -BeNullOrEmpty
        $row = Set-KvKey quiet 2 -PassThru
        $row.Value | Should -Be '2'
        $row.Version | Should -Be 2
        $row.ModRevision | Should -BeGreaterThan $row.CreateRevision
    }

    It 'accepts objects with Key and Value' {
        [pscustomobject]@{ Key = 'piped/a'; Value = '1' }, [pscustomobject]@{ Key = 'piped/b'; Value = '2' } | Set-KvKey
        (Get-KvKey piped/ -Prefix).Value | Should -Be @('1', '2')
    }

    It 'accepts a piped value for a given key' {
        'hello' | Set-KvKey greeting
        (Get-KvKey greeting).Value | Should -Be 'hello'
    }

    It 'accepts properties of an object, and entries of a hashtable' {
        ([pscustomobject]@{ 'props/a' = 1; 'props/b' = 'two' }).psobject.Properties | Set-KvKey
        @{ 'props/c' = 3 }.GetEnumerator() | Set-KvKey
        (Get-KvKey props/ -Prefix).Value | Should -Be @('1', 'two', '3')
    }

    It 'names the failed key of many piped ones, and writes the others' {
        $null = 1..200 | ForEach-Object { [pscustomobject]@{ Key = "some/$_"; Value = $(if ($_ -eq 70) { 'x' * 3MB } else { $_ }) } } |
            Set-KvKey -ErrorAction SilentlyContinue -ErrorVariable failed
        $failed.Count | Should -Be 1
        $failed[0].TargetObject | Should -Be 'some/70'
        Get-KvKey some/ -Prefix -CountOnly | Should -Be 199
    }

    It 'completes its writes before the same pipeline reads' {
        1..20 | ForEach-Object { [pscustomobject]@{ Key = 'sum'; Value = $_ + (Get-KvKey sum -ErrorAction Ignore).Value } } | Set-KvKey
        (Get-KvKey sum).Value | Should -Be '210'
    }

    It 'writes many keys at once with -Batch' {
        1..500 | ForEach-Object { [pscustomobject]@{ Key = "batch/$_"; Value = $_ } } | Set-KvKey -Batch 100
        Get-KvKey batch/ -Prefix -CountOnly | Should -Be 500
    }

    It 'writes only if the key is absent' {
        Set-KvKey once 1 -IfAbsent
        { Set-KvKey once 2 -IfAbsent } | Should -Throw -ErrorId 'KvConflict*'
        (Get-KvKey once).Value | Should -Be '1'
    }

    It 'writes only if the key has not changed since it was read' {
        $row = Set-KvKey guarded 1 -PassThru
        Set-KvKey guarded 2
        { Set-KvKey guarded 3 -IfModRevision $row.ModRevision } | Should -Throw -ErrorId 'KvConflict*'
        (Get-KvKey guarded).Value | Should -Be '2'
    }

    It 'warns about a key that Remove-KvKey would use as a pattern' {
        Set-KvKey 'star/*' 1 -WarningVariable warned -WarningAction SilentlyContinue
        "$warned" | Should -BeLike "*'star/*'*-LiteralKey*"
        Remove-KvKey -LiteralKey 'star/*'
    }

    It 'writes nothing with -WhatIf' {
        Set-KvKey imagined 1 -WhatIf
        Test-KvKey imagined | Should -BeFalse
    }
}

Describe 'Get-KvKey' {
    BeforeAll {
        'n/1', 'n/2', 'n/10', 'N/1', 'n/[x]' | ForEach-Object { Set-KvKey $_ "value of $_" }
    }

    It 'reads <Case>' -ForEach @(
        @{ Case = 'a key'; Arguments = @{ Key = 'n/1' }; Expected = @('n/1') }
        @{ Case = 'wildcards, and case counts'; Arguments = @{ Key = 'n/?' }; Expected = @('n/1', 'n/2') }
        @{ Case = 'a prefix'; Arguments = @{ Key = 'n/1'; Prefix = $true }; Expected = @('n/1', 'n/10') }
        @{ Case = 'a literal key'; Arguments = @{ LiteralKey = 'n/[x]' }; Expected = @('n/[x]') }
        @{ Case = 'an interval'; Arguments = @{ From = 'n/10'; To = 'n/[' }; Expected = @('n/10', 'n/2') }
        @{ Case = 'the first ones'; Arguments = @{ Key = 'n/'; Prefix = $true; First = 2 }; Expected = @('n/1', 'n/10') }
        @{ Case = 'from high to low'; Arguments = @{ Key = 'n/1'; Prefix = $true; Descending = $true }; Expected = @('n/10', 'n/1') }
    ) {
        (Get-KvKey @Arguments).Key | Should -Be $Expected
    }

    It 'counts' {
        Get-KvKey n/ -Prefix -CountOnly | Should -Be 4
    }

    It 'omits values' {
        (Get-KvKey n/1 -KeysOnly).Value | Should -Be $null
    }

    It 'fails for a missing key, but not for a selection without a match' {
        { Get-KvKey nothing } | Should -Throw -ErrorId 'KvKeyNotFound*'
        Get-KvKey nothing* | Should -BeNullOrEmpty
        Get-KvKey nothing -Prefix | Should -BeNullOrEmpty
    }

    It 'suggests -Prefix for a key that looks like a prefix' {
        { Get-KvKey n/ } | Should -Throw "*'n/' does not exist*-Prefix*"
        { Remove-KvKey n/ } | Should -Throw "*'n/' does not exist*-Prefix*"
        $null = Get-KvKeyHistory n/ -WarningVariable warned -WarningAction SilentlyContinue
        "$warned" | Should -BeLike '*-Prefix*'
    }

    It 'suggests -LiteralKey for a key with brackets' {
        Get-KvKey 'n/[x]' -WarningVariable warned -WarningAction SilentlyContinue | Should -BeNullOrEmpty
        "$warned" | Should -BeLike '*-LiteralKey*'
        Get-KvKey 'n/[y]' -WarningVariable warned | Should -BeNullOrEmpty
        $warned | Should -BeNullOrEmpty
    }

    It 'can be piped to other cmdlets' {
        Get-KvKey n/1 | Copy-KvKey -Destination copied
        (Get-KvKey copied).Value | Should -Be 'value of n/1'
    }
}

Describe 'Copy-, Rename- and Remove-KvKey' {
    It 'copy and rename, and overwrite nothing without -Force' {
        Set-KvKey from 1
        Copy-KvKey from to
        Rename-KvKey to other
        Test-KvKey to | Should -BeFalse
        (Get-KvKey other).Value | Should -Be '1'
        { Copy-KvKey from other } | Should -Throw -ErrorId 'KvConflict*'
        Copy-KvKey from other -Force
    }

    It 'remove by prefix, and nothing with -WhatIf' {
        1..10 | ForEach-Object { Set-KvKey "gone/$_" x }
        Remove-KvKey gone/ -Prefix -Force -WhatIf
        Get-KvKey gone/ -Prefix -CountOnly | Should -Be 10
        Remove-KvKey gone/ -Prefix -Force
        Get-KvKey gone/ -Prefix -CountOnly | Should -Be 0
    }

    It 'use exactly the key of a piped object' {
        'row/*', 'row/1' | ForEach-Object { Set-KvKey $_ x -WarningAction Ignore }
        $row = Get-KvKey -LiteralKey 'row/*'
        Get-KvKey $row | Should -HaveCount 1
        Remove-KvKey $row
        (Get-KvKey row/ -Prefix).Key | Should -Be 'row/1'
    }

    It 'return the removed keys' {
        Set-KvKey last words
        (Remove-KvKey last -PassThru).Value | Should -Be 'words'
    }
}
