# Tests Update-KvKey.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'Update-KvKey' {
    It 'passes $null for a missing key, and runs again after a conflict' {
        $seen = [Collections.Generic.List[object]]::new()
        $row = Update-KvKey count { $seen.Add($_); if ($null -eq $_) { Set-KvKey count 7 }; [int] $_ + 1 } -PassThru
        $seen | Should -Be $null, 7
        $row.Value | Should -Be 8
    }

    It 'keeps the lease, and does not write an equal value' {
        $before = Set-KvKey leased a -TimeToLive 600 -PassThru
        (Update-KvKey leased { $_ } -PassThru).ModRevision | Should -Be $before.ModRevision
        ($before | Update-KvKey -ScriptBlock { 'b' } -PassThru).LeaseId | Should -Be $before.LeaseId
    }

    It 'turns <Before> into <After>' -ForEach @(
        @{ Before = '{"a":1,"b":[2]}'; After = '{"a":2,"b":[2]}'; Change = { $_.a++; $_ } }
        @{ Before = '[1]'; After = '[1,2]'; Change = { $_ + 2 } }
        @{ Before = '[]'; After = '["a"]'; Change = { $_ + 'a' } }
        @{ Before = '[1,2]'; After = '[2]'; Change = { $_ -ne 1 } }
        @{ Before = '[1]'; After = '[]'; Change = { , @($_ -ne 1) } }
        @{ Before = '[[1,2]]'; After = '[[1,2]]'; Change = { $_ } }
        @{ Before = '[null,1]'; After = '[null,1,2]'; Change = { $_ + 2 } }
        @{ Before = '[1234567890.123456789,"1.1",1.10,1e3]'; After = '[1234567890.123456789,"1.1",1.10,1e3,2.5]'; Change = { $_ + 2.5 } }
        @{ Before = 'true'; After = 'false'; Change = { -not $_ } }
    ) {
        Set-KvKey json $Before
        Update-KvKey json $Change -AsJson
        (Get-KvKey json).Value | Should -BeExactly $After
    }

    It 'turns the number <Before> into <After> with {<Change>}' -ForEach @(
        foreach ($change in @(
                { $_ + 1 }, { $_ += 1; $_ }, { $old = $_; $old + 1 }, { $_ + $one }, { $_ + $digit }, { param($old) $old + 1 }, { $args[0] + 1 }
                { [int] ($_ + 1) }, { ($_ + 1) % 10 }, { $_ | ForEach-Object { $_ + 1 } }, { [int] $_ + 1 }, { 1 + $_ }
                { $old = if ($_) { $_ } else { 0 }; $old + 1 }, { param([int] $old) $old + 1 })) {
            @{ Before = '5'; After = '6'; Change = $change }
        }
        @{ Before = '5'; After = '10'; Change = { $_ * 2 } }
        @{ Before = '5'; After = 'v6'; Change = { "v$($_ + 1)" } }
        @{ Before = '10'; After = '0'; Change = { if ($_ -gt 9) { 0 } else { $_ + 1 } } }
        @{ Before = '007'; After = '007'; Change = { if ($_ -gt 100) { '000' } else { $_ } } }
        @{ Before = '9'; After = '9'; Change = { if ($_ -ge 20) { $_ - 20 } else { $_ } } }
        @{ Before = '5'; After = '6'; Change = { Add-One $_ } }
        @{ Before = '-1'; After = '0'; Change = { $_ + 1 } }
        @{ Before = '5'; After = '2.5'; Change = { $_ / 2 } }
        @{ Before = '1.5'; After = '2'; Change = { $_ + 0.5 } }
        @{ Before = '0.1'; After = '0.3'; Change = { $_ + 0.2 } }
        @{ Before = '0.1'; After = '0.3'; Change = { [decimal] $_ + 0.2d } }
        @{ Before = '0.00001'; After = 'v0.00001'; Change = { "v$_" } }
        @{ Before = '0.00001'; After = '0.00003'; Change = { $_ + 0.00002 } }
        @{ Before = '100.1'; After = '0.1'; Change = { $_ - 100 } }
        @{ Before = '19.99'; After = '21.989'; Change = { $_ * 1.1 } }
        @{ Before = '0.3'; After = '0'; Change = { $_ - 0.1 - 0.2 } }
        @{ Before = '0.1'; After = '1'; Change = { if ($_ -ge 0.1) { 1 } else { 0 } } }
        @{ Before = '123456789012.5'; After = '0.000001'; Change = { 0.000001 } }
        @{ Before = '-0.5'; After = '0'; Change = { $_ + 0.5 } }
        @{ Before = '0'; After = '0'; Change = { $_ * -1.5 } }
        @{ Before = '1'; After = '0.000001'; Change = { $_ / 1000000 } }
        @{ Before = '2147483647'; After = '2147483648'; Change = { $_ + 1 } }
        @{ Before = '9223372036854775807'; After = '9223372036854775808'; Change = { [bigint] $_ + 1 } }
        @{ Before = '99999999999999999999'; After = '100000000000000000000'; Change = { $_ + 1 } }
        @{ Before = '5'; After = '51'; Change = { "${_}1" } }
        @{ Before = '1.50'; After = '2.5'; Change = { [decimal] $_ + 1 } }
        @{ Before = '1.10'; After = '1.10.1'; Change = { $_ + '.1' } }
        @{ Before = '1.10'; After = '10'; Change = { $_.Split('.')[1] } }
    ) {
        function Add-One($Number) { $Number + 1 }
        $one, $digit = 1, '1'
        Set-KvKey number $Before
        Update-KvKey number $Change 3>&1 | Should -BeNullOrEmpty
        (Get-KvKey number).Value | Should -BeExactly $After
    }

    It 'passes <Value> as <Type>, and does not change it, in a culture with a decimal comma' -ForEach @(
        '0', '-7', '9223372036854775807' | ForEach-Object { @{ Value = $_; Type = 'Int64' } }
        '1.5', '-0.001', '9.99999999999999' | ForEach-Object { @{ Value = $_; Type = 'Double' } }
        @{ Value = '0.1234567890123456789012345678'; Type = 'Decimal' }
        @{ Value = '-9223372036854775809'; Type = 'BigInteger' }
        '007', '1.10', '1.0', '1,5', '-0', '+1', '.5', '5.', '1e3', ' 5', '0x10', 'NaN', "0.$('1' * 30)" |
            ForEach-Object { @{ Value = $_; Type = 'String' } }
    ) {
        $before = Set-KvKey number $Value -PassThru
        $seen, $culture = @{}, [cultureinfo]::CurrentCulture
        $comma = [cultureinfo]::InvariantCulture.Clone()
        $comma.NumberFormat.NumberDecimalSeparator, $comma.NumberFormat.NumberGroupSeparator = ',', '.'
        try {
            [cultureinfo]::CurrentCulture = $comma
            $after = Update-KvKey number { $seen.Type = $_.GetType().Name; $_ } -PassThru
        }
        finally { [cultureinfo]::CurrentCulture = $culture }
        $seen.Type | Should -Be $Type
        $after.ModRevision | Should -Be $before.ModRevision
    }

    It 'passes a number as text with -AsText' {
        Set-KvKey number 5
        (Update-KvKey number { $_ + 1 } -AsText -PassThru).Value | Should -BeExactly '51'
        { Update-KvKey number { $_ } -AsText -AsJson } | Should-FailOnce KvParameterConflict
    }

    It 'names -AsText if {<_>} fails for a number' -ForEach { $_ + '-rc' }, { $_.Trim() } {
        $change = $_
        Set-KvKey number 5
        $failure = try { Update-KvKey number $change } catch { $_ }
        "$failure" | Should -BeLike '*add -AsText*'
    }

    It 'ends the script if {<_>} fails' -ForEach '$null', '1 / 0', 'throw "no"', 'Write-Error no' {
        $connect = "`$null = Connect-KvCluster $((Get-KvNode spec-n1).ClientUrl)"
        $output = @(Invoke-Script "$connect; Update-KvKey number { $_ }; 'continued'")
        $output | Should -HaveCount 1
        $output | Should -Not -Contain continued
    }

    It 'passes on the exception of its script' {
        $caught = try { Update-KvKey number { throw [IO.InvalidDataException] 'no' } } catch [IO.InvalidDataException] { "$_" }
        $caught | Should -Be no
    }

    It 'calculates with its default' {
        (Update-KvKey unborn { $_ + 1 } -Default 5 -PassThru).Value | Should -Be 6
    }

    It 'refuses the wrong result of {<Change>} for <Before>' -ForEach @(
        @{ Before = '1.50'; Change = { $_ + 1 } }
        @{ Before = '007'; Change = { $_ * 2 } }
        @{ Before = "5`n"; Change = { $_ + 1 } }
        @{ Before = '9223372036854775807'; Change = { $_ + 1 } }
    ) {
        Set-KvKey number $Before
        { Update-KvKey number $Change } | Should-FailOnce KvArgumentInvalid
        (Get-KvKey number).Value | Should -BeExactly $Before
    }

    It 'starts a list from its default' {
        foreach ($name in 'a', 'b') { Update-KvKey hosts { $_ + $name } -AsJson -Default @() }
        (Get-KvKey hosts).Value | Should -Be '["a","b"]'
    }

    It 'writes nothing for {<_>}' -ForEach { }, { $null }, { 1; 2 }, { [int] $_ + 1; 5 }, { Write-Error broken; 5 } {
        Set-KvKey kept text
        $change, $ErrorActionPreference = $_, 'Continue'
        { Update-KvKey kept $change -ErrorAction Stop } | Should -Throw
        (Get-KvKey kept).Value | Should -Be text
    }
}
