# Tests the tables in a terminal.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    # Returns the lines of a table for a terminal of this width.
    function Get-Table([int] $Width, [scriptblock] $Command) {
        (& $Command | Out-String -Width $Width) -replace '\e\[[0-9;]*m' -split '\r?\n' | Where-Object { $_.Trim() } | ForEach-Object TrimEnd
    }
}

Describe 'A table of <Width> columns' -Tag Extended -ForEach @{ Width = 80 }, @{ Width = 120 } {
    BeforeAll { Wait-SpecApplied }

    It 'has its headings on one line: <_>' -ForEach @(
        'Get-KvConnection', 'Get-KvMember', 'Get-KvClusterStatus', 'Get-KvNode spec*', 'Get-KvHash', 'Get-KvMetric etcd_server_has_leader', 'Get-KvAuthentication'
        'Set-KvKey a 1; Get-KvKey', 'Get-KvKeyHistory a', 'Get-KvChange a', 'New-KvLease 60', 'New-KvCompare a -Exists', 'New-KvOperation Put a 1'
        'Invoke-KvTransaction -Then (New-KvOperation Put a 1)', 'New-KvDiscoveryToken 3', 'New-KvDiscoveryToken 3 | Get-KvDiscovery'
        'New-KvRole tables; Get-KvRole; Remove-KvRole tables -Confirm:$false'
    ) {
        (Get-Table $Width ([scriptblock]::Create($_)))[1] | Should -Match '^[- ]+$'
    }

    It 'has the headings of a measurement on one line' -Tag Extended {
        (Get-Table $Width { Measure-KvPerformance -DurationSeconds 1 })[1] | Should -Match '^[- ]+$'
    }

    It 'shows both values of a difference completely' {
        Set-KvKey tables/db "Server=db1.example.org;Database=orders;User=app"
        Set-Content $TestDrive/new.json '{"db":"Server=db2.example.org;Database=orders;User=app"}'
        $lines = Get-Table $Width { Sync-KvKey $TestDrive/new.json tables/ -WhatIf 6> $null }
        $header = $lines[0]
        $before, $after = 'Before', 'After' | ForEach-Object { $header.IndexOf($_) }
        -join ($lines[2..9] | ForEach-Object { $_.PadRight($Width).Substring($before, $after - $before).Trim() }) | Should -BeExactly 'Server=db1.example.org;Database=orders;User=app'
        -join ($lines[2..9] | ForEach-Object { $_.PadRight($Width).Substring($after).Trim() }) | Should -BeExactly 'Server=db2.example.org;Database=orders;User=app'
    }

    It 'shows a discovery URL on one line' {
        $token = New-KvDiscoveryToken 3
        (Get-Table $Width { $token })[2] | Should -Match "^$([regex]::Escape($token.Url))$"
    }

    It 'names the node of a metric, and its labels' {
        $lines = Get-Table $Width { Get-KvMetric etcd_server_has_leader }
        foreach ($url in (Get-KvConnection).Endpoint) { $lines -match [regex]::Escape($url) | Should -HaveCount 1 }
    }
}

Describe 'The table <Type>' -Tag Extended -ForEach @(
    $views = ([xml] (Get-Content "$((Get-Module Kv).ModuleBase)/Kv.Format.ps1xml")).SelectNodes('//View[TableControl]')
    foreach ($view in $views) {
        # A restore does not raise the revision of users and roles.
        $names = @($view.SelectNodes('.//PropertyName') | ForEach-Object InnerText) -match '(?<!Auth)Revision$'
        if ($names) { @{ Type = $view.ViewSelectedBy.TypeName; Names = $names } }
    }
) {
    It 'shows the large revisions of a restored cluster in full, also after small ones' {
        $revisions = 5, 31795200000000, [long]::MaxValue
        $lines = Get-Table 80 {
            foreach ($revision in $revisions) {
                $row = @{ Key = 'k'; KeyText = 'services/orders/replicas'; ValueText = 'v' * 90 }
                $Names | ForEach-Object { $row[$_] = $revision }
                $row = [pscustomobject] $row
                $row.psobject.TypeNames.Insert(0, $Type)
                $row
                # PowerShell fixes the widths of the columns after 300 ms.
                if ($revision -eq 5) { Start-Sleep -Milliseconds 350; $row }
            }
        }
        foreach ($revision in $revisions[1, 2]) { -split $lines -eq "$revision" | Should -HaveCount $Names.Count }
    }
}

Describe 'The table of a connection' -Tag Extended {
    It 'shows the version of Kv' {
        $connection = Get-KvConnection -Default
        $connection.Release | Should -Be "$((Get-Module Kv).Version)"
        $connection.ServerVersion, $connection.Version | Should -BeLike 3.*
        -split (Get-Table 200 { $connection })[2] | Should -Contain $connection.Release
    }
}

Describe 'A selected column' -Tag Extended {
    BeforeAll {
        $null = New-PSDrive columns KvStore columns/
        $null = 'one', 'two' | ForEach-Object { New-KvRole $_; Grant-KvPermission one $_ Read }
        $null = New-KvUser columns -NoPassword
        Grant-KvRole -Role one, two -User columns
        $lease = New-KvLease 600
        'columns/a', 'columns/folder/b' | ForEach-Object { Set-KvKey $_ leased -LeaseId $lease }
        $revision = (Set-KvKey columns/db old -PassThru).ModRevision
        Set-KvKey columns/db current
        Set-Content $TestDrive/columns.json '{"db":"new","added":"1"}'
    }

    AfterAll { Remove-PSDrive columns }

    It 'has the text of the default table in a CSV file: <_>' -ForEach @(
        'Sync-KvKey $TestDrive/columns.json columns/ -WhatIf', 'Compare-KvRevision $revision', 'Get-ChildItem columns:/', 'Get-KvKey columns/*'
        'Get-KvKeyHistory columns/db', 'Get-KvChange columns/', 'Get-KvMember', 'Get-KvClusterStatus', 'Get-KvNode spec*', 'Get-KvConnection', 'Get-KvUser', 'Get-KvRole'
        'Get-KvLease $lease -IncludeKey', 'Get-KvMetric etcd_server_version', 'Export-KvKey $TestDrive/columns.csv columns/db'
        'Invoke-KvTransaction -Then (New-KvOperation Get columns/a), (New-KvOperation Get columns/db)', 'New-KvDiscoveryToken 3 | Get-KvDiscovery'
    ) {
        $items = @(Invoke-Expression $_ 6> $null)
        $items | Should -Not -BeNullOrEmpty
        foreach ($item in $items) {
            $lines = Get-Table 2000 { $item | Format-Table }
            $selected = $item | Select-Object (-split $lines[0]) | ConvertTo-Csv | ConvertFrom-Csv
            "$(-split ($selected.psobject.Properties.Value -join ' '))" | Should -BeExactly "$(-split $lines[2])"
        }
    }

    It 'is still a key if it belongs to a difference' {
        $difference = Compare-KvRevision $revision
        $difference.Before.Value, (Get-KvKey $difference.Before).Value | Should -Be old, current
    }
}

Describe 'Control characters' -Tag Extended {
    BeforeAll {
        $escape = [char] 0x1b
        $before = (Set-KvKey "tables/$escape[2J" "a$escape]0;title`a`tb`nc$([char] 0x202e)d" -PassThru).ModRevision - 1
    }

    It 'do not reach the terminal: <_>' -ForEach @(
        'Get-KvKey tables/ -Prefix', 'Get-KvKey tables/ -Prefix | Format-List', 'Get-KvKeyHistory "tables/$escape[2J"', 'Compare-KvRevision $before'
        'Get-KvMember spec-n1; Get-KvKey tables/ -Prefix'
    ) {
        $text = (Invoke-Expression $_ | Out-String -Width 200) -replace '\e\[[0-9;]*m'
        $text | Should -Match 'a\\x1b]0;title\\x07( b |`tb`n)c\\u202ed'
        $text | Should -Not -Match "[\x00-\x08\x0b\x0c\x0e-\x1f\u202e]"
    }

    It 'are escaped in errors, too' {
        { Get-KvKey -LiteralKey "$escape[2J" } | Should -Throw "The key '\x1b?2J' does not exist."
    }
}

Describe 'A difference in white space' -Tag Extended {
    It 'is shown as <shown>' -ForEach @(
        @{ before = "a`nb"; after = "a`r`nb"; shown = 'a`nb|a`r`nb' }
        @{ before = 'a b'; after = "a`tb"; shown = 'a b|a`tb' }
        @{ before = ' a'; after = 'a '; shown = '\x20a|a\x20' }
        @{ before = 'a\n'; after = "a$([char] 0xa0)"; shown = 'a\n|a\u00a0' }
        @{ before = 'x' * 50 + "`n"; after = 'x' * 50; shown = "...$('x' * 20)``n|...$('x' * 20)" }
    ) {
        Set-KvKey tables/blank $before
        $row = Set-KvKey tables/blank $after -PassThru
        $difference = Compare-KvRevision ($row.ModRevision - 1) $row.ModRevision
        "$($difference.BeforeText)|$($difference.AfterText)" | Should -BeExactly $shown
    }
}

Describe 'A long value that differs at its end' -Tag Extended {
    It 'is shortened to the part that differs' {
        Set-KvKey tables/long ('x' * 500 + 'old')
        $row = Set-KvKey tables/long ('x' * 500 + 'new') -PassThru
        $difference = Compare-KvRevision ($row.ModRevision - 1) $row.ModRevision
        $difference.BeforeText | Should -Be "...$('x' * 20)old"
        $difference.AfterText | Should -Be "...$('x' * 20)new"
    }
}

Describe 'An object from a job' -Tag Extended {
    It 'has no colors in its properties' {
        $copy = [Management.Automation.PSSerializer]::Deserialize([Management.Automation.PSSerializer]::Serialize((Get-KvClusterStatus)))
        "$($copy | ConvertTo-Csv)" | Should -Not -Match '\x1b'
    }
}
