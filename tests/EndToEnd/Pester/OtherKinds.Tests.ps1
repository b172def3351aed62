# Tests that commands for settings leave secrets and expiring keys alone, and that going back works.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    . "$PSScriptRoot/laws.ps1"
    $null = Connect-KvCluster (Connect-SpecCluster).Endpoint -Drive kinds -NoDefault
    $file = "$TestDrive/app.yaml"

    function Sync-Release([int] $Number) {
        Set-Content $file "Pool: $Number"
        Sync-KvKey $file $app/ -Delete -Comment "release $Number" 6> $null
        (Get-KvKey $app/Pool).ModRevision
    }

    function Set-Piped([string] $Value) {
        1..5 | ForEach-Object { [pscustomobject] @{ Key = "$app/$_"; Value = $Value } } | Set-KvKey -Batch 1
    }
}

Describe 'A command for settings' -Tag Extended {
    BeforeEach { $app = "app-$(New-Guid)" }

    It 'refuses the row of a secret in a CSV file: <_>' -ForEach 'Import-KvKey', 'Sync-KvKey' {
        Set-KvKey $app/Password hunter2 -Secret
        Get-KvKey $app/* | Export-Csv $TestDrive/rows.csv
        { & $_ $TestDrive/rows.csv -Prefix copy-$app/ 3> $null } | Should -Throw '*line 2*is a secret*Get-KvSecret*'
    }

    Context 'that restores a folder with changed secrets' {
        BeforeEach {
            Set-KvKey $app/Password leaked -Secret
            $good = Sync-Release 1
            Set-KvKey $app/Password rotated -Secret
            Set-KvKey $app/NewKey new -Secret
            $null = Sync-Release 2
        }

        It 'needs a choice: <_>' -ForEach 'Restore-KvKey $app/', 'Get-KvKey $app/Pa* | Restore-KvKey' {
            $restore = "$_ -Revision $good -Confirm:`$false"
            { Invoke-Expression $restore } | Should -Throw '*secret*-IncludeSecrets*-ExcludeSecrets*' -ErrorId 'KvKeyIsSecret*'
            Get-KvSecret $app/Password, $app/NewKey -AsPlainText | Should -Be rotated, new
        }

        It 'writes no piped key if a later one needs a choice' {
            { "$app/Pool", "$app/Password" | Restore-KvKey -Revision $good -Confirm:$false } | Should -Throw '*Nothing was written*'
            (Get-KvKey $app/Pool).Value | Should -Be 2
        }

        It 'keeps them with -ExcludeSecrets' {
            (Restore-KvKey $app/ -Revision $good -ExcludeSecrets -PassThru -Confirm:$false 6> $null).Key | Should -Be $app/Pool
            Restore-KvKey $app/ -Revision $good -ExcludeSecrets 6>&1 | Should -BeLike '*only secrets differ*'
        }

        It 'marks and restores them with -IncludeSecrets' {
            (Restore-KvKey $app/ -Revision $good -IncludeSecrets -PassThru -Confirm:$false 6> $null).IsSecret | Should -Be $true, $true, $false
            Get-KvSecret $app/Password -AsPlainText | Should -Be leaked
        }

        It 'needs no choice for one named secret' {
            Restore-KvKey $app/Password -Revision $good -Confirm:$false 6> $null
            Get-KvSecret $app/Password -AsPlainText | Should -Be leaked
        }
    }

    It 'refuses to make an expiring key permanent: <_>' -ForEach 'Import-KvKey', 'Sync-KvKey' {
        $command, $lease = $_, (Set-KvKey $app/leader node1 -TimeToLive 1h -PassThru).LeaseId
        $null = Export-KvKey $file -Prefix $app/ -Force
        { & $command $file -Prefix $app/ } | Should -Throw '*leader*-IncludeLeased:$false*add -IncludeLeased*'
        (Get-KvKey $app/leader).LeaseId | Should -Be $lease
    }

    It 'never takes text for the reference of a secret: <_>' -ForEach @(
        'Sync-KvKey $file $app/'
        'Import-KvKey $file -Prefix $app/'
        'Set-Content $TestDrive/a.csv Key`,Value, "$app/Banner,$reference"; Import-Csv $TestDrive/a.csv | Set-KvKey'
        'Set-KvKey $app/Banner $reference'
        'Set-KvKey $app/Banner ([Text.Encoding]::UTF8.GetBytes($reference))'
        'Set-Item kinds:/$app/Banner $reference'
        'Add-Content kinds:/$app/Banner $reference'
        'Update-KvKey $app/Banner { $reference }'
        'Invoke-KvTransaction (New-KvOperation Put $app/Banner $reference)'
        'Invoke-KvTransaction -Text "`nput $app/Banner $reference"'
        'Invoke-LawKvctl put $app/Banner $reference'
    ) {
        Set-KvKey $app-payroll/password secret -Secret
        $reference = (Invoke-LawKvctl get $app-payroll/password)[1]
        Set-Content $file "Banner: $reference"
        $statement = $_
        { Invoke-Expression $statement } | Should -Throw '*is a reference to a secret*'
        Test-KvKey $app/Banner | Should -BeFalse
    }

    It '<Outcome> the secret <Key> with the file <Text>' -ForEach @(
        @{ Key = 'Token'; Text = 'Token: null'; Outcome = 'fails at' }
        @{ Key = 'Db/Password'; Text = 'Db: null'; Outcome = 'fails at' }
        @{ Key = 'Keys/1'; Text = 'Keys: []'; Outcome = 'fails at' }
        @{ Key = 'Servers/1/Password'; Text = 'Servers: [{ Host: a }]'; Outcome = 'fails at' }
        @{ Key = 'Servers/0/Password'; Text = 'Servers: [{ Host: a }]'; Outcome = 'keeps' }
        @{ Key = 'Servers/0/Password'; Text = 'Servers: [{}]'; Outcome = 'keeps' }
        @{ Key = 'Db/Password'; Text = 'Db: {}'; Outcome = 'keeps' }
    ) {
        Set-KvKey $app/$Key old -Secret
        Set-Content $file 'Host: db1', $Text
        $sync = { Sync-KvKey $file $app/ -Delete 6> $null }
        if ($Outcome -eq 'keeps') { & $sync } else { $sync | Should -Throw "*$Key' is a secret*Remove the secret first*" }
        Test-KvKey $app/Host, $app/$Key | Should -Be ($Outcome -eq 'keeps'), $true
    }

    It '<Outcome> the expiring key <Key> with the file <Text> and <Command>' -ForEach @(
        @{ Key = 'Leader'; Text = 'Leader: null'; Command = 'Import-KvKey'; Outcome = 'fails at' }
        @{ Key = 'Leader'; Text = 'Leader: null'; Command = 'Sync-KvKey -Delete'; Outcome = 'fails at' }
        @{ Key = 'Leader'; Text = 'Leader: null'; Command = 'Sync-KvKey -IncludeLeased'; Outcome = 'fails at' }
        @{ Key = 'Nodes/a'; Text = 'Nodes: null'; Command = 'Sync-KvKey -Delete'; Outcome = 'fails at' }
        @{ Key = 'Nodes/a'; Text = 'Nodes: null'; Command = 'Sync-KvKey -Delete -IncludeLeased'; Outcome = 'removes' }
        @{ Key = 'Nodes/a'; Text = 'Nodes: {}'; Command = 'Sync-KvKey -Delete'; Outcome = 'keeps' }
        @{ Key = 'Nodes/1'; Text = 'Nodes: [a]'; Command = 'Sync-KvKey -Delete'; Outcome = 'keeps' }
    ) {
        Set-KvKey $app/$Key up -TimeToLive 1h
        Set-Content $file 'Host: db1', $Text
        $sync = { Invoke-Expression "$Command -Path `$file -Prefix $app/" 6> $null }
        if ($Outcome -eq 'fails at') { $sync | Should -Throw "*$Key' expires*Remove the key first*" } else { & $sync }
        Test-KvKey $app/Host, $app/$Key | Should -Be ($Outcome -ne 'fails at'), ($Outcome -ne 'removes')
    }

    It 'refuses -Delete for the items of a drive' {
        Set-KvKey $app/a/x 1
        Set-KvKey $app/web/x 1
        { Get-ChildItem kinds:/$app/a, kinds:/$app/wbe -Recurse -ErrorAction Ignore | Sync-KvKey -Prefix $app/ -Delete } |
            Should -Throw '*pipe the keys from Get-KvKey*'
        Test-KvKey $app/web/x | Should -BeTrue
    }

    It 'refuses a blank name over the list of an earlier file' {
        Set-Content $TestDrive/base.yaml 'hosts: [a, b]', 'port: 1'
        Set-Content $file 'hosts:'
        { Sync-KvKey $TestDrive/base.yaml, $file $app/ } | Should -Throw '*line 1*is a list in*Write `[`]*'
    }

    It 'stores a boolean so that an export writes a boolean' {
        Set-KvKey $app/flag $false
        $null = Export-KvKey $file -Prefix $app/ -Force
        Get-Content $file | Should -BeExactly 'flag: false'
    }

    It 'takes a star or a final slash after a backtick as a part of the name' {
        Set-KvKey $app/ folder
        Set-KvKey "$app/*/x" star -WarningAction Ignore
        (Get-KvKey "$app``/").Value, (Wait-KvKey "$app``/").Value, (Get-KvKey "$app/``*/" -Prefix).Value | Should -Be folder, folder, star
    }
}

Describe 'Going back' -Tag Extended {
    BeforeEach { $app = "app-$(New-Guid)" }

    It 'undoes the last two deployments as one change, and says so' {
        $first, $second, $third = 1..3 | ForEach-Object { Sync-Release $_ }
        "$(Get-KvChange $app/ | Select-Object -First 2 | Undo-KvChange 6>&1)" | Should -BeExactly (
            "Undid 2 changes, from revision $third (release 3) back to revision $second (release 2): 0 added, 1 changed, 0 removed.")
        (Get-KvKey $app/Pool).Value | Should -Be 1
        Get-KvChange $app/ | Should -HaveCount 4
    }

    It 'undoes none of several changes if one of them conflicts' {
        1..3 | ForEach-Object { $null = Sync-Release $_ }
        Set-KvKey $app/other 1
        { (Get-KvChange $app/)[0, 2] | Undo-KvChange } | Should -Throw "*'$app/Pool' has changed*Nothing was written*"
        (Get-KvKey $app/*).Value | Should -Be 3, 1
    }

    It 'needs -Force for the whole history' {
        1..2 | ForEach-Object { $null = Sync-Release $_ }
        { Get-KvChange $app/ | Undo-KvChange } | Should -Throw '*All 2 listed changes*-Force*'
        Get-KvChange $app/ | Select-Object -First 2 | Undo-KvChange 6> $null
        Test-KvKey $app/Pool | Should -BeFalse
    }

    It 'refuses a revision inside a pipeline, and names the right one: <_>' -ForEach 'Restore-KvKey $app/', 'Get-KvKey $app/* | Restore-KvKey' {
        'old', 'new' | ForEach-Object { Set-Piped $_ }
        $change = Get-KvChange $app/ | Select-Object -First 1
        $right = $change.FirstRevision - 1
        $inside = "$_ -Revision $($change.Revision - 1) -Confirm:`$false"
        { Invoke-Expression $inside } | Should -Throw "*Restore revision $right for the state before*"
        (Get-KvKey $app/*).Value | Select-Object -Unique | Should -Be new
        Invoke-Expression "$_ -Revision $right -Confirm:`$false 6> `$null"
        Compare-KvRevision $right -Prefix $app/ | Should -BeNullOrEmpty
    }

    It 'accepts a revision inside a pipeline that wrote the folder only <When> it' -ForEach @(
        @{ When = 'before'; Keys = 'a/1', 'b/1'; Expected = 'piped' }
        @{ When = 'after'; Keys = 'b/1', 'a/1'; Expected = 'old' }
    ) {
        Set-KvKey $app/a/1 old
        $written = $Keys | ForEach-Object { [pscustomobject] @{ Key = "$app/$_"; Value = 'piped' } } | Set-KvKey -PassThru
        Set-KvKey $app/a/1 later
        Restore-KvKey $app/a/ -Revision $written[0].ModRevision -Confirm:$false 6> $null
        (Get-KvKey $app/a/1).Value | Should -Be $Expected
    }
}

Describe 'A task' -Tag Extended {
    It 'ends with its program, although a service keeps the output open: <_>' -Tag Linux -ForEach '$output = CALL', '$output = CALL | Write-Output' {
        $name, $program = "task-$(New-Guid)", "$TestDrive/start.sh"
        Set-Content $program '#!/bin/sh', 'sleep 120 &', 'echo $!'
        chmod +x $program
        $Error.Clear()
        Invoke-Expression $_.Replace('CALL', 'Invoke-KvTask $name -Schedule "@daily" -Now -FilePath $program')
        $service = Get-Running $output[0]
        $service | Stop-Process
        $service | Should -HaveCount 1
        $Error | Should -BeNullOrEmpty
        (Get-KvTask $name).State | Should -Be Succeeded
    }

    It 'says that only the error output is kept' {
        $null = Invoke-KvTask quiet -Schedule '@daily' -Now { 'only standard output' }
        "$(Get-KvTaskRun quiet -Output 6>&1)" | Should -BeLike '*keeps only the error output*'
        $ErrorActionPreference = 'Continue'
        "$(& $lawKvctl --endpoints (Get-KvConnection -Default).Endpoint[0] --dial-timeout 2m task history quiet --output 2>&1)" |
            Should -BeLike '*keeps only the error output*'
    }
}
