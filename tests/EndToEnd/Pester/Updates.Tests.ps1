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
                { $old = if ($_) { $_ } else { 0 }; $old + 1 }, { $old = [int] $_.Trim(); $old + 1 }, { param([int] $old) $old + 1 })) {
            @{ Before = '5'; After = '6'; Change = $change }
        }
        @{ Before = '5'; After = '10'; Change = { $_ * 2 } }
        @{ Before = '5'; After = 'v6'; Change = { "v$($_ + 1)" } }
        @{ Before = '10'; After = '0'; Change = { if ($_ -gt 9) { 0 } else { $_ + 1 } } }
        @{ Before = '007'; After = '007'; Change = { if ($_ -gt 100) { '000' } else { $_ } } }
        @{ Before = '12345'; After = '5'; Change = { & { $args[0].Length } $_ } }
        @{ Before = '0'; After = 'set'; Change = { Write-Verbose $_; if ($_) { 'set' } else { 'unset' } } }
        @{ Before = '7'; After = '7,8'; Change = { $_ + (',{0}' -f 8) } }
        @{ Before = '5'; After = '51'; Change = { "$([int] $_ * 10 + 1)" } }
        @{ Before = '1.50'; After = '2.50'; Change = { $_ + 1 } }
        @{ Before = "5`n"; After = '6'; Change = { $_ + 1 } }
        @{ Before = '99999999999999999999'; After = '100000000000000000000'; Change = { $_ + 1 } }
        @{ Before = '5'; After = '51'; Change = { $_ + '1' } }
        @{ Before = '5'; After = '51'; Change = { "${_}1" } }
        @{ Before = '5'; After = '5,6'; Change = { $_ + ',' + 6 } }
        @{ Before = '5'; After = '5-rc'; Change = { $_ + $suffix } }
        @{ Before = '007'; After = '007'; Change = { Write-Output $_ } }
        @{ Before = '1.10'; After = '10'; Change = { $_.Split('.')[1] } }
    ) {
        $one, $digit, $suffix = 1, '1', '-rc'
        Set-KvKey number $Before
        Update-KvKey number $Change 3>&1 | Should -BeNullOrEmpty
        (Get-KvKey number).Value | Should -BeExactly $After
    }

    It 'calculates with its default' {
        (Update-KvKey unborn { $_ + 1 } -Default 5 -PassThru).Value | Should -Be 6
    }

    It 'writes nothing if {<_>} could mean a number or text' -ForEach @(
        { $_ + 1 + $_.Length }, { Add-One $_ }, { $_.Trim() + 1 }, { $row = @{ Value = $_ }; $row.Value + 1 }, { $_ + (Get-Random 9) }
    ) {
        function Add-One($Number) { $Number + 1 }
        $change = $_
        Set-KvKey number 5
        { Update-KvKey number $change } | Should-FailOnce KvArgumentInvalid
        (Get-KvKey number).Value | Should -Be 5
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
