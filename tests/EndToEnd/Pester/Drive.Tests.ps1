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

Describe 'A new drive' -Tag Extended {
    BeforeAll {
        $endpoints = (Get-KvConnection -Default).Endpoint

        filter ConvertTo-Row([string] $Folder) { [pscustomobject]@{ Key = "root/$Folder/$_"; Value = $_ } }
        function Get-Count([string] $Prefix) { Get-KvKey "root/$Prefix" -Prefix -CountOnly }
        function Get-CurrentPath { (Get-Location).Path.Replace([IO.Path]::DirectorySeparatorChar, [char] '/') }
    }

    BeforeEach {
        $connection = Connect-KvCluster $endpoints -Drive kv -Prefix root/
        Remove-KvKey root -Prefix -Force
        Push-Location
    }

    AfterEach {
        Pop-Location
        Get-KvConnection | Disconnect-KvCluster
    }

    It 'lists each key and folder once' {
        1..250 | ConvertTo-Row big | Set-KvKey
        'big', 'a', 'z/y/x' | ForEach-Object { Set-KvKey root/$_ 1 }
        $items = Get-ChildItem kv:/
        $items.PSChildName | Should -BeExactly a, big, big, z
        $items.PSIsContainer | Should -Be $false, $false, $true, $true
        $items[0].Value, $items[2].KeyPrefix, $items[2].Name | Should -BeExactly '1', root/big/, big
        Get-ChildItem kv:\big | Should -HaveCount 250
        Get-ChildItem kv:/z/y -Name | Should -BeExactly x
        $all = Get-ChildItem kv:/ -Recurse
        $all | Should -HaveCount 256
        $all[-3..-1].PSChildName | Should -BeExactly z, y, x
        (Get-Item kv:/big/1*)[0, 1].Key | Should -BeExactly root/big/1, root/big/10
    }

    It 'creates, sets, clears and removes an item' {
        (New-Item kv:/made -ItemType Key -Value v1).Value | Should -BeExactly v1
        { New-Item kv:/made -ItemType Key -Value v2 } | Should-FailOnce KvConflict
        { New-Item kv:/dir -ItemType Directory } | Should-FailOnce KvFolderNotStored
        (Get-KvKey root/made).Value | Should -BeExactly v1
        Set-Item kv:/made v3
        Get-Item kv:/made | ForEach-Object { $_.Value, $_.Version } | Should -BeExactly v3, 2
        Clear-Item kv:/made
        ${kv:made} | Should -BeExactly ''
        ${kv:made} = 'by variable'
        Get-Item kv:/made | ForEach-Object { $_.Value, $_.Version } | Should -BeExactly 'by variable', 4
        Test-Path kv:/made | Should -BeTrue
        Remove-Item kv:/made
        Test-Path kv:/made | Should -BeExactly $false
        { Get-Item kv:/made } | Should -Throw
    }

    It 'writes lines or bytes as one value' {
        ('a', 'b'), 'c' | Set-Content kv:/c
        ${kv:c} | Should -BeExactly "a`nb`nc"
        (Get-KvKey root/c).Version | Should -Be 1
        Add-Content kv:/c '!'
        Get-Content kv:/c | Should -BeExactly "a`nb`nc`n!"
        Set-Content kv:/c ([byte[]](0, 255, 7))
        (Get-KvKey root/c).GetValueBytes() | Should -Be 0, 255, 7
    }

    It 'writes a key with the name of a folder' {
        Set-KvKey root/only/below 1
        "${kv:only}" | Should -BeExactly ''
        ${kv:only} = 'now a key'
        ${kv:only} | Should -BeExactly 'now a key'
    }

    It 'copies, moves, renames and removes whole folders' {
        1..70 | ConvertTo-Row from/in | Set-KvKey
        Set-KvKey root/from top
        Set-KvKey root/box/x 1
        Copy-Item kv:/from kv:/copy -Recurse
        (Get-Count from), (Get-Count copy) | Should -Be 71, 71
        Move-Item kv:/copy kv:/box
        (Get-Count copy), (Get-Count box/) | Should -Be 0, 72
        ${kv:box/copy/in/70} | Should -Be '70'
        Rename-Item kv:/box/copy renamed
        (Get-Count box/copy), (Get-Count box/renamed) | Should -Be 0, 71
        Remove-Item kv:/from -Recurse
        Get-Count from | Should -Be 0
    }

    It 'overwrites no key without -Force' {
        Set-KvKey root/one 1
        Set-KvKey root/two 2
        { Rename-Item kv:/one two } | Should-FailOnce KvConflict
        ${kv:two} | Should -Be '2'
    }

    It 'does not include the key that equals its prefix without the slash' {
        Set-KvKey root outside
        Set-KvKey root/box/x inside
        Remove-Item kv:/ -Recurse
        Remove-Item kv:/ -Recurse -Exclude other
        Get-Count '' | Should -Be 0
        (Get-KvKey root).Value | Should -BeExactly outside
    }

    It 'finds unusual keys under the paths that it shows' {
        $names = 'star*and?[x]', 'co:lon', 'back\slash', 'per%41cent%', 'double//slash', 'ends/', '/begins', '..',
            './.', "tab`tand space ", "$([char] 0xfc)n$([char] 0xef)$([char] 0x2713)", "bytes$([char] 0xdcff)$([char] 0xdc80)",
            [char]::ConvertFromUtf32(0x1f4a9), '%kv1-1.0'
        foreach ($name in $names) {
            Set-KvKey "root/odd/$name" found -WarningAction Ignore
            $item = Get-ChildItem kv:/odd -Recurse | Where-Object -Not PSIsContainer
            $item.Key | Should -BeExactly "root/odd/$name"
            (Get-Item $item.PSPath).Value | Should -BeExactly found
            Get-Content -LiteralPath $item.PSPath | Should -BeExactly found
            Remove-Item $item.PSPath
            Get-ChildItem kv:/ -Recurse | Should -BeNullOrEmpty
        }
    }

    It 'can be the current location' {
        Set-KvKey root/a/b/c here
        Set-Location kv:/a
        (Get-Item b/c).Value | Should -BeExactly here
        Set-Location b
        (Get-CurrentPath), (Get-Item c).Value | Should -BeExactly kv:/a/b, here
        Set-Location ..
        Get-CurrentPath | Should -BeExactly kv:/a
        { Set-Location nothing } | Should -Throw
    }

    It 'can have a prefix of several folders' {
        $null = Connect-KvCluster $endpoints -Drive kv -Prefix root/a/b/
        Set-Content kv:/c/d/e 1
        (Get-KvKey root/ -Prefix).Key | Should -Be root/a/b/c/d/e
        (Get-Item kv:/c/*/e).Value | Should -Be '1'
        Set-Location kv:/c/d
        Get-Content e | Should -Be '1'
        Set-Location ../..
        (Get-CurrentPath), (Get-ChildItem).Name | Should -BeExactly kv:/, c
        Remove-Item c -Recurse -Force
        Get-Count | Should -Be 0
    }

    Context 'with the prefix <Prefix>' -ForEach @(
        @{ Prefix = 'root/'; Folders = 'c/', 'c/d/', 'roots/' }
        @{ Prefix = 'root/a/'; Folders = 'c/', 'c/d/', 'root/', 'root/ab/' }
    ) {
        BeforeEach {
            $null = Connect-KvCluster $endpoints -Drive kv -Prefix $Prefix
            foreach ($folder in $Folders + '') { Set-KvKey "$Prefix${folder}x" "${folder}x" }
        }

        It 'resolves absolute and relative paths in every folder' {
            (Get-PSDrive kv).Root | Should -BeExactly $Prefix.TrimEnd('/')
            (Get-Item kv:/).PSParentPath | Should -BeNullOrEmpty
            foreach ($folder in $Folders) {
                Set-Location "kv:/$folder"
                Get-CurrentPath | Should -BeExactly "kv:/$folder".TrimEnd('/')
                foreach ($path in "kv:/${folder}x", "kv:/${folder}x*".Replace('/', '\'), 'x', './x*') {
                    Get-Content $path | Should -BeExactly "${folder}x"
                }
                Resolve-Path ../x -Relative | Should -BeExactly ../x
                Get-Content ../x | Should -BeExactly ($folder -replace '\w+/$', 'x')
            }
        }

        It 'accepts items and relative paths' {
            Set-Location kv:/
            if ($PSVersionTable.PSVersion -ge '7.4') {
                Resolve-Path kv:/c/x -Relative -RelativeBasePath kv:/ | Should -BeExactly ./c/x
            }
            Remove-Item (Get-Item x)
            Move-Item c/x (Get-Item .)
            (Get-KvKey "${Prefix}x").Value | Should -BeExactly c/x
        }

        It 'accepts the output of Convert-Path as a path and as a key' {
            $converted = Convert-Path kv:/c/x
            (Get-KvKey $converted).Key | Should -BeExactly "${Prefix}c/x"
            (Get-KvKey "$(Convert-Path kv:/c)/" -Prefix).Key | Should -BeExactly "${Prefix}c/d/x", "${Prefix}c/x"
            Get-KvKey "$(Convert-Path kv:/x)/" -Prefix | Should -BeNullOrEmpty
            (Get-KvKey "$(Get-KvKey "${Prefix}c/x" | Split-Path)/d/x").Value | Should -BeExactly c/d/x
            Set-Location kv:/c/d
            Get-Content $converted | Should -BeExactly c/x
        }

        It 'treats a folder that is named like the prefix as any other folder' {
            Set-KvKey "$Prefix${Prefix}x" twin
            Get-Content "kv:/r?$($Prefix.Substring(2))x" | Should -BeExactly twin
            Set-Content "kv:/${Prefix}x" changed
            Get-Content "kv:/${Prefix}x", kv:/x | Should -BeExactly changed, x
            Set-Location "kv:/$Prefix"
            Get-Content * | Should -BeExactly changed
            Get-Content ../x | Should -BeExactly ($Prefix -replace '\w+/$', 'x')

            Set-Location kv:/
            (Get-Item * -Exclude root).KeyPrefix | Should -Not -Contain "${Prefix}root/"
            Rename-Item "kv:/$Prefix" renamed
            (Get-KvKey "$Prefix*renamed/*").Value | Should -BeExactly changed
            Get-Count | Should -Be ($Folders.Count + 2)
        }

        It 'is not emptied by kv:/<Prefix><_>' -ForEach '', '.', '*' {
            $path = "kv:/$Prefix$_"
            Set-KvKey "$Prefix${Prefix}x" twin
            Remove-Item $path -Recurse
            Test-KvKey "$Prefix${Prefix}x" | Should -BeFalse
            Remove-Item $path -Recurse -ErrorAction Ignore
            Get-Count | Should -Be ($Folders.Count + 1)

            # The drive of a new connection has never had such a folder.
            $null = Connect-KvCluster $endpoints -Drive fresh -Prefix $Prefix
            Remove-Item "fresh:/$Prefix$_" -Recurse -ErrorAction Ignore
            Get-Count | Should -Be ($Folders.Count + 1)
        }

        It 'stays in a folder named like the prefix after emptying it: <_>' -ForEach @(
            { Remove-Item "kv:/$Prefix" -Recurse -Exclude other }
            { $items = Get-ChildItem "kv:/$Prefix"; 1, 2 | ForEach-Object { $items | Remove-Item -Recurse -ErrorAction Ignore } }
            { $item = Get-Item "kv:/$Prefix"; 1, 2 | ForEach-Object { Remove-Item $item -Recurse -ErrorAction Ignore } }
            { 1, 2 | ForEach-Object { Remove-Item "kv:/%72$($Prefix.Substring(1))" -Recurse -ErrorAction Ignore } }
            { Remove-Item "kv:/${Prefix}c", "kv:/$Prefix*" -Recurse }
            { Get-ChildItem kv:/ -Recurse | Where-Object Value -EQ twin | Remove-Item; Remove-Item "kv:/$Prefix*" -Recurse }
            { Set-Location "kv:/$Prefix"; 1, 2 | ForEach-Object { Remove-Item * -Recurse } }
        ) {
            Set-KvKey "$Prefix${Prefix}c" twin
            & $_
            Test-KvKey "$Prefix${Prefix}c" | Should -BeFalse
            Get-Count | Should -Be ($Folders.Count + 1)
        }

        It 'filters a key that is named like the prefix by that name' {
            $twin = "$Prefix$Prefix".TrimEnd('/')
            $name = $twin.Split('/')[-1]
            $path = "kv:/$($Prefix.TrimEnd('/') -replace '\w+$', '*')"
            $cases = @{ Filter = @{ Include = $name }; Matches = $true },
                @{ Filter = @{ Exclude = $name }; Matches = $false },
                @{ Filter = @{ Include = '%*' }; Matches = $false },
                @{ Filter = @{ Exclude = '%*' }; Matches = $true }
            foreach ($case in $cases) {
                $filter = $case.Filter
                Set-KvKey $twin twin
                (Get-ChildItem $path -Recurse @filter).Name -contains $name | Should -Be $case.Matches
                (Get-ChildItem $path -Name @filter) -contains $name | Should -Be $case.Matches
                (Get-Item $path @filter).PSChildName -contains $name | Should -Be $case.Matches
                Remove-Item $path -Recurse @filter
                Test-KvKey $twin | Should -Be (-not $case.Matches)
            }
        }

        It 'does not accept whole keys if a key is named like the prefix' {
            Set-KvKey "$Prefix$Prefix".TrimEnd('/') twin
            Remove-Item "kv:/${Prefix}x*"
            Test-Path kv:/x | Should -BeTrue
        }

        It 'removes nothing for a path outside the drive' {
            { Remove-Item kv:/../missing -Recurse -Force -ErrorAction Continue } | Should -Throw '*outside the drive*'
            Get-Count | Should -Be ($Folders.Count + 1)
        }
    }

    It 'applies -Include and -Exclude to wildcards' {
        foreach ($name in 'a1', 'a2', 'b/c') { Set-KvKey "root/$name" 1 }
        (Get-Item kv:/* -Include a* -Exclude *2).Key | Should -BeExactly root/a1
        (Get-Item kv:/a* -Include $null, * -Exclude $null, *2).Key | Should -BeExactly root/a1
        (Get-ChildItem kv:/b* -Recurse -Include c).Key | Should -BeExactly root/b/c
    }

    It 'reports a mistyped path but no emptied folder with -<_>' -ForEach 'Include', 'Exclude' {
        $filter = @{ $_ = if ($_ -eq 'Include') { '*' } else { 'other' } }
        foreach ($name in 'a/b', 'a/b/c', 'a/d/e') { Set-KvKey "root/$name" 1 }
        { Remove-Item kv:/a, kv:/typo -Recurse @filter } | Should-FailOnce PathNotFound
        Get-Count | Should -Be 0
    }

    It 'refuses a path outside a drive without a prefix' {
        $null = Connect-KvCluster $endpoints -Drive kv
        { Get-Item kv:/root/../../missing -ErrorAction Continue } | Should -Throw '*outside the drive*'
    }

    It 'does not take its prefix from the current location' {
        Set-KvKey root/a/x 1
        Set-Location kv:/a
        $null = Connect-KvCluster $endpoints -Drive whole
        Get-ChildItem whole:/ -Name | Should -Contain root
    }

    It 'copies all keys of a drive without a prefix into a folder' {
        Set-KvKey root/x 1
        $null = Connect-KvCluster $endpoints -Drive kv
        Copy-Item kv:/ kv:/root/copy -Recurse
        (Get-KvKey root/copy/root/x).Value | Should -Be '1'
    }

    It 'needs an unused name' {
        { Connect-KvCluster $endpoints -Drive Variable } | Should -Throw -ErrorId 'DriveAlreadyExists,*'
        { Connect-KvCluster $endpoints -Prefix a/ } | Should-FailOnce KvParameterConflict
    }

    It 'is removed with its connection' {
        $null = New-PSDrive all KvStore '' -Scope Global
        Set-KvKey root/x 1
        (Get-Item all:/root/x).Value | Should -Be '1'
        Disconnect-KvCluster
        Get-PSDrive -PSProvider KvStore | Should -BeNullOrEmpty
        { Get-Item kv:/x } | Should -Throw
    }

    It 'is taken over by a second connection' {
        Set-KvKey root/in/x 1
        Set-Location kv:/in
        $null = Connect-KvCluster $endpoints -Drive kv -Prefix root/
        Disconnect-KvCluster $connection
        (Get-Item x).Value | Should -Be '1'

        # Another prefix creates a new drive, and the location becomes its root.
        $null = Connect-KvCluster $endpoints -Drive kv -Prefix root/in/
        (Get-CurrentPath), (Get-Item x).Value | Should -BeExactly kv:/, '1'
    }
}
