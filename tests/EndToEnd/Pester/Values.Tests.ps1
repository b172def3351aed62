# Tests that strings, bytes and objects are stored and read without changes.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'A value' {
    It 'is a string: <Text>' -ForEach @(
        @{ Text = '' }
        @{ Text = 'plain' }
        @{ Text = "two`nlines" }
        @{ Text = '{"not":"parsed"}' }
        @{ Text = '  spaces  ' }
    ) {
        Set-KvKey text $Text
        (Get-KvKey text).Value | Should -BeExactly $Text
    }

    It 'preserves bytes' {
        $bytes = [byte[]](0..255)
        Set-KvKey bytes $bytes
        (Get-KvKey bytes -AsByteStream).Value | Should -Be $bytes
        (Get-KvKey bytes).ValueSize | Should -Be 256
    }

    It 'can be written back as a string, even if it is binary' {
        Set-KvKey binary ([byte[]](0, 255, 128, 10))
        Set-KvKey again (Get-KvKey binary).Value
        (Get-KvKey again -AsByteStream).Value | Should -Be ([byte[]](0, 255, 128, 10))
    }

    It 'can be an object' {
        Set-KvKey object @{ name = 'anna'; ports = 1, 2; nested = @{ deep = $true } } -AsJson
        $value = (Get-KvKey object -AsJson).Value
        $value.name | Should -Be 'anna'
        $value.ports | Should -Be @(1, 2)
        $value.nested.deep | Should -BeTrue
    }

    It 'keeps names that differ only in case, and an empty name' {
        Set-KvKey names '{"o":{"a":1,"A":2,"":3}}'
        $value = (Get-KvKey names -AsJson).Value
        $value.o.a, $value.o.A, $value.o[''] | Should -Be 1, 2, 3
        Set-KvKey names $value -AsJson
        (Get-KvKey names).Value | Should -BeExactly '{"o":{"a":1,"A":2,"":3}}'
        $twice = @{ 1 = 'a' }
        $twice['1'] = 'b'
        { Set-KvKey names $twice -AsJson } | Should -Throw -ErrorId 'KvValueNotText*' -ExpectedMessage "*'1'*"
    }

    It 'is not created from <Name> without -AsJson' -ForEach @(
        @{ Name = 'a hashtable'; Object = @{ a = 1 } }
        @{ Name = 'an object'; Object = [pscustomobject]@{ a = 1 } }
        @{ Name = 'an array'; Object = @(1, 2) }
        @{ Name = 'a credential'; Object = [pscredential]::new('app', [securestring]::new()) }
    ) {
        { Set-KvKey refused $Object } | Should -Throw -ErrorId 'KvValueNotText*'
        { New-KvOperation Put refused $Object } | Should -Throw -ErrorId 'KvValueNotText*'
        { New-KvCompare refused -Value $Object } | Should -Throw -ErrorId 'KvValueNotText*'
        { Enter-KvElection refused $Object } | Should -Throw
        Test-KvKey refused | Should -BeFalse
    }

    It 'is the property Value of a piped object, unless -AsJson could mean the whole object' {
        $object = [pscustomobject]@{ Name = 't'; Value = 30 }
        { $object | Set-KvKey piped -AsJson } | Should-FailOnce KvValueNotText
        Test-KvKey piped | Should -BeFalse
        ($object | Set-KvKey piped -AsJson -Value { $_.Value } -PassThru).Value | Should -Be 30
        ($object | Set-KvKey piped -AsJson -Value { $_ } -PassThru).Value.Name | Should -Be t
        $object | Set-KvKey -AsJson -WarningAction Stop
        Set-KvKey piped $object -AsJson -WarningAction Stop
        Get-KvKey piped -AsJson | Set-KvKey copied -AsJson -WarningAction Stop
        (Get-KvKey copied).Value | Should -BeExactly '{"Name":"t","Value":30}'
    }

    It 'is not the last of several piped ones: <_>' -ForEach @(
        { 'first', 'last' | Set-KvKey lines }, { 'first', 'last' | Set-KvKey lines -PassThru }, { 1, 2 | Set-KvKey lines -AsJson }
        { 1, 2 | ForEach-Object { [pscustomobject]@{ Value = $_ } } | Set-KvKey lines }
    ) {
        Set-KvKey lines kept
        $_ | Should-FailOnce KvArgumentInvalid
        (Get-KvKey lines).Value | Should -Be kept
    }

    It 'follows the changes of a watch' {
        $first = Set-KvKey watched 1 -PassThru
        Set-KvKey watched 2
        Watch-KvKey watched -FromRevision $first.ModRevision -First 2 | Set-KvKey mirror
        (Get-KvKeyHistory mirror).Value | Should -Be 1, 2
    }

    It 'preserves dates exactly' {
        $time = [datetimeoffset]::new(2026, 2, 3, 4, 5, 6, 7, [timespan]::FromHours(2))
        Set-KvKey time $time
        (Get-KvKey time).Value | Should -Be '2026-02-03T04:05:06.0070000+02:00'
        Set-KvKey time $time.UtcDateTime
        (Get-KvKey time).Value | Should -Be '2026-02-03T02:05:06.0070000Z'
    }

    It 'is stored as compact JSON' {
        Set-KvKey json ([pscustomobject]@{ Name = 'a'; Sizes = 1, 2.5; Inner = @{ On = $true } }) -AsJson
        (Get-KvKey json).Value | Should -BeExactly '{"Name":"a","Sizes":[1,2.5],"Inner":{"On":true}}'
        $value = (Get-KvKey json -AsJson).Value
        $value.Sizes[1], $value.Inner.On | Should -Be 2.5, $true
        $value.Sizes[1] | Should -BeOfType double
        $value.Inner.On | Should -BeOfType bool
    }

    It 'cannot be null, or deeper than -Depth' {
        { Set-KvKey refused $null } | Should-FailOnce KvValueNotText
        { Set-KvKey refused @{ a = @{ b = @{} } } -AsJson -Depth 2 } | Should-FailOnce KvValueTooDeep
        { Get-KvKey refused } | Should-FailOnce KvKeyNotFound
    }

    It 'causes an error with -AsJson if it is not JSON, but only for its own key' {
        Set-KvKey mixed/1 '{'
        Set-KvKey mixed/2 7
        { Get-KvKey mixed/1 -AsJson } | Should-FailOnce KvValueNotJson
        $row = Get-KvKey mixed/ -Prefix -AsJson -ErrorAction SilentlyContinue -ErrorVariable failed
        $failed.FullyQualifiedErrorId | Should -BeLike 'KvValueNotJson,*'
        $failed.TargetObject | Should -BeExactly mixed/1
        $row.Value | Should -Be 7
        $row.Value | Should -BeOfType long
    }
}
