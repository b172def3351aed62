# Tests that a command is one revision, plans, and the records of revisions.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    $PSDefaultParameterValues['Sync-KvKey:InformationAction'] = 'Ignore'
    $PSDefaultParameterValues['Undo-KvChange:InformationAction'] = 'Ignore'

    function New-Settings([string[]] $Lines) {
        Set-Content $TestDrive/app.env $Lines
        "$TestDrive/app.env"
    }

    function Get-Text([string] $Prefix = 'app/') { Get-KvKey $Prefix -Prefix | ForEach-Object { "$($_.Key)=$($_.Value)" } }

    function Get-Revision { (Invoke-KvTransaction -Then (New-KvOperation Get none)).Revision }
}

AfterAll { 'Sync-KvKey', 'Undo-KvChange' | ForEach-Object { $PSDefaultParameterValues.Remove("${_}:InformationAction") } }

Describe 'A command with many keys' -Tag Extended {
    BeforeEach {
        Remove-KvKey * -Force
        $file = New-Settings (1..300 | ForEach-Object { "k$_=1" })
        $null = Import-KvKey $file -Prefix app/
        $other = New-Settings (101..400 | ForEach-Object { "k$_=2" })
        $start = Get-Revision
    }

    It 'is one revision, with its comment: <_>' -ForEach @(
        { Sync-KvKey $other app/ -Delete -Comment why }
        { Import-KvKey $other -Prefix app/ -Comment why }
        { Import-KvKey $other -Prefix new/ -IfAbsent -Comment why }
        { Copy-KvKey app/ new/ -Prefix -Comment why }
        { Rename-KvKey app/ app/old/ -Prefix -Comment why }
        { Get-KvKey app/ -Prefix | Rename-KvKey -Destination { "x$($_.Key)" } -Comment why }
        { Remove-KvKey app/k*? -Force -Comment why }
    ) {
        $null = & $_
        Get-Revision | Should -Be ($start + 1)
        $change = Get-KvChange | Select-Object -First 1
        $change.Revision, $change.Comment | Should -Be ($start + 1), why
        $change.Keys.Count | Should -BeGreaterOrEqual 300
    }

    It 'is one revision on a drive, and as a restore' {
        $null = New-PSDrive changes KvStore ''
        Move-Item changes:/app changes:/moved
        Get-Revision | Should -Be ($start + 1)
        Restore-KvKey app/ -Revision $start -Confirm:$false 6> $null
        Get-Revision | Should -Be ($start + 2)
        Get-Text | Should -HaveCount 300
    }

    It 'writes nothing if one key is refused: <Command>' -ForEach @(
        @{ Id = 'KvConflict'; Command = { Copy-KvKey app/ taken/ -Prefix } }
        @{ Id = 'KvConflict'; Command = { Rename-KvKey app/ taken/ -Prefix -WhatIf } }
        @{ Id = 'KvConflict'; Command = { 'app/k1', 'app/k2' | Rename-KvKey -Destination one } }
        @{ Id = 'KvConflict'; Command = { Rename-KvKey app/ app/k2* -Prefix -NonAtomic -Force } }
        @{ Id = 'KvKeyNotFound'; Command = { 'app/k1', 'none' | Copy-KvKey -Destination { "$_.old" } } }
        @{ Id = 'KvRequestTooLarge'; Command = { Import-KvKey $large -Prefix app/ } }
        @{ Id = 'KvRequestTooLarge'; Command = { Import-KvKey $large -Prefix app/ -NonAtomic } }
        @{ Id = 'KvRequestTooLarge'; Command = { Sync-KvKey $large app/ -WhatIf } }
    ) {
        Set-KvKey taken/k299 mine
        $large = New-Settings 'a=1', "z=$('x' * 2MB)"
        $Command | Should-FailOnce $Id
        Get-Revision | Should -Be ($start + 1)
    }

    It 'is not blocked by a heartbeat that takes a new lease each time' {
        $earlier = (Set-KvKey app/beat 1 -TimeToLive 1h -PassThru).ModRevision
        Set-KvKey app/k1 bad
        Set-KvKey app/beat 1 -TimeToLive 1h
        Restore-KvKey app/ -Revision $earlier -Confirm:$false -Verbose 4>&1 6> $null |
            Where-Object { "$_" -like 'Update the keys*' } | ForEach-Object { Set-KvKey app/beat 1 -TimeToLive 1h }
        (Get-KvKey app/beat).Version | Should -Be 4
        (Get-KvKey app/k1).Value | Should -Be 1
    }

    It 'does not empty the store for a drive path with an unset variable' {
        $null = New-PSDrive whole KvStore ''
        { Remove-Item "whole:/$null" -Recurse } | Should -Throw '*add /* to the path*' -ErrorId 'KvArgumentInvalid*'
        Get-Revision | Should -Be $start
    }

    It 'fails if nothing is piped to a key' {
        Set-Content $TestDrive/empty.txt '' -NoNewline
        { Get-Content $TestDrive/empty.txt -Raw | Set-KvKey app/k1 } | Should -Throw 'No value was piped*'
    }

    It 'moves keys into their own folder without losing one' {
        Set-KvKey app/app/k1 inner
        Rename-KvKey app/ app/app/ -Prefix
        (Get-KvKey app/app/k1, app/app/app/k1).Value | Should -Be 1, inner
        Get-Text | Should -HaveCount 301
    }

    It 'names the limit, and takes several revisions only if that is allowed' -Tag Extended {
        $huge = New-Settings (1..100001 | ForEach-Object { "k$_=1" })
        { Sync-KvKey $huge huge/ } | Should -Throw '*100001 keys*100000*Nothing was written*-NonAtomic*'
        Get-Revision | Should -Be $start
        Sync-KvKey $huge huge/ -NonAtomic
        Get-Revision | Should -BeGreaterThan ($start + 1)
        Get-KvKey huge/ -Prefix -CountOnly | Should -Be 100001
        Remove-KvKey huge/ -Prefix -Force
    }
}

Describe 'A change of more than 4 MiB' -Tag Extended {
    BeforeAll { $null = New-PSDrive large KvStore '' -Scope Global }
    AfterAll { Remove-PSDrive large }

    BeforeEach {
        Remove-KvKey * -Force
        $file = New-Settings (1..5 | ForEach-Object { "k$_=$('x' * 900KB)" })
        $null = Import-KvKey $file -Prefix app/ -Large
        $start = Get-Revision
    }

    It 'names both ways out, and is one revision with -Large: <_>' -ForEach @(
        { Sync-KvKey $file new/ @args }
        { Rename-KvKey app/ new/ -Prefix @args }
        { Get-KvChange app/ | Select-Object -First 1 | Undo-KvChange @args }
        { Copy-Item large:/app large:/new -Recurse @args }
        { Move-Item large:/app large:/new @args }
        { Rename-Item large:/app new @args }
    ) {
        $command = $_
        { & $command } |
            Should -Throw '*4 MiB*Nothing was written*-NonAtomic*-Large*' -ErrorId 'KvRequestTooLarge*'
        Get-Revision | Should -Be $start
        & $command -Large
        Get-Revision | Should -Be ($start + 1)
    }

    It 'is split by the size of the previous values, which an import does not read' {
        $small = New-Settings (1..5 | ForEach-Object { "k$_=1" })
        { Import-KvKey $small -Prefix app/ -WhatIf } | Should -Throw -ErrorId 'KvRequestTooLarge*'
        $null = Import-KvKey $small -Prefix app/ -NonAtomic
        Get-KvKey app/ -Prefix | Group-Object ModRevision | ForEach-Object Count | Should -Be 2, 2, 1
    }

    It 'keeps its permission in a plan' {
        { Sync-KvKey $file new/ -OutPlan $TestDrive/large.plan } | Should -Throw -ErrorId 'KvRequestTooLarge*'
        $split = Sync-KvKey $file new/ -OutPlan $TestDrive/split.plan -NonAtomic
        $large = Sync-KvKey $file new/ -OutPlan $TestDrive/large.plan -Large
        $large[0].Digest | Should -Not -Be $split[0].Digest
        { Sync-KvKey -Plan $TestDrive/split.plan } | Should -Throw -ErrorId 'KvRequestTooLarge*'
        Sync-KvKey -Plan $TestDrive/large.plan
        Get-Revision | Should -Be ($start + 1)
    }

    It 'needs no permission if it removes a folder, also with many keys that it names' {
        $null = Import-KvKey (New-Settings (1..200 | ForEach-Object { "k0$_=1" })) -Prefix app/
        Remove-KvKey app/k*? -Force
        Get-Revision | Should -Be ($start + 2)
        Get-Text | Should -BeNullOrEmpty
    }

    It 'needs no permission if a new claim makes a removal name every key' {
        $lease = New-KvLease 1h
        $claim = 'app/k3/{0:x}' -f $lease.Id
        # The message is written after the keys were read, and before they are removed.
        Remove-KvKey app/ -Prefix -Force -Verbose 4>&1 | ForEach-Object {
            if (-not (Test-KvKey $claim)) { Set-KvKey $claim '' -LeaseId $lease.Id }
        }
        Get-Revision | Should -Be ($start + 2)
        (Get-KvKey app/ -Prefix).Key | Should -Be $claim
        Remove-KvKey $claim
    }
}

Describe 'A plan' {
    BeforeEach {
        Remove-KvKey * -Force
        $null = Import-KvKey (New-Settings 'a=1', 'b=1', 'gone=1') -Prefix app/
        $plan = "$TestDrive/app.plan"
        $shown = Sync-KvKey (New-Settings 'a=1', 'b=2', 'c=3') app/ -Delete -OutPlan $plan
    }

    It 'applies what it has shown, once, whatever the file says now' {
        "$shown" | Should -Be 'Changed app/b Added app/c Removed app/gone'
        Get-Text | Should -Be app/a=1, app/b=1, app/gone=1
        $null = New-Settings 'a=9'
        Set-KvKey other 1
        "$(Sync-KvKey -Plan $plan -WhatIf)" | Should -Be "$shown"
        Use-KvLock app/deploy { Sync-KvKey -Plan $plan }
        Get-Text | Should -Be app/a=1, app/b=2, app/c=3
        $done = Get-Revision
        Sync-KvKey -Plan $plan
        Get-Revision | Should -Be $done
    }

    It 'fails and names the key after: <Change>' -ForEach @(
        @{ Key = 'app/kill'; Change = { Set-KvKey app/kill on } }
        @{ Key = 'app/c'; Change = { Set-KvKey app/c on -TimeToLive 1h } }
        @{ Key = 'app/c'; Change = { Set-KvKey app/c on; Remove-KvKey app/c } }
        @{ Key = 'app/a'; Change = { Set-KvKey app/a 5 } }
        @{ Key = 'app/a'; Change = { Remove-KvKey app/a } }
        @{ Key = 'app/b'; Change = { Set-KvKey app/b 2 } }
    ) {
        & $Change
        $before = Get-Text
        $failure = { Sync-KvKey -Plan $plan } |
            Should -Throw "*'$Key'*Nothing was written*" -ErrorId 'KvConflict*' -PassThru
        $failure.Exception.RecommendedAction | Should -BeLike '*-OutPlan*'
        Get-Text | Should -Be $before
    }

    It 'ignores expiring keys that it does not write' {
        Set-KvKey app/beat 1 -TimeToLive 1h
        $null = Sync-KvKey $TestDrive/app.env app/ -Delete -OutPlan $plan
        Set-KvKey app/beat 2 -TimeToLive 1h
        Set-KvKey app/pulse 1 -TimeToLive 1h
        Sync-KvKey -Plan $plan
        Get-Text | Should -Be app/a=1, app/b=2, app/beat=2, app/c=3, app/pulse=1
    }

    It 'that only adds a key cannot be applied again after its undo' {
        $null = Sync-KvKey (New-Settings 'new=1') app/ -OutPlan $plan
        Sync-KvKey -Plan $plan
        Get-KvChange app/ | Select-Object -First 1 | Undo-KvChange
        { Sync-KvKey -Plan $plan } | Should -Throw "*'app/new' has changed*" -ErrorId 'KvConflict*'
    }

    It 'shows its digest, can require it, and reports that it was applied' {
        $digest = $shown[0].Digest
        $saved = Sync-KvKey $TestDrive/app.env app/ -Delete -OutPlan $plan -InformationAction Continue 6>&1
        "$saved" | Should -BeLike "*Saved the plan $digest for *"
        foreach ($wrong in '0123456789abcdef', '', $null) {
            { Sync-KvKey -Plan $plan -Digest $wrong } | Should -Throw "*has the digest $digest*"
        }

        $applied = Sync-KvKey -Plan $plan -Digest $digest -InformationAction Continue 6>&1
        "$applied" | Should -BeLike "Applied the plan $digest to *: 1 added, 1 changed, 1 removed."
    }

    It 'has another digest after a value in its file was edited' {
        (Get-Content $plan) -replace '"value":"Mw=="', '"value":"NA=="' | Set-Content $plan
        { Sync-KvKey -Plan $plan -Digest $shown[0].Digest } | Should -Throw '*is not the reviewed plan*'
    }

    It 'keeps its comment, and does not replace its source' {
        $null = Sync-KvKey $TestDrive/app.env app/ -OutPlan $plan -Comment reviewed
        Sync-KvKey -Plan $plan
        (Get-KvChange app/ | Select-Object -First 1).Comment | Should -Be reviewed
        { Sync-KvKey $TestDrive/app.env app/ -OutPlan $TestDrive/app.env } | Should -Throw '*its source file*'
    }

    It 'fails in another cluster, and for another file' {
        (Get-Content $plan) -replace '"clusterId":"\d+"', '"clusterId":"7"' | Set-Content $plan
        { Sync-KvKey -Plan $plan } | Should -Throw '*is for cluster 7,*' -ErrorId 'KvConflict*'
        { Sync-KvKey -Plan $TestDrive/app.env } | Should -Throw '*is not a plan*'
    }
}

Describe 'Sync-KvKey with piped keys' -Tag Extended {
    BeforeEach {
        Remove-KvKey * -Force
        $null = Import-KvKey (New-Settings 'a=1', 'b=1') -Prefix app/
        $keys = Get-KvKey app/ -Prefix
        Sync-KvKey (New-Settings 'b=2', 'c=3') app/ -Delete
    }

    It 'takes an expiring key only with -IncludeLeased, and makes it permanent' {
        Set-KvKey app/beat 1 -TimeToLive 1h
        { Get-KvKey app/ -Prefix | Sync-KvKey -Prefix app/ } | Should -Throw '*app/beat*-IncludeLeased*'
        Get-KvKey app/ -Prefix | Sync-KvKey -Prefix app/ -IncludeLeased
        (Get-KvKey app/beat).LeaseId | Should -Be 0
    }

    It 'takes a missing key as optional only with -ErrorAction Ignore' {
        Get-KvKey app/b, app/missing -ErrorAction Ignore | Sync-KvKey -Prefix app/ -Delete
        Get-Text | Should -Be app/b=2
    }

    It 'makes the prefix equal to them' {
        $keys | Sync-KvKey -Prefix app/ -Delete -Connection $connection
        Get-Text | Should -Be app/a=1, app/b=1
    }

    It 'writes nothing if the keys are incomplete: <_>' -ForEach @(
        { @() | Sync-KvKey -Prefix app/ -Delete }
        { Get-KvKey app/b -KeysOnly | Sync-KvKey -Prefix app/ -Delete }
        { Get-KvKey app/b -Revision 9000000000 -ErrorAction SilentlyContinue | Sync-KvKey -Prefix app/ }
        { Get-KvKey app/b, app/missing -ErrorAction SilentlyContinue | Sync-KvKey -Prefix app/ -Delete }
        { 'app/b', 'app/missing' | ForEach-Object { Get-KvKey $_ -ErrorAction Continue } | Sync-KvKey -Prefix app/ -Delete }
        { $keys | Sync-KvKey -Prefix other/ -Delete }
    ) {
        $_ | Should -Throw
        Get-KvKey app/missing -ErrorAction SilentlyContinue | Should -BeNullOrEmpty
        Get-Text * | Should -Be app/b=2, app/c=3
    }
}

Describe 'The table of differences' -Tag Extended {
    It 'masks <Key> = <Value>: <IsMasked>' -ForEach @(
        @{ Key = 'db/Password'; Value = 'hunter2'; IsMasked = $true }
        @{ Key = 'STRIPE_API_KEY'; Value = 'hunter2'; IsMasked = $true }
        @{ Key = 'ConnectionStrings/Main'; Value = 'hunter2'; IsMasked = $true }
        @{ Key = 'db/url'; Value = 'postgres://app:hunter2@db/shop'; IsMasked = $true }
        @{ Key = 'all.json'; Value = '{"Smtp": {"Password": "hunter2"}}'; IsMasked = $true }
        @{ Key = 'vault/value/db'; Value = '{"Value":"hunter2","Type":"String"}'; IsMasked = $true }
        @{ Key = 'Storage/MasterKey'; Value = 'hunter2'; IsMasked = $true }
        @{ Key = 'AdminPass'; Value = 'hunter2'; IsMasked = $true }
        @{ Key = 'DB_PW'; Value = 'hunter2'; IsMasked = $true }
        @{ Key = 'headers/Authorization'; Value = 'Basic hunter2'; IsMasked = $true }
        @{ Key = 'blob/url'; Value = 'https://store/c?sv=1&sig=hunter2'; IsMasked = $true }
        @{ Key = 'Tls/Pfx'; Value = 'hunter2'; IsMasked = $true }
        @{ Key = 'cache/bypass'; Value = 'hunter2'; IsMasked = $false }
        @{ Key = 'keyboard/layout'; Value = 'hunter2'; IsMasked = $false }
        @{ Key = 'db/url'; Value = 'https://hunter2:8080/a@b'; IsMasked = $false }
    ) {
        Remove-KvKey * -Force
        $before = Get-Revision
        Set-KvKey $Key $Value
        $difference = Compare-KvRevision $before
        ($difference | Out-String -Width 200).Contains('hunter2') | Should -Be (-not $IsMasked)
        $difference.After.Value | Should -Be $Value
    }

    It 'shows <Value> for a key with a suspicious name as <Shown> in every column' -ForEach @(
        @{ Value = 'False'; Shown = 'False' }
        @{ Value = '86400'; Shown = '86400' }
        @{ Value = '123456'; Shown = '********' }
    ) {
        $before = Get-Revision
        Set-KvKey PasswordPolicy/Setting $Value
        $difference = Compare-KvRevision $before
        $difference.AfterText, "$($difference.After)", $difference.After.ValueText | Should -Be $Shown, $Shown, $Shown
    }

    It 'shows all plain values with -ShowValue' {
        $before = (Set-KvKey db/Password old -PassThru).ModRevision
        Set-KvKey db/Password hunter2
        Set-Content "$TestDrive/shown.json" '{ "Password": "new" }'
        (Compare-KvRevision $before -ShowValue).AfterText | Should -Be hunter2
        $differences = @(
            Sync-KvKey "$TestDrive/shown.json" db/ -WhatIf -ShowValue
            Restore-KvKey db/Password -Revision $before -WhatIf -ShowValue
            Get-KvChange db/ | Select-Object -First 1 | Undo-KvChange -WhatIf -ShowValue)
        $differences.BeforeText | Should -Be hunter2, hunter2, hunter2
    }
}

Describe 'The records of changes' -Tag Extended {
    BeforeEach {
        $folder = "r$(Get-Revision)/"
        Set-KvKey "${folder}a" 1 -Comment "first $([char] 228)`nline"
        Set-KvKey outside 1
        Sync-KvKey (New-Settings 'b=2', 'c=3') $folder -Delete -Comment second
    }

    It 'list a folder newest first, without claims on locks' {
        Use-KvLock "${folder}deploy" { }
        $changes = Get-KvChange $folder
        $changes.Comment | Should -Be second, "first $([char] 228)`nline"
        $changes[0].Keys | Should -Be "${folder}a", "${folder}b", "${folder}c"
        $changes[0].Changes[0].PreviousValue | Should -Be 1
        $changes[0].Time | Should -BeOfType datetime
        $changes | Out-String -Width 200 | Should -BeLike '*Comment*second*'
    }

    It 'are in the history of a deleted key' {
        $history = Get-KvKeyHistory "${folder}a"
        $history.Type | Should -Be Put, Delete
        $history.Comment | Should -Be "first $([char] 228)`nline", second
        $history | Out-String -Width 200 | Should -BeLike '*Comment*second*'
    }

    It 'have the comment of: <_>' -ForEach @(
        { Update-KvKey "${folder}b" { $_ + 1 } -Comment why }
        { Remove-KvKey "${folder}b" -Comment why }
        { Get-KvKey $folder -Prefix | Set-KvKey -Value 7 -Comment why }
        { Invoke-KvTransaction -Then (New-KvOperation Put "${folder}b" 7) -Comment why }
    ) {
        $null = & $_
        (Get-KvChange $folder | Select-Object -First 1).Comment | Should -Be why
    }

    It 'are undone beyond the listed folder only with -Force' {
        Rename-KvKey $folder "new$folder" -Prefix
        $change = Get-KvChange "new$folder" | Select-Object -First 1
        { $change | Undo-KvChange } | Should -Throw "*not listed, such as '${folder}b'*add -Force*"
        $change | Undo-KvChange -Force
        Get-Text $folder | Should -Be "${folder}b=2", "${folder}c=3"
        Get-Text "new$folder" | Should -BeNullOrEmpty
        (Get-KvChange $folder | Select-Object -First 1).Comment | Should -BeLike 'Undo revision *'
    }

    It 'are not undone if they concern only keys with a lease' {
        Set-KvKey "${folder}instance" up -TimeToLive 1h
        { Get-KvChange $folder | Select-Object -First 1 | Undo-KvChange } | Should -Throw '*only keys with a lease*'
        Test-KvKey "${folder}instance" | Should -BeTrue
    }

    It 'are undone without the keys whose lease has ended' {
        $lease = New-KvLease 1h
        Set-KvKey "${folder}instance" up -LeaseId $lease.LeaseId
        Remove-KvKey $folder -Prefix -Force
        $lease | Remove-KvLease
        Get-KvChange $folder | Select-Object -First 1 | Undo-KvChange
        Get-Text $folder | Should -Be "${folder}b=2", "${folder}c=3"
    }

    It 'are undone to an absent key if its earlier lease has ended' {
        $lease = New-KvLease 1h
        Set-KvKey "${folder}instance" up -LeaseId $lease.LeaseId
        Sync-KvKey (New-Settings 'b=9', 'instance=down') $folder -IncludeLeased
        $lease | Remove-KvLease
        Get-KvChange $folder | Select-Object -First 1 | Undo-KvChange
        Get-Text $folder | Should -Be "${folder}b=2", "${folder}c=3"
    }

    It 'are undone a second time only with -Force' {
        $rollback = { Get-KvChange $folder | Select-Object -First 1 | Undo-KvChange -Comment mine @args }
        & $rollback
        $rollback | Should -Throw '*is itself the undo of revision*add -Force*'
        Get-Text $folder | Should -Be "${folder}a=1"
        & $rollback -Force
        Get-Text $folder | Should -Be "${folder}b=2", "${folder}c=3"
    }

    It 'show a pipeline as one change among the writes of others, and undo all of it' {
        1..300 | ForEach-Object {
            if ($_ % 100 -eq 0) { Set-KvKey "${folder}other" $_ }
            [pscustomobject] @{ Key = "${folder}k$($_ % 290)"; Value = $_ }
        } | Set-KvKey -Comment piped
        $changes = Get-KvChange $folder | Select-Object -First 5
        $changes.Comment | Should -Be piped, '', '', '', second
        $changes[0].Keys | Should -HaveCount 290
        $changes[0].FirstRevision | Should -BeLessThan $changes[3].Revision
        $changes[0] | Undo-KvChange
        Get-Text $folder | Should -Be "${folder}b=2", "${folder}c=3", "${folder}other=300"
    }

    It 'refuse to undo the start of a pipeline that has continued in another folder' {
        "${folder}b", 'outside' | Remove-KvKey
        $change = Get-KvChange $folder | Select-Object -First 1
        { $change | Undo-KvChange } | Should -Throw "*such as 'outside'*"
        $change | Undo-KvChange -Force
        Test-KvKey "${folder}b", outside | Should -Be $true, $true
    }

    It 'refuse to undo a pipeline if another client has written between its writes of one key' {
        1, 2 | ForEach-Object {
            Set-KvKey "${folder}b" other
            [pscustomobject] @{ Key = "${folder}b"; Value = $_ }
        } | Set-KvKey
        { Get-KvChange $folder | Select-Object -First 1 | Undo-KvChange } | Should -Throw "*'${folder}b' has changed*"
    }

    It 'do not link a pipeline to the revision of another client if its first key is absent' {
        "${folder}none", "${folder}b" | Remove-KvKey -ErrorAction Ignore
        (Get-KvChange $folder | Select-Object -First 1).Keys | Should -Be "${folder}b"
    }

    It 'are not silently undone if none is selected' {
        { Get-KvChange $folder | Where-Object Comment -EQ mistyped | Undo-KvChange } |
            Should -Throw 'No change was piped*' -ErrorId 'KvArgumentInvalid*'
    }

    It 'are not silently empty for a folder without its slash' {
        { Get-KvChange $folder.TrimEnd('/') } | Should-FailOnce KvKeyNotFound
    }

    It 'are not undone if their keys have changed since, or if all are piped' {
        $last = Get-KvChange $folder | Select-Object -First 1
        { Get-KvChange $folder | Undo-KvChange } | Should -Throw '*All 2 listed changes*add -Force*'
        Set-KvKey "${folder}c" 4
        $failure = { $last | Undo-KvChange } | Should -Throw "*'${folder}c'*" -ErrorId 'KvConflict*' -PassThru
        $failure.Exception.RecommendedAction | Should -BeLike '*Restore-KvKey*'
        Get-Text $folder | Should -Be "${folder}b=2", "${folder}c=4"
    }
}
