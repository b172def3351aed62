# Checks the rules for every command as laws on generated folders. A command may refuse and change nothing, so each law
# also counts the successes. The law for every cmdlet without permission or quorum is in DenialLawTests.cs.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    . "$PSScriptRoot/laws.ps1"
    $null = Connect-SpecCluster
    $folders = 0..5 | ForEach-Object { New-LawFolder $_ }
}

Describe 'Reading keys out and writing them back changes no value, kind or lease' -Tag Extended {
    It 'holds for an export to <_> and a sync' -ForEach 'a.yaml', 'a.json', 'a.toml', 'a.psd1', 'a.csv', 'a.env', 'a.jsonl', 'folder/' {
        $file = "$TestDrive/$_"
        $successes = foreach ($name in $folders.Name) {
            foreach ($withExpiring in $true, $false) {
                Remove-Item $file -Recurse -ErrorAction Ignore
                $before = Get-LawState $name
                Test-LawCommand {
                    Export-KvKey $file -Prefix $name/ -ExcludeSecrets -IncludeLeased:$withExpiring
                    Sync-KvKey $file $name/ -Delete
                }
                Get-LawState $name | Should -BeExactly $before
            }
        }
        ($successes -eq $true).Count | Should -BeGreaterOrEqual 2
    }

    It 'holds for Get-KvKey through <Format> into Set-KvKey' -ForEach @(
        @{ Format = 'CSV'; Save = { $args[0] | Export-Csv $file -Encoding UTF8 -NoTypeInformation; Import-Csv $file -Encoding UTF8 } }
        @{ Format = 'JSON'; Save = { ConvertTo-Json $args[0] | Set-Content $file -Encoding UTF8; (Get-Content $file -Raw | ConvertFrom-Json) } }
        @{ Format = 'CLIXML'; Save = { $args[0] | Export-Clixml $file; Import-Clixml $file } }
    ) {
        $file = "$TestDrive/rows.$Format"
        $successes = foreach ($name in $folders.Name) {
            # The copies have no secret that the cluster could protect from a plain value.
            foreach ($suffix in '', '-copy') {
                $before = Get-LawState $name/
                $rows = & $Save @(Get-KvKey $name/*)
                $isWritten = Test-LawCommand { $rows | Set-KvKey -Key { $_.Key.Replace($name, "$name$suffix") } }
                Get-LawState $name/ | Should -BeExactly $before
                $copies = @(Get-LawState $name-copy/) -replace '-copy/', '/'
                $copies | Where-Object { $_ -cnotin $before } | Should -BeNullOrEmpty
                Remove-KvKey $name-copy/* -Force
                $null = Invoke-KvTransaction (New-KvOperation Remove $name-copy/ -Prefix)
                $isWritten
            }
        }
        ($successes -eq $true).Count | Should -BeGreaterOrEqual 2
    }
}

Describe 'Undoing the last changes gives the values from before them' -Tag Extended {
    It 'holds for <_> changes, one after the other and together' -ForEach (1..4) {
        $count = $_
        $single, $together = (New-LawFolder (10 + $count)), (New-LawFolder ($count - 1))
        foreach ($step in 4..(5 - $count)) {
            Get-KvChange "$($single.Name)/" | Where-Object Comment -EQ $step | Undo-KvChange 6> $null
        }
        Get-KvChange "$($together.Name)/" | Select-Object -First $count | Undo-KvChange 6> $null
        foreach ($folder in $single, $together) {
            Get-LawState $folder.Name | Should -BeExactly $folder.StatesBefore[4 - $count]
        }
    }
}

Describe 'After a successful sync, its file is true and a second sync has nothing to do' -Tag Extended {
    It 'holds for keys' {
        $file = "$TestDrive/settings.yaml"
        $statements = @(
            @{ Text = 'color: red'; Keys = 'color'; Values = 'red' }
            @{ Text = 'hosts: [one]'; Keys = 'hosts/*'; Values = 'one' }
            @{ Text = 'empty: null'; Keys = 'empty'; Values = $null }
            @{ Text = 'db: { password: null }'; Keys = 'db/password'; Values = $null }
            @{ Text = 'leader: node2'; Keys = 'leader'; Values = 'node2' }
        )
        $successes = foreach ($folder in 0, 21, 22, 23 | ForEach-Object { New-LawFolder $_ }) {
            foreach ($statement in $statements) {
                $name, $deletes = $folder.Name, [bool] $folder.Random.Next(2)
                Set-Content $file 'release: 1', $statement.Text
                $before = Get-LawState $name
                if (-not (Test-LawCommand { Sync-KvKey $file $name/ -Delete:$deletes })) {
                    Get-LawState $name | Should -BeExactly $before
                    continue
                }

                Sync-KvKey $file $name/ -Delete:$deletes -PassThru 6> $null | Should -BeNullOrEmpty
                $stored = Invoke-LawKvctl get "$name/$($statement.Keys.TrimEnd('*'))" --prefix | Where-Object { $_ -notlike "$name/*" }
                $stored | Should -Be $statement.Values -Because $statement.Text
                $true
            }
        }
        $successes.Count | Should -BeGreaterOrEqual 10
    }

    It 'holds for access' {
        $file, $random = "$TestDrive/access.yaml", [random]::new($lawSeed)
        $successes = foreach ($round in 1..20) {
            $access = 'Read', 'Write', 'ReadWrite' | Get-Random -SetSeed $random.Next()
            $role = 'shop', 'billing' | Get-Random -SetSeed $random.Next()
            Set-Content $file "roles: { shop: { $($access.ToLower()): [shop/] }, billing: {} }", "users: { root: [root], anna: [$role] }"
            $deletes = $random.Next(3) -eq 0
            if (-not (Test-LawCommand { Sync-KvAccess $file -Delete:$deletes })) { continue }

            Sync-KvAccess $file -Delete:$deletes 6> $null | Should -BeNullOrEmpty
            "$((Get-KvRole shop).Permission.Access)" | Should -Be $access
            (Invoke-LawKvctl user get anna -w json | ConvertFrom-Json).roles | Should -Be $role
            $true
        }
        $successes.Count | Should -BeGreaterOrEqual 5
    }
}

Describe 'A selection gives the same keys' -Tag Extended {
    BeforeDiscovery {
        # Each command returns the keys that $text has selected, and those of -Prefix take the text as a prefix.
        $commands = [ordered] @{
            'Get-KvKey' = { (Get-KvKey $text -Prefix:$isPrefix -ErrorAction Ignore).Key }
            'Test-KvKey' = { if (Test-KvKey $text -Prefix:$isPrefix) { $expected } }
            'Wait-KvKey' = { if ($isPrefix) { $expected } else { try { Wait-KvKey $text -Absent -TimeoutSec 1 } catch [Kv.PowerShell.Errors.KvTimeoutException] { $expected } } }
            'Watch-KvKey' = { Set-KvKey $name~ 1; (Watch-KvKey $text, $name~ -Prefix:$isPrefix -IncludeSnapshot -First ($expected.Count + 1) -TimeoutSec 2m).Key | Select-Object -Unique }
            'Get-KvChange' = { (Get-KvChange $text -Prefix:$isPrefix).Keys }
            'Compare-KvRevision' = { if ($isPrefix) { (Compare-KvRevision $start -Prefix $text).Key } else { $expected } }
            'New-KvOperation' = { (Invoke-KvTransaction (New-KvOperation Get $text -Prefix:$isPrefix)).Result.Row.Key }
            'New-KvCompare' = { if (-not (Invoke-KvTransaction -If (New-KvCompare $text -Prefix:$isPrefix -Absent) (New-KvOperation Get x)).Succeeded) { $expected } }
            'Remove-KvKey' = { (Remove-KvKey $text -Prefix:$isPrefix -Force -PassThru).Key }
            'Restore-KvKey' = { Get-KvKey $name* | Remove-KvKey; (Restore-KvKey $text -Prefix:$isPrefix -Revision $end -PassThru -Confirm:$false 6> $null).Key }
            'Export-KvKey' = {
                $selection = if ($isPrefix) { @{ Prefix = $text } } else { @{ Key = $text } }
                $null = Export-KvKey $TestDrive/selected.jsonl @selection -Force -ExcludeSecrets
                (Get-Content $TestDrive/selected.jsonl | ConvertFrom-Json).key
            }
            'Import-KvKey' = {
                Set-Content $TestDrive/new.env new=1
                $null = Import-KvKey $TestDrive/new.env -Prefix $text
                if (Test-KvKey $name/new) { $expected }
            }
            'Grant-KvPermission' = {
                $null = New-KvRole $name
                Grant-KvPermission $name $text Read -Prefix:$isPrefix
                $granted = (Invoke-LawKvctl role get $name -w json | ConvertFrom-Json).perm
                $bounds = $granted.key, $granted.range_end -ne $null | ForEach-Object { [Text.Encoding]::UTF8.GetString([Convert]::FromBase64String($_)) }
                Invoke-LawKvctl get @($bounds) --keys-only
            }
            'kvctl changes' = { (Invoke-LawKvctl changes $text "--prefix=$isPrefix".ToLower()) -match '^  PUT ' -replace '^  PUT ' }
            'kvctl diff' = { if ($isPrefix) { (Invoke-LawKvctl diff $start --prefix $text) -replace '^\+|\t.*' } else { $expected } }
        }
        $cases = $commands.Keys | ForEach-Object { @{ Command = $_; Select = $commands[$_] } }
    }

    It 'holds for <Command>' -ForEach $cases {
        $successes = foreach ($isPrefix in $false, $true) {
            foreach ($form in '/', '*', '/*') {
                $name = "law-$(New-Guid)"
                $start = (Set-KvKey before 1 -PassThru).ModRevision
                $all = $name, "$name-billing/rate", "$name/color", "$name/db/host"
                $end = (Invoke-KvTransaction @($all | ForEach-Object { New-KvOperation Put $_ 1 })).Revision
                $text, $expected = "$name$form", $all.Where({ $_.StartsWith("$name$form".TrimEnd('*')) })
                try { $selected = & $Select | Where-Object { $_ -and $_ -ne "$name~" } }
                catch { if ("$_" -match 'backtick') { continue } else { throw } }
                $selected | Sort-Object | Should -Be ($expected | Sort-Object) -Because "it selects $form with -Prefix:$isPrefix"
                $true
            }
        }
        $successes.Count | Should -BeGreaterOrEqual 1
    }

    It 'holds for <Command>, which must not reach the neighbour of a folder' -ForEach @(
        @{ Command = 'Clear-KvSecret'; Clear = { Clear-KvSecret $args[0] -Prefix -Confirm:$false } }
        @{ Command = 'kvctl secret clear'; Clear = { Invoke-LawKvctl secret clear --prefix $args[0] } }
    ) {
        $name = "law-$(New-Guid)"
        'old', 'new' | ForEach-Object { Set-KvKey $name/a $_ -Secret; Set-KvKey $name-billing/a $_ -Secret }
        { & $Clear $name } | Should -Throw "*Write '$name/' for the folder*"
        $null = & $Clear $name/
        Invoke-LawKvctl secret clear $name-billing/a | Should -Be 1
        Set-KvKey $name-billing/a newer -Secret
        $null = & $Clear $name*
        Invoke-LawKvctl secret clear $name-billing/a | Should -Be 0
    }
}

Describe 'No output has the text of a secret, and no other value stands in for it' -Tag Extended {
    BeforeAll {
        $name = $folders[0].Name
        Set-KvKey $name/db/password $lawSecret -Secret

        # Returns all that a script prints, including its errors.
        function Get-Printed([string] $Statement) {
            $setup = "`$null = Connect-KvCluster $((Get-KvNode spec-n1).ClientUrl) -Drive kv; `$name = '$name'; `$row = Get-KvKey `$name/db/password"
            Invoke-Script "$setup; `$file = '$TestDrive/printed'; $Statement; 'continued'" -WithMessage | Out-String -Width 10000
        }
    }

    It 'ends a script that uses the value as text: <_>' -ForEach @(
        '"Password=$($row.Value)"'
        'Get-KvKey $name/db/* | ForEach-Object { "$($_.Key)=$($_.Value)" }'
        '"Password=" + $row.Value'
        '"Password={0}" -f $row.Value'
        '[string] $row.Value'
        '$row.Value.ToString()'
        '$row.Value > $file'
        '$row.Value | dotnet --version'
        '(Get-KvKey $name/db/*).Value -join ","'
        '"$((Get-KvKeyHistory $row.Key)[-1].PreviousValue)"'
        '"$((Get-Item kv:/$name/db/password).Value)"'
        'Get-Content kv:/$name/db/password'
        'Get-Content kv:/$name/db/*'
        '$row | ConvertTo-Csv | ConvertFrom-Csv | Set-KvKey -Key plain'
        '$row | ConvertTo-Csv | ConvertFrom-Csv | New-KvOperation Put'
        '$row | ConvertTo-Json | ConvertFrom-Json | Set-KvKey -AsJson'
        '$row | Export-Clixml $file; Import-Clixml $file | Set-KvKey -Key plain'
        'Set-KvKey plain @{ Password = $row.Value } -AsJson'
        'Set-Content kv:/plain $row.Value'
    ) {
        $printed = Get-Printed $_
        $printed | Should -Match 'Get-KvSecret'
        $printed | Should -Not -Match "continued|kv-secret:|$lawSecret"
        Test-KvKey plain | Should -BeFalse
    }

    It 'makes kvctl get <_> fail' -ForEach '--raw', '--print-value-only', '--print-value-only --stream' {
        $flags = -split $_
        { Invoke-LawKvctl get $name/db/password @flags } | Should -Throw '*kvctl secret get*Get-KvSecret*'
        Invoke-LawKvctl get $name/db/port @flags | Should -Be '05432'
    }

    It 'lets a report name the secret: <_>' -ForEach @(
        'Get-KvKey $name/* | Format-Table | Out-String -Width 200'
        'Get-KvKey $name/* | Format-List * | Out-String -Width 200'
        'Get-KvKey $name/* | ConvertTo-Csv'
        'Get-KvKey $name/* | ConvertTo-Json'
        'Get-KvKey $name/* | Export-Clixml $file; Get-Content $file'
        3..6 | ForEach-Object { "Get-KvChange `$name/ | ConvertTo-Json -Depth $_" }
        'Get-KvKeyHistory $row.Key | ConvertTo-Json -Depth 1'
        'Compare-KvRevision ($row.ModRevision - 1) -Prefix $name/ | ConvertTo-Json'
    ) {
        $printed = Get-Printed $_
        $printed | Should -Match '(?s)db/password.*continued\s*$'
        $printed | Should -Not -Match "kv-secret:|$lawSecret"
    }
}
