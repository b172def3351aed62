# Tests that commands on a drive change exactly the keys that they name.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $endpoints = (Connect-SpecCluster).Endpoint
    $null = Connect-KvCluster $endpoints -Drive kv -Prefix app/

    # Replaces all keys. The value of each key is its original path, so that a spec can follow the key.
    function Reset-Keys {
        Remove-KvKey * -Force
        $args | ForEach-Object { [pscustomobject]@{ Key = "app/$_"; Value = $_ } } | Set-KvKey
    }

    function Get-State { (Get-KvKey | ForEach-Object { "$($_.Key -replace '^app/')=$($_.Value)" }) -join ' ' }
}

AfterAll { Get-KvConnection | Disconnect-KvCluster }

Describe 'An object as a path' -Tag Extended {
    BeforeEach {
        Reset-Keys logs/today logs/old/1
        $null = New-Item $TestDrive/app/logs/today -Force
        Push-Location $TestDrive
    }

    AfterEach {
        Pop-Location
        Test-Path $TestDrive/app/logs/today | Should -BeTrue
    }

    It 'converts to its path if it is an item of a drive' {
        Get-ChildItem kv:/logs | ForEach-Object { "$_" } | Should -BeExactly kv:/logs/old/, kv:/logs/today
        "$(Get-Item kv:/)" | Should -BeExactly kv:/
    }

    It 'means its key and no file if it comes from Get-KvKey: <_>' -ForEach @(
        { $key | Remove-Item }, { Remove-Item $key.PSPath }, { Remove-KvKey $key }, { Remove-KvKey "$key" }
        { Remove-KvKey -LiteralKey $key }
        { [Management.Automation.PSSerializer]::Deserialize([Management.Automation.PSSerializer]::Serialize($key)) | Remove-KvKey }
        { [Management.Automation.PSSerializer]::Deserialize([Management.Automation.PSSerializer]::Serialize($key)) | Remove-Item }
    ) {
        $key = Get-KvKey app/logs/today
        & $_
        Get-State | Should -BeExactly 'logs/old/1=logs/old/1'
    }

    It 'converts to its key if it comes from Get-KvKey' {
        "backup/$(Get-KvKey app/logs/today)" | Should -BeExactly backup/app/logs/today
        Get-KvKey app/ -Prefix | Where-Object { $_ -notlike 'app/logs/to*' } | Remove-KvKey
        Get-State | Should -BeExactly 'logs/today=logs/today'
    }

    It 'means the same key from the location <_>' -ForEach '.', 'kv:/', 'kv:/logs', 'Env:' {
        $items = Get-ChildItem kv:/logs
        Set-Location $_
        Get-Content (Join-Path $items[0] 1), (Join-Path $items[0].PSPath 1) | Should -BeExactly logs/old/1, logs/old/1
        foreach ($item in $items) { Remove-Item $item -Recurse }
        Get-State | Should -BeNullOrEmpty
    }

    It 'keeps its meaning after its drive gets another prefix' {
        $null = Connect-KvCluster $endpoints -Drive other -Prefix app/logs/ -NoDefault
        $item = Get-Item other:/today
        $null = Connect-KvCluster $endpoints -Drive other -Prefix web/ -NoDefault
        Get-Content $item | Should -BeExactly logs/today
    }

    It 'is a key for item cmdlets if it is piped from Get-KvKey' {
        Get-KvKey app/logs/today | Get-Content | Should -BeExactly logs/today
        Get-KvKey app/logs/today | Copy-Item -Destination kv:/copy
        Get-KvKey app/logs/ -Prefix | Remove-Item
        Get-State | Should -BeExactly 'copy=logs/today'
    }

    It 'never includes the folder of the same name if it is piped from Get-KvKey' {
        Set-KvKey app/logs own
        Get-KvKey app/logs | Remove-Item -Recurse
        Get-State | Should -BeExactly 'logs/old/1=logs/old/1 logs/today=logs/today'
    }

    It 'never includes the key of the same name if it is a folder' {
        'logs', 'logs.txt' | ForEach-Object { Set-KvKey app/$_ own }
        Get-ChildItem kv:/ | Where-Object PSIsContainer | Remove-Item -Recurse
        Get-State | Should -BeExactly 'logs=own logs.txt=own'
    }

    It 'never includes the folder of the same name if it is a listed key' {
        Set-KvKey app/logs own
        $key = Get-ChildItem kv:/ | Where-Object { -not $_.PSIsContainer }
        (Get-Item $key.PSParentPath).KeyPrefix | Should -BeExactly app/
        $key | Move-Item -Destination kv:/moved/
        Get-State | Should -BeExactly 'logs/old/1=logs/old/1 logs/today=logs/today moved/logs=own'
    }

    It 'adds no column to the exports of keys' {
        $key = Get-KvKey app/logs/today
        "$($key | ConvertTo-Csv) $($key | ConvertTo-Json) $($key | Select-Object *)" | Should -Not -Match PSPath
    }
}

Describe 'An item of a drive as a key' -Tag Extended {
    BeforeEach {
        Reset-Keys a dir/b
        $item, $folder = Get-ChildItem kv:/
    }

    It 'stands for its whole key' {
        Set-KvKey $item new
        (Get-KvKey -LiteralKey $item, $item).Value | Should -BeExactly new, new
        (Get-KvKey $folder -Prefix).Key, ($folder | Get-KvKey -Prefix).Key | Should -BeExactly app/dir/b, app/dir/b
        Copy-KvKey app/dir/b $item -Force
        Remove-KvKey $folder -Prefix -Force
        Get-State | Should -BeExactly 'a=dir/b'
    }

    It 'is accepted by every parameter that takes a key' {
        $missing = foreach ($command in Get-Command -Module Kv -CommandType Cmdlet) {
            $command.Parameters.Values | Where-Object { $_.ParameterType -in [string], [string[]] } |
                Where-Object { $_.Name -match '^(Key|LiteralKey|LockKey|Prefix)$' -or $_.Attributes.Type.Name -eq 'KvKeyCompleter' } |
                Where-Object { -not ($_.Attributes.TypeId.Name -match '^(Key|Name)TransformationAttribute$') } |
                ForEach-Object { "$command -$($_.Name)" }
        }
        $missing | Should -BeNullOrEmpty
    }
}

Describe 'Copying and moving' -Tag Extended {
    It 'puts items into a destination that ends with a slash: <_>' -ForEach @(
        { Move-Item kv:/jobs/* kv:/archive/ -Force }
        { Move-Item kv:/jobs/1, kv:/jobs/0, kv:/jobs/2 kv:\archive\ }
        { Get-ChildItem kv:/jobs | Move-Item -Destination kv:/archive/ }
        { Copy-Item kv:/jobs/* kv:/archive/ -Recurse; Remove-Item kv:/jobs -Recurse }
    ) {
        Reset-Keys jobs/0/x jobs/1 jobs/2/x
        & $_
        Get-State | Should -BeExactly 'archive/0/x=jobs/0/x archive/1=jobs/1 archive/2/x=jobs/2/x'
    }

    It 'does not let one item overwrite another: <_>' -ForEach @(
        { Move-Item kv:/*/x kv:/new -Force }
        { Move-Item kv:/*/x kv:/new }
        { Move-Item kv:/a/x, kv:/b/x kv:/new/ -Force }
        { Get-Item kv:/*/x | Move-Item -Destination kv:/new -Force }
        { Get-KvKey | ForEach-Object { if ($_.Key -like '*/a/*') { $_ } else { $_ } } | Move-Item -Destination kv:/new -Force }
        { try { Copy-Item kv:/*/x kv:/new -Force } finally { Remove-Item kv:/a/x } }
    ) {
        Reset-Keys a/x b/x
        $_ | Should -Throw '*earlier item*slash.'
        Get-State | Should -Match '^b/x=b/x new(/x)?=a/x$'
    }

    It 'does not rename several items to one name' {
        Reset-Keys a b
        { Get-ChildItem kv:/ | Rename-Item -NewName c -Force } | Should-FailOnce KvConflict
        Get-State | Should -BeExactly 'b=b c=a'
    }

    It 'does not rename a piped item over a later item' {
        Reset-Keys 1 2
        { Get-ChildItem kv:/ | Rename-Item -NewName { [int] $_.Name + 1 } -Force -ErrorAction Continue } | Should-FailOnce KvConflict
        Get-State | Should -BeExactly '1=1 3=2'
    }

    It 'lets a later command overwrite a key with -Force' {
        Reset-Keys a b c d
        foreach ($name in 'a', 'b') { Move-Item kv:/$name kv:/live -Force }
        Get-Item kv:/c | Move-Item -Destination kv:/live -Force
        { Get-Item kv:/d | Move-Item -Destination kv:/live -Force } | Should -Throw '*pass a path*'
        Move-Item kv:/d kv:/live -Force
        foreach ($round in 1, 2) {
            Set-Content kv:/next $round
            Get-Item kv:/next | Move-Item -Destination kv:/live -Force
        }
        Get-State | Should -BeExactly 'live=2'
    }

    It 'changes nothing for <Command>' -ForEach @(
        @{ ErrorId = 'KvNameInvalid'; Command = { Move-Item kv:/a kv:/a/a -Force } }
        @{ ErrorId = 'KvNameInvalid'; Command = { Move-Item kv:/a kv:/a/ -Force } }
        @{ ErrorId = 'KvNameInvalid'; Command = { Move-Item kv:/ kv:/new/ -Force } }
        @{ ErrorId = 'KvNameInvalid'; Command = { Rename-Item kv:/ new } }
        @{ ErrorId = 'KvNameInvalid'; Command = { Rename-Item kv:/a/x .. } }
        @{ ErrorId = 'KvConflict'; Command = { Move-Item kv:/a/a kv:/ -Force } }
        @{ ErrorId = 'KvConflict'; Command = { Move-Item kv:/a/x kv:/a -Force } }
        @{ ErrorId = 'KvKeyNotFound'; Command = { Set-Content kv:/ value } }
        @{ ErrorId = 'KvKeyNotFound'; Command = { Set-Content kv:/a/ value } }
        @{ ErrorId = 'KvKeyNotFound'; Command = { Clear-Item kv:/a } }
    ) {
        Reset-Keys a/x a/a/x a/a/a/x
        $before = Get-State
        $Command | Should-FailOnce $ErrorId
        Get-State | Should -BeExactly $before
    }

    It 'moves no part of a large folder if its last key has a conflict' {
        $names = 10..50 | ForEach-Object { "from/$_" }
        Reset-Keys to/from/50 @names
        { Move-Item kv:/from kv:/to } | Should-FailOnce KvConflict
        Get-KvKey app/from/ -Prefix -CountOnly | Should -Be 41
    }
}

Describe 'Filters' -Tag Extended {
    BeforeEach { Reset-Keys dev/a.txt dev/password dev/sub/b.txt dev/sub/password }

    It 'select what <Command> writes' -ForEach @(
        @{ Written = 'a.txt sub/b.txt'; Command = { Get-ChildItem kv:/dev | Copy-Item -Destination kv:/prod/ -Recurse -Exclude password } }
        @{ Written = 'a.txt sub/b.txt'; Command = { Get-ChildItem kv:/dev | Copy-Item -Destination kv:/prod/ -Recurse -Include *.txt } }
        @{ Written = 'a.txt sub/b.txt'; Command = { Get-ChildItem kv:/dev | Move-Item -Destination kv:/prod/ -Exclude password } }
        @{ Written = 'a.txt sub/b.txt'; Command = { Copy-Item kv:/dev kv:/prod -Recurse -Filter *.txt } }
        @{ Written = 'a.txt password'; Command = { Copy-Item kv:/dev kv:/prod -Recurse -Exclude sub } }
        @{ Written = 'a.txt'; Command = { Copy-Item kv:/dev/a.txt, kv:/dev/password kv:/prod/ -Exclude password } }
        @{ Written = 'a.txt'; Command = { Move-Item kv:/dev/a.txt, kv:/dev/password kv:/prod/ -Include *.txt } }
        @{ Written = 'a.txt'; Command = { Set-Item kv:/prod/a.txt, kv:/prod/password 1 -Exclude password } }
        @{ Written = 'a.txt'; Command = { Set-Content kv:/prod/a.txt 1 -Exclude password } }
        @{ Written = 'a.txt'; Command = { Set-Content -LiteralPath kv:/prod/a.txt, kv:/prod/password 1 -Exclude password } }
    ) {
        & $Command
        "$((Get-KvKey app/prod/ -Prefix).Key -replace '^app/prod/')" | Should -BeExactly $Written
    }

    It 'select what <Command> removes' -ForEach @(
        @{ Left = 'password sub/password'; Command = { Remove-Item kv:/dev -Recurse -Filter *.txt } }
        @{ Left = 'password sub/password'; Command = { Remove-Item kv:/dev/* -Recurse -Filter *.txt } }
        @{ Left = 'password sub/password'; Command = { Remove-Item kv:/dev -Recurse -Exclude password } }
        @{ Left = 'password sub/password'; Command = { Get-KvKey | Remove-Item -Exclude password } }
        @{ Left = 'password sub/b.txt sub/password'; Command = { Remove-Item kv:/dev/a* -Include *.txt, password } }
    ) {
        & $Command
        "$((Get-KvKey).Key -replace '^app/dev/')" | Should -BeExactly $Left
    }

    It 'select what <Command> finds' -ForEach @(
        @{ Found = 'a.txt'; Command = { Get-Item kv:/dev/a.txt, kv:/dev/password -Exclude password } }
        @{ Found = 'a.txt'; Command = { Get-Item -LiteralPath kv:/dev/a.txt, kv:/dev/password -Include *.txt } }
        @{ Found = 'a.txt b.txt'; Command = { Get-ChildItem kv:/ *.TXT -Recurse } }
        @{ Found = 'dev'; Command = { Get-ChildItem kv:/ -Exclude other } }
        @{ Found = ''; Command = { Get-ChildItem kv:/missing/* } }
    ) {
        "$((& $Command).Name)" | Should -BeExactly $Found
    }

    It 'do not make a plain name case-insensitive' {
        Set-KvKey app/dev/Password upper
        Remove-Item kv:/dev/Password -Exclude other
        Test-KvKey app/dev/Password, app/dev/password | Should -Be $false, $true
    }

    It 'remove a key that is also a folder' {
        Set-KvKey app/dev own
        Remove-Item kv:/dev -Recurse -Exclude other
        Get-State | Should -BeNullOrEmpty
    }
}

Describe 'A wildcard' -Tag Extended {
    It 'can be a set of characters' {
        Reset-Keys w/a1 w/b1 w/c1
        (Get-Item 'kv:/w/[ab]*').Name | Should -BeExactly a1, b1
    }

    It 'matches only keys in <_>' -ForEach @(
        { Set-Content kv:/* '' }, { Set-Item kv:/* '' }, { Clear-Item kv:/* }
    ) {
        Reset-Keys a dir/b
        & $_
        Get-State | Should -BeExactly 'a= dir/b=dir/b'
    }
}

Describe 'The keys of locks and tasks' -Tag Extended {
    BeforeAll { $null = New-PSDrive all KvStore '' }

    BeforeEach {
        Reset-Keys deploy/plain
        $null = Lock-KvResource app/deploy -Owner job -TimeToLive 1h
        $held = Get-KvKey app/deploy/ -Prefix | Where-Object LeaseId
        # The name of this claim does not contain its lease, so only its value identifies it.
        Set-KvKey app/deploy/moved $held.Value -TimeToLive 1h
        $claims = $held.Key, 'app/deploy/moved'
        Set-KvKey app/deploy/expiring 1 -TimeToLive 1h
        Set-KvKey kv-tasks/nightly/record 1
    }

    AfterEach { Remove-KvKey -LiteralKey ($claims + 'kv-tasks/nightly/record') -ErrorAction Ignore }

    It 'are not removed by <_>' -ForEach @(
        { Remove-Item kv:/deploy/*, all:/kv-tasks/*/* }
        { Remove-Item kv:/*/*, all:/kv-tasks/*/record }
        { Get-ChildItem kv:/deploy, all:/kv-tasks/nightly | Remove-Item }
        { Get-ChildItem all:/ -Recurse | Where-Object { -not $_.PSIsContainer } | Remove-Item }
        { Get-ChildItem kv:/deploy -Name | ForEach-Object { Remove-Item kv:/deploy/$_ } }
    ) {
        & $_
        (Get-KvKey app/*, kv-tasks/*).Key | Should -BeExactly ($claims + 'kv-tasks/nightly/record')
    }

    It 'are reached by their exact paths' {
        $claims | ForEach-Object { Remove-Item all:/$_ }
        Remove-Item all:/kv-tasks/nightly/record -Exclude other
        (Get-KvKey app/*, kv-tasks/*).Key | Should -BeExactly app/deploy/expiring, app/deploy/plain
    }
}

Describe 'A drive with the prefix <_>' -Tag Extended -ForEach '/', '/registry', 'a:b/', 'a//' {
    BeforeAll {
        $key = ($_ -replace '/$') + '/x'
        Remove-KvKey * -Force
        Set-KvKey $key found
        $null = New-PSDrive first KvStore $_
    }

    AfterAll { Remove-PSDrive first }

    It 'lists its piped root' { (Get-Item first:/ | Get-ChildItem).Key | Should -BeExactly $key }

    It 'can be copied by its root or its path' {
        $null = New-PSDrive second KvStore (Get-PSDrive first).Root
        $null = New-PSDrive third KvStore first:/
        Get-Content second:/x, third:/x | Should -BeExactly found, found
    }
}

Describe 'A path that cannot be read' -Tag Extended {
    It 'is named in the error if it is missing' {
        { Get-ChildItem kv:/typo } | Should -Throw "*'kv:/typo'*" -ErrorId 'PathNotFound,*'
        { Get-ChildItem kv:/typo/key -Recurse } | Should -Throw "*'kv:?typo*" -ErrorId 'PathNotFound,*'
        { Get-ChildItem kv:/typo -Name } | Should-FailOnce PathNotFound
    }

    It 'is not a folder because of its trailing slash' {
        Test-Path kv:/typo/ -PathType Container | Should -BeFalse
    }

    It 'is not reported as missing by <_>' -ForEach @(
        { Get-Item $path }, { Get-Content $path }, { Get-ChildItem $path }, { Remove-Item $path }, { Set-Content $path 1 }
        { Rename-Item $path b }, { Test-Path $path }, { $path | Test-Path }
    ) {
        Reset-Keys a
        $path = (Get-Item kv:/a).PSPath
        Get-KvConnection | Disconnect-KvCluster
        try { $_ | Should -Throw '*no open connection*' }
        finally { $null = Connect-KvCluster $endpoints -Drive kv -Prefix app/ }
    }
}
