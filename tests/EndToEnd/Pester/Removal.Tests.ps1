# Tests that removing many keys leaves Kv's own keys, at any size of the folder.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    function Get-Revision { (Invoke-KvTransaction -Then (New-KvOperation Get none)).Revision }

    function Add-Key([string] $Prefix, [int] $Count) {
        1..$Count | ForEach-Object { [pscustomobject] @{ Key = "$Prefix$_"; Value = $_ } } | Set-KvKey @args
    }
}

Describe 'Removing a folder with a lock' -Tag Extended {
    BeforeEach {
        Add-Key deploy/0 300
        Add-Key deploy/z 300
        $held = Lock-KvResource deploy
    }

    AfterEach { $held | Unlock-KvResource -ErrorAction Ignore }

    It 'takes one revision with <_> expiring keys, and returns the removed keys' -ForEach 3, 200 {
        Add-Key deploy/beats/ $_ -TimeToLive 1h
        $before = Get-Revision
        $removed = Remove-KvKey deploy/ -Prefix -Force -PassThru
        Get-Revision | Should -Be ($before + 1)
        $removed | Should -HaveCount (600 + $_)
        $removed[0].Value | Should -Be 1
        (Get-KvKey deploy/ -Prefix).Key | Should -Be $held.LockKey
    }

    It 'leaves a claim that was created after the plan' {
        $later = @{}
        Remove-KvKey deploy/ -Prefix -Force -Verbose 4>&1 | Where-Object { "$_" -like 'Performing*' } |
            ForEach-Object { $later.Lock = Lock-KvResource deploy/z2 }
        (Get-KvKey deploy/ -Prefix).Key | Should -Be $held.LockKey, $later.Lock.LockKey
        $later.Lock | Unlock-KvResource
    }

    It 'leaves the claim in a pipeline: <_>' -ForEach @(
        { Get-KvKey deploy/ -Prefix | Select-Object -Skip 298 -First 5 | Remove-KvKey }
        { Get-KvKey deploy/ -Prefix | Select-Object -Skip 298 -First 5 | Remove-Item }
    ) {
        & $_
        Get-KvKey deploy/ -Prefix -CountOnly | Should -Be 597
        $held.IsHeld | Should -BeTrue
    }

    It 'still removes the claim by its exact name: <_>' -ForEach @(
        { Remove-KvKey $held.LockKey }
        { Get-KvKey $held.LockKey | Remove-KvKey }
    ) {
        & $_
        Test-KvKey $held.LockKey | Should -BeFalse
    }
}

Describe 'Removing piped keys' -Tag Extended {
    BeforeEach {
        Add-Key piped/ 300
        $names = 1..300 | ForEach-Object { "piped/$_" }
    }

    It 'takes fewer revisions than keys, which are undone together' {
        $before = Get-Revision
        $names | Remove-KvKey
        Get-KvKey piped/ -Prefix -CountOnly | Should -Be 0
        Get-Revision | Should -BeLessThan ($before + 300)
        Get-KvChange piped/ | Select-Object -First 1 | Undo-KvChange
        Get-KvKey piped/ -Prefix -CountOnly | Should -Be 300
    }

    It 'reports each absent key, and removes the others' {
        $names[0..99] + 'piped/none', 'piped/1' + $names[100..299] | Remove-KvKey -ErrorAction SilentlyContinue -ErrorVariable absent
        $absent.TargetObject | Should -Be piped/none, piped/1
        Get-KvKey piped/ -Prefix -CountOnly | Should -Be 0
    }

    It 'keeps the order of writes after an absent key' {
        & { 'piped/none', 'piped/1'; Set-KvKey piped/1 new } | Remove-KvKey -ErrorAction Ignore
        (Get-KvKey piped/1).Value | Should -BeExactly new
    }

    It 'removes the keys that it has received before a break' {
        $ErrorActionPreference = 'SilentlyContinue'
        do { 'piped/none', 'piped/1', 'end' | ForEach-Object { if ($_ -eq 'end') { break }; $_ } | Remove-KvKey } while ($false)
        Test-KvKey piped/1 | Should -BeFalse -ErrorAction Stop
    }

    It 'removes no key after an absent one with -ErrorAction Stop' {
        { $names[0..99] + 'piped/none' + $names[100..299] | Remove-KvKey -ErrorAction Stop } | Should -Throw -ErrorId 'KvKeyNotFound*'
        (Get-KvKey piped/ -Prefix).Key | Sort-Object | Should -Be ($names[100..299] | Sort-Object)
    }
}

Describe 'Removing all keys' -Tag Extended {
    It 'leaves only the records of tasks' {
        'a', 'kv-tasks', 'kv-tasks/note', 'kv-tasks/report/record', 'kv-tasks/report/z', 'z' |
            Set-KvKey -Key { $_ } -Value 1
        Remove-KvKey * -Force
        (Get-KvKey *).Key | Should -Be kv-tasks/report/record
    }
}
