# Tests Sync-KvKey, which updates keys to match files.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    function New-Config([hashtable] $Keys) {
        Remove-Item $TestDrive/config -Recurse -ErrorAction Ignore
        $null = New-Item -ItemType Directory $TestDrive/config
        $Keys.GetEnumerator() | ForEach-Object { $null = New-Item -Force "$TestDrive/config/$($_.Key)" -Value $_.Value }
        "$TestDrive/config"
    }

    function Get-Text([string] $Prefix) { Get-KvKey $Prefix -Prefix | ForEach-Object { "$($_.Key)=$($_.Value)" } }
}

Describe 'Sync-KvKey' {
    BeforeEach {
        Remove-KvKey -From "`0" -Force
        'app/same=1', 'app/db/host=old', 'app/gone=1', 'apple=1' | ForEach-Object { $key, $value = $_ -split '='; Set-KvKey $key $value }
        $config = New-Config @{ same = '1'; 'db/host' = 'new'; more = "2`n" }
        $before = Get-Text *
    }

    It 'shows the differences, and changes nothing' {
        Sync-KvKey $config app/ -WhatIf | ForEach-Object { "$_ $($_.Before.Value) $($_.After.Value)" } | Should -Be 'Changed app/db/host old new', 'Added app/more  2'
        Sync-KvKey $config app/ -WhatIf -Delete | ForEach-Object { "$_" } | Should -Be 'Changed app/db/host', 'Removed app/gone', 'Added app/more'
        Get-Text * | Should -Be $before
    }

    It 'removes other expiring keys only if they are included, and never a claim' {
        $lock = Lock-KvResource app/deploy
        Set-KvKey app/beat up -LeaseId $lock.LeaseId
        Sync-KvKey $config app/ -Delete -PassThru -WarningAction Stop 6> $null | ForEach-Object { "$_" } |
            Should -Be 'Changed app/db/host', 'Removed app/gone', 'Added app/more'
        "$(Sync-KvKey $config app/ -Delete -IncludeLeased -PassThru 6> $null)" | Should -Be 'Removed app/beat'
        $lock.IsHeld | Should -BeTrue
        $lock | Unlock-KvResource -ErrorAction Ignore
    }

    It 'applies them in one transaction, and nothing the second time' {
        Sync-KvKey $config app/ 6>&1 | Should -BeLike '*1 added, 1 changed, 0 removed.'
        Get-Text app | Should -Be 'app/db/host=new', 'app/gone=1', 'app/more=2', 'app/same=1', 'apple=1'
        $written = Sync-KvKey $config app/ -Delete -PassThru 6> $null
        "$written" | Should -Be 'Removed app/gone'
        Get-Text app | Should -Be 'app/db/host=new', 'app/more=2', 'app/same=1', 'apple=1'
        $rows = Get-KvKey app/db/host, app/more
        $rows[0].ModRevision | Should -Be $rows[1].ModRevision
        Sync-KvKey $config app/ -Delete -PassThru 6>&1 | Should -BeLike 'There is nothing to do: all 3 keys*'
    }

    It 'combines several files, which can be piped only without -Delete' {
        Set-Content $TestDrive/a.yaml 'same: 1'
        Set-Content $TestDrive/b.json '{"db":{"host":"old"}}'
        $files = Get-Item $TestDrive/a.yaml, $TestDrive/b.json
        $files | Sync-KvKey -Prefix app/ 6>&1 | Should -BeLike 'There is nothing to do: all 2 keys*'
        { $files | Sync-KvKey -Prefix app/ -Delete } | Should -Throw 'With -Delete, name the files in -Path.*'
        "$(Sync-KvKey $files.FullName app/ -Delete -PassThru 6> $null)" | Should -Be 'Removed app/gone'
    }

    It 'uses the value from the last file with a key, and names this file' {
        Set-Content $TestDrive/base.yaml "host: a`nport: 1"
        Set-Content $TestDrive/production.yaml 'host: b'
        $review = Sync-KvKey $TestDrive/base.yaml, $TestDrive/production.yaml ov -WhatIf
        $review | ForEach-Object { "$_ $($_.After.Value) $(Split-Path -Leaf $_.Source)" } | Should -Be 'Added ov/host b production.yaml', 'Added ov/port 1 base.yaml'
        $review | Out-String -Width 80 | Should -BeLike '*ov/host*production.yaml*b*ov/port*base.yaml*1*'
        Sync-KvKey $TestDrive/base.yaml, $TestDrive/production.yaml ov 6> $null
        Get-Text ov | Should -Be 'ov/host=b', 'ov/port=1'
        Sync-KvKey $TestDrive/production.yaml, $TestDrive/base.yaml ov -PassThru 6> $null | ForEach-Object After | ForEach-Object Value | Should -Be 'a'
    }

    It 'reads an export with its full keys' {
        $null = Export-KvKey $TestDrive/all.jsonl -Prefix app/ -Force
        Sync-KvKey $TestDrive/all.jsonl app/ -Delete 6>&1 | Should -BeLike 'There is nothing to do*'
        { Sync-KvKey $TestDrive/all.jsonl other/ } | Should -Throw -ErrorId 'KvExportInvalid*'
    }

    It 'never removes keys because of <what>' -ForEach @(
        @{ what = 'an empty folder'; file = 'none/'; text = $null; prefix = 'app/' }
        @{ what = 'an empty file'; file = 'none.yaml'; text = ''; prefix = 'app/' }
        @{ what = 'a table without rows'; file = 'none.csv'; text = 'key,value'; prefix = 'app/' }
        @{ what = 'a file that is not there'; file = 'missing.yaml'; text = $null; prefix = 'app/' }
        @{ what = 'an empty prefix'; file = 'one.yaml'; text = 'a: 1'; prefix = '' }
        @{ what = 'half a name'; file = 'one.yaml'; text = 'a: 1'; prefix = 'app' }
    ) {
        if ($null -ne $text) { Set-Content $TestDrive/$file $text }
        elseif ($file -like '*/') { $null = New-Item -ItemType Directory $TestDrive/$file }
        { Sync-KvKey $TestDrive/$file $prefix -Delete } | Should -Throw -ErrorId 'Kv*'
        Get-Text * | Should -Be $before
    }

    It 'writes more than a transaction takes in one revision' {
        Set-Content $TestDrive/many.csv (@('key,value') + (1..300 | ForEach-Object { "$_,$_" }))
        Sync-KvKey $TestDrive/many.csv many/ 6> $null
        $rows = Get-KvKey many/ -Prefix
        $rows | Should -HaveCount 300
        $rows | Group-Object ModRevision | ForEach-Object Count | Should -Be 300
        Set-Content $TestDrive/large.csv (@('key,value') + (1..5 | ForEach-Object { "$_," + 'x' * 700KB }))
        Sync-KvKey $TestDrive/large.csv large/ 6> $null
        Get-KvKey large/ -Prefix | Group-Object ModRevision | ForEach-Object Count | Should -Be 5
    }

    It 'does not overwrite changes of other clients' {
        Set-Content $TestDrive/many.csv (@('key,value') + (100..299 | ForEach-Object { "$_,ours" }))
        # The question is asked after the keys were read, and before they are written.
        $write = { Sync-KvKey $TestDrive/many.csv many/ -Verbose 4>&1 | ForEach-Object { Set-KvKey many/250 theirs } }
        $write | Should -Throw -ErrorId 'KvConflict*' -ExpectedMessage "*key 'many/250'*Nothing was written*"
        (Get-KvKey many/ -Prefix).Value | Should -Be 'theirs'
        Sync-KvKey $TestDrive/many.csv many/ 6>&1 | Should -BeLike '*199 added, 1 changed, 0 removed.'
    }
}

Describe 'Sync-KvKey -SourcePrefix' -Tag Extended {
    BeforeEach {
        Remove-KvKey -From "`0" -Force
        'staging/same=1', 'staging/db/host=new', 'staging/more=2', 'staging-old/a=1', 'prod/same=1', 'prod/db/host=old', 'prod/gone=1' |
            ForEach-Object { $key, $value = $_ -split '='; Set-KvKey $key $value }
        $before = Get-Text prod/
    }

    It 'shows the differences, and writes them in one revision' {
        Sync-KvKey -SourcePrefix staging prod -WhatIf | ForEach-Object { "$_ $($_.After) $($_.File)" } |
            Should -Be 'Changed prod/db/host new staging/', 'Added prod/more 2 staging/'
        Get-Text prod/ | Should -Be $before
        Sync-KvKey -SourcePrefix staging/ prod/ -Delete 6> $null
        Get-Text prod/ | Should -Be 'prod/db/host=new', 'prod/more=2', 'prod/same=1'
        Get-KvChange prod/ | Select-Object -First 1 | Undo-KvChange 6> $null
        Get-Text prod/ | Should -Be $before
    }

    It 'applies a plan with the reviewed values, unless the destination has changed' {
        $null = Sync-KvKey -SourcePrefix staging/ prod/ -Delete -OutPlan $TestDrive/stale.plan 6> $null
        Set-KvKey prod/same 1
        { Sync-KvKey -Plan $TestDrive/stale.plan } | Should -Throw -ErrorId 'KvConflict*'
        $null = Sync-KvKey -SourcePrefix staging/ prod/ -Delete -OutPlan $TestDrive/a.plan 6> $null
        Set-KvKey staging/more unreviewed
        Sync-KvKey -Plan $TestDrive/a.plan 6> $null
        Get-Text prod/ | Should -Be 'prod/db/host=new', 'prod/more=2', 'prod/same=1'
    }

    It 'does not mix a shorter list with the stored one' {
        'staging/l/0/a', 'prod/l/0/a', 'prod/l/1/a' | ForEach-Object { Set-KvKey $_ 1 }
        { Sync-KvKey -SourcePrefix staging/ prod/ } | Should -Throw "*'prod/l/1/a'*-Delete*" -ErrorId 'KvConflict*'
    }

    It 'copies expiring keys only on request, and never a claim' {
        $lock = Lock-KvResource staging/deploy
        Set-KvKey staging/beat up -LeaseId $lock.LeaseId
        (Sync-KvKey -SourcePrefix staging/ prod/ -WhatIf).Key | Should -Be prod/db/host, prod/more
        (Sync-KvKey -SourcePrefix staging/ prod/ -IncludeLeased -PassThru 6> $null).Key | Should -Be prod/beat, prod/db/host, prod/more
        (Get-KvKey prod/beat).LeaseId | Should -Be 0
        $lock | Unlock-KvResource
    }

    It 'never replaces or removes a password because of a secret' {
        'staging/password', 'prod/password', 'staging/gone' | ForEach-Object { Set-KvKey $_ (ConvertTo-SecureString $_ -AsPlainText -Force) }
        { Sync-KvKey -SourcePrefix staging/ prod/ } | Should -Throw '*-ExcludeSecrets*' -ErrorId 'KvKeyIsSecret*'
        (Sync-KvKey -SourcePrefix staging/ prod/ -Delete -ExcludeSecrets -PassThru 6> $null).Key | Should -Be prod/db/host, prod/more
    }

    It 'refuses <why>' -ForEach @(
        @{ why = '*has no keys*'; run = { Sync-KvKey -SourcePrefix typo/ prod/ } }
        @{ why = '*overlap*'; run = { Sync-KvKey -SourcePrefix prod/db/ prod/ -Delete } }
        @{ why = '*overlap*'; run = { Sync-KvKey -SourcePrefix prod/ prod/copy/ } }
        @{ why = '*needs a -Prefix*'; run = { Sync-KvKey -SourcePrefix staging/ } }
        @{ why = '-Format is for files*'; run = { Sync-KvKey -SourcePrefix staging/ prod/ -Format Json } }
        @{ why = '*one source prefix*'; run = { 'SourcePrefix', 'staging/', 'staging-old/' | ConvertFrom-Csv | Sync-KvKey -Prefix prod/ } }
    ) {
        $run | Should -Throw $why -ErrorId 'Kv*'
        Get-Text prod/ | Should -Be $before
    }
}
