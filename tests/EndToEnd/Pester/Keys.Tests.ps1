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
        $row = Set-KvKey once 1 -IfAbsent -PassThru
        $failure = { Set-KvKey once 2 -IfAbsent } | Should -Throw -ErrorId 'KvConflict,*' -PassThru
        $failure.TargetObject | Should -BeOfType Kv.PowerShell.Model.KvKey
        $failure.TargetObject | Should -Be $row
        (Get-KvKey once).Value | Should -Be '1'
    }

    It 'writes only if the key has not changed since it was read' {
        $row = Set-KvKey guarded 1 -PassThru
        Set-KvKey guarded 2 -IfModRevision $row.ModRevision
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

    It 'treats revision 0 as a missing key' {
        { Set-KvKey unborn 3 -IfModRevision 1 } | Should-FailOnce KvConflict
        Set-KvKey unborn 3 -IfModRevision 0
    }

    It 'returns the same fields as a later read' {
        $written = Set-KvKey fields 'grüße' -PassThru
        $read = Get-KvKey fields
        $read | Should -Be $written
        $read.Key, $read.Value | Should -BeExactly fields, 'grüße'
        $read.ValueSize, $read.Version, $read.LeaseId | Should -Be 7, 1, 0
        $read.ModRevision | Should -BeGreaterThan 1
        $read.CreateRevision | Should -Be $read.ModRevision
    }

    It 'writes a piped key under another name' {
        Set-KvKey source x
        Get-KvKey source | ForEach-Object { $_ | Set-KvKey -Key target }
        (Get-KvKey target).Value | Should -BeExactly x
    }

    It 'reports a missing lease without ending the script' {
        Set-KvKey leased x -LeaseId 0x1234abcd -ErrorAction SilentlyContinue -ErrorVariable failed
        $failed | Should -HaveCount 1
        $failed[0].FullyQualifiedErrorId | Should -BeLike 'KvLeaseNotFound,*'
        (Set-KvKey after x -PassThru).Key | Should -BeExactly after
    }

    It 'shows its request with -Verbose' {
        $requests = @(Set-KvKey verbose x -Verbose 4>&1) -like 'POST*'
        $requests | Should -HaveCount 1
        $requests[0] | Should -MatchExactly '^POST http://127\.0\.0\.1:\d+/v3/kv/put: revision \d+, \d+ ms$'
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
        (Get-KvKey n/1 -Prefix -KeysOnly -Serializable).Value | Should -Be $null, $null
    }

    It 'fails for a missing key, but not for a selection without a match' {
        $failure = { Get-KvKey nothing } | Should -Throw -ErrorId 'KvKeyNotFound,*' -PassThru
        $failure.TargetObject | Should -BeExactly nothing
        Get-KvKey nothing* | Should -BeNullOrEmpty
        Get-KvKey nothing -Prefix | Should -BeNullOrEmpty
        Get-KvKey -From nothing -To nothinh | Should -BeNullOrEmpty
        { Remove-KvKey nothing } | Should-FailOnce KvKeyNotFound
        Remove-KvKey nothing* -Force | Should -BeNullOrEmpty
    }

    It 'refuses a key that looks like a folder' {
        { Get-KvKey n/ } | Should -Throw "*'n/' stands for several keys*write 'n/``*'*"
        { Remove-KvKey n/ } | Should -Throw "*'n/' stands for several keys*write 'n/``*'*"
        { Get-KvKeyHistory n/ } | Should -Throw "No key is named 'n/'*Get-KvChange*"
    }

    It 'can be piped to other cmdlets' {
        Get-KvKey n/1 | Copy-KvKey -Destination copied
        (Get-KvKey copied).Value | Should -Be 'value of n/1'
    }

    It 'supports ranges, escapes, counts and limits with wildcards' {
        'a1', 'a2', 'A3', 'b1', 'a[1]' | ForEach-Object { Set-KvKey "w/$_" x }
        (Get-KvKey w/a?).Key | Should -BeExactly w/a1, w/a2
        (Get-KvKey w/[a-b]1*).Key | Should -BeExactly w/a1, w/b1
        (Get-KvKey 'w/a`[1`]').Key | Should -BeExactly 'w/a[1]'
        (Get-KvKey w/a* | Where-Object Key -Like '*`[*' | Get-KvKey).Key | Should -BeExactly 'w/a[1]'
        Get-KvKey w/a*1* -CountOnly | Should -Be 2
        (Get-KvKey w/a?* -First 1).Key | Should -BeExactly w/a1
    }

    It 'accepts piped keys by value and by property name' {
        ('n/1', 'n/2' | Get-KvKey).Key | Should -BeExactly n/1, n/2
        ([pscustomobject]@{ Key = 'n/2' } | Get-KvKey).Key | Should -BeExactly n/2
        ([pscustomobject]@{ LiteralKey = 'n/1' } | Get-KvKey).Key | Should -BeExactly n/1
    }

    It 'includes the start of an interval, but not its end' {
        (Get-KvKey -From n/1 -To n/2).Key | Should -BeExactly n/1, n/10
        (Get-KvKey -From n/2 -First 1).Key | Should -BeExactly n/2
    }

    It 'sorts before it limits' {
        Set-KvKey s/a 3
        Set-KvKey s/b 1
        Set-KvKey s/c 2
        Set-KvKey s/a 3
        (Get-KvKey s/ -Prefix -Descending -First 2).Key | Should -BeExactly s/c, s/b
        (Get-KvKey s/ -Prefix -SortBy Value).Key | Should -BeExactly s/b, s/c, s/a
        (Get-KvKey s/ -Prefix -SortBy Version -Descending -Limit 1).Key | Should -BeExactly s/a
        (Get-KvKey s/ -Prefix -SortBy ModRevision -Descending).Key | Should -BeExactly s/a, s/c, s/b
        (Get-KvKey s/ -Prefix -SortBy CreateRevision).Key | Should -BeExactly s/a, s/b, s/c
    }

    It 'reads several pages in order' {
        $keys = 101..400 -replace '^', 'pages/'
        $keys | ForEach-Object { [pscustomobject]@{ Key = $_; Value = 1 } } | Set-KvKey
        $rows, $requests = (Get-KvKey pages/ -Prefix -Verbose 4>&1).Where({ $_.Key }, 'Split')
        $rows.Key | Should -BeExactly $keys
        $requests.Count | Should -BeGreaterThan 1
        Get-KvKey pages/ -Prefix -First 280 | Should -HaveCount 280
    }

    It 'still works after a pipeline was ended early' {
        $seen = foreach ($once in 1) { Get-KvKey n/ -Prefix | ForEach-Object { $_; if ($_.Key -eq 'n/2') { break } } }
        $seen | Should -HaveCount 3
        Get-KvKey n/ -Prefix -CountOnly | Should -Be 4
    }

    It 'returns binary keys that can be removed' {
        Set-KvKey "binary/$([char] 0xdcff)$([char] 0xdc80)" x
        (Get-KvKey binary/ -Prefix).GetKeyBytes()[-2, -1] | Should -Be 0xff, 0x80
        Get-KvKey binary/ -Prefix | Remove-KvKey
        Get-KvKey binary/ -Prefix -CountOnly | Should -Be 0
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
        1..3 | ForEach-Object { Set-KvKey last/$_ words }
        $removed = Remove-KvKey last/1 -PassThru
        $removed.Key, $removed.Value | Should -BeExactly last/1, words
        (Remove-KvKey last/ -Prefix -Force -PassThru).Key | Should -BeExactly last/2, last/3
        Get-KvKey last/ -Prefix -CountOnly | Should -Be 0
    }

    It 'remove nothing unless a key is named' {
        { Remove-KvKey -Force } | Should-FailOnce KvRequestRefused
    }

    It 'copy the bytes and the lease of a key' {
        $null = New-KvLease 600 -LeaseId 77aa
        Set-KvKey copy/a ([byte[]](0..255)) -LeaseId 77aa
        $copy = Copy-KvKey copy/a copy/b -PassThru
        $copy.GetValueBytes() | Should -Be (0..255)
        $copy.LeaseId | Should -Be 0x77aa
        Set-KvKey copy/a new
        Copy-KvKey copy/a copy/b -Force
        (Get-KvKey copy/b).Value | Should -BeExactly new
        Remove-KvLease 77aa
    }

    It 'rename an existing key by creating a new one' {
        'name/a', 'name/b' | ForEach-Object { Set-KvKey $_ 1 }
        Rename-KvKey name/a name/c -WhatIf
        Test-KvKey name/a | Should -BeTrue
        $renamed = Rename-KvKey name/a name/c -PassThru
        $renamed.Key, $renamed.CreateRevision | Should -Be name/c, $renamed.ModRevision
        Test-KvKey name/a | Should -BeExactly $false
        { Rename-KvKey name/c name/b } | Should-FailOnce KvConflict
        { Rename-KvKey name/a name/d } | Should-FailOnce KvKeyNotFound
        Rename-KvKey name/c name/c -Force
    }

    It 'copy a prefix into itself, and rename it' {
        1..20 | ForEach-Object { Set-KvKey tree/$_ $_ }
        Copy-KvKey tree/ tree/copy/ -Prefix
        Get-KvKey tree/ -Prefix -CountOnly | Should -Be 40
        Rename-KvKey tree/copy/ tree2/ -Prefix
        Get-KvKey tree/ -Prefix -CountOnly | Should -Be 20
        (Get-KvKey tree2/7).Value | Should -Be '7'
    }

    It 'lose no key if old and new names overlap, with -Force:<_>' -ForEach $false, $true {
        $names = 'a', 'aa', 'aab', 'aaba'
        $names | ForEach-Object { Set-KvKey over/$_ $_ }
        Rename-KvKey over/a* over/aa -Prefix -Force:$_
        (Get-KvKey over/aa, over/aaa, over/aaab, over/aaaba).Value | Should -BeExactly $names
        Rename-KvKey over/aa* over/a* -Prefix -Force:$_
        (Get-KvKey over/ -Prefix).Value | Should -BeExactly $names
    }
}

Describe 'Test-KvKey' {
    It 'tests keys, patterns and prefixes' {
        'test/one', 'test/[x]' | ForEach-Object { Set-KvKey $_ 1 }
        (Test-KvKey test/one), (Test-KvKey test/two) | Should -Be $true, $false
        (Test-KvKey test/*e), (Test-KvKey test/*q) | Should -Be $true, $false
        Test-KvKey test/ -Prefix | Should -BeTrue
        Test-KvKey -LiteralKey 'test/[x]' | Should -BeTrue
        'test/one', 'test/two' | Test-KvKey | Should -Be $true, $false
    }
}
