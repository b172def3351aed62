# Tests keys that are secrets: writing, reading and clearing them, and what the other commands do with them.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $connection = Connect-SpecCluster
    $plain = 'hunter2hunter2'
    $secure = ConvertTo-SecureString $plain -AsPlainText -Force

    function Get-Revision([string] $Key) { (Get-KvKey $Key).ModRevision }

    function Undo-Last([string] $Key) { Get-KvChange $Key | Select-Object -First 1 | Undo-KvChange 6>$null }

    # Each spec has its own folder, because a key keeps the versions of an earlier spec.
    function New-Folder {
        $folder = "$(New-Guid)/"
        Set-KvKey "${folder}host" db1
        Set-KvKey "${folder}login" $secure
        $folder
    }
}

Describe 'A secret' {
    BeforeAll { $null = New-PSDrive secret KvStore '' -Scope Global }
    AfterAll { Remove-PSDrive secret }
    BeforeEach { $app = New-Folder }

    It 'is returned as a SecureString, text or bytes' {
        $read = Get-KvSecret ${app}login
        $read | Should -BeOfType securestring
        [Net.NetworkCredential]::new('', $read).Password | Should -BeExactly $plain
        foreach ($text in ' ', "t$([char] 0xe4)`0xt`n") {
            Set-KvKey ${app}text $text -Secret
            Get-KvSecret ${app}text | Set-KvKey ${app}again
            Get-KvSecret ${app}text, ${app}again -AsPlainText | Should -BeExactly $text, $text
        }
        Set-KvKey ${app}bytes ([byte[]](0, 200)) -Secret
        Get-KvSecret ${app}bytes -AsBytes | Should -Be @(, [byte[]](0, 200))
        { Get-KvSecret ${app}bytes } | Should-FailOnce KvValueNotText
        { Get-KvSecret ${app}host } | Should-FailOnce KvArgumentInvalid
        { Get-KvSecret ${app}none } | Should-FailOnce KvKeyNotFound
    }

    It 'has at most 512 KiB' {
        Set-KvKey ${app}large ('x' * 512KB) -Secret
        (Get-KvSecret ${app}large -AsPlainText).Length | Should -Be 512KB
        { Get-KvSecret ${app}large } | Should -Throw '*-AsPlainText*'
        { Set-KvKey ${app}large ('x' * (512KB + 1)) -Secret } | Should -Throw '*512 KiB*'
    }

    It 'takes conditions, leases and comments' {
        $old = Get-Revision ${app}login
        { Set-KvKey ${app}login new -Secret -IfAbsent } | Should-FailOnce KvConflict
        Set-KvKey ${app}login new -Secret -WhatIf
        Get-KvSecret ${app}login -AsPlainText | Should -Be $plain
        $row = Set-KvKey ${app}login new -Secret -IfModRevision $old -TimeToLive 1h -Comment rotated -PassThru
        $row.IsSecret, ($row.LeaseId -ne 0) | Should -Be $true, $true
        (Get-KvKeyHistory ${app}login)[-1].Comment | Should -Be rotated
        $row | Get-KvSecret -AsPlainText | Should -Be new
        { Get-KvKey ${app}login -Revision $old | Get-KvSecret } | Should-FailOnce KvConflict
    }

    It 'is written in one revision with the plain values of a batch or a transaction' {
        1..4 | ForEach-Object { [pscustomobject]@{ Key = "${app}b/$_"; Value = if ($_ % 2) { $secure } else { $_ } } } | Set-KvKey -Batch 4
        $rows = Get-KvKey ${app}b/ -Prefix
        $rows.IsSecret | Should -Be $true, $false, $true, $false
        @($rows.ModRevision | Select-Object -Unique).Count | Should -Be 1
        $null = Invoke-KvTransaction -If (New-KvCompare ${app}host -Absent) -Then (New-KvOperation Put ${app}t then -Secret) -Else @(
            New-KvOperation Put ${app}p 1
            New-KvOperation Put ${app}t $secure)
        Get-KvSecret ${app}b/3, ${app}t -AsPlainText | Should -Be $plain, $plain
    }

    It 'shows neither its text nor its reference in keys, history, watches and differences' {
        $first = Get-Revision ${app}login
        Set-KvKey ${app}login "$plain!" -Secret
        $items = @(
            Get-KvKey ${app}login -AsJson
            Get-KvKeyHistory ${app}login
            Watch-KvKey ${app}login -FromRevision $first -First 2 -IncludePrevious
            Compare-KvRevision $first -Prefix $app -ShowValue)
        $items.IsSecret | Should -Be (@($true) * 6)
        foreach ($item in $items) {
            $item | Out-String -Width 300 | Should -Match '\(secret\)'
            ($item | Format-List * | Out-String), ($item | ConvertTo-Csv) | Should -Not -Match 'hunter2|kv-secret'
        }
        (Get-KvKey ${app}login -KeysOnly).IsSecret | Should -Be $null
    }

    It 'has a value that is not converted to text by <_>' -ForEach @(
        { "password=$($row.Value)" }
        { [string] $row.Value }
        { 'password={0}' -f $row.Value }
        { $row.Value -like 'kv*' }
        { 'user', $row.Value | Out-String }
    ) {
        $row = Get-KvKey ${app}login
        ($_ | Should -Throw -PassThru).Exception.GetBaseException().Message | Should -Match 'is a secret'
    }

    It 'is not taken for a plain value by <_>' -ForEach @(
        { $row.GetValueBytes() }
        { Set-KvKey ${app}host @{ password = $row.Value } -AsJson }
        { $row | New-KvOperation Put }
        { Update-KvKey ${app}login { "$_" } }
        { Wait-KvKey ${app}login -Value x -TimeoutSec 60 }
        { Set-KvKey ${app}login plain }
        { Copy-KvKey ${app}host ${app}login -Force }
        { Get-Content secret:/${app}login }
        { Invoke-Expression "`${secret:/${app}login}" }
        { Add-Content secret:/${app}login more }
        { Set-Content secret:/${app}host $row.Value }
    ) {
        $row = Get-KvKey ${app}login
        $_ | Should -Throw '*is a secret*'
        (Get-KvKey $app -Prefix).Version | Should -Be 1, 1
    }

    It 'is not written as a plain value by <_>' -ForEach @(
        { Set-KvKey ${app}host $secure -AsJson }
        { Update-KvKey ${app}host { $secure } }
        { Set-Content secret:/${app}host $secure }
        { Set-Item secret:/${app}host $secure }
        { New-Item secret:/${app}new -Value $secure }
    ) {
        $_ | Should -Throw '*protected password*'
        (Get-KvKey $app -Prefix).Version | Should -Be 1, 1
    }

    It 'stays a secret when it is copied, renamed or piped' {
        Copy-KvKey ${app}login ${app}copy
        Rename-KvKey ${app}copy ${app}renamed
        Get-KvKey ${app}login | Set-KvKey ${app}piped
        Get-KvSecret ${app}renamed, ${app}piped -AsPlainText | Should -Be $plain, $plain
    }

    It 'returns after a rotation or a removal until it is cleared' {
        Set-KvKey ${app}login new -Secret
        Undo-Last ${app}login
        Remove-KvKey ${app}login
        Clear-KvSecret ${app}login -WhatIf
        Undo-Last ${app}login
        Clear-KvSecret $app -Prefix -Confirm:$false
        Get-KvSecret ${app}login -AsPlainText | Should -Be $plain
        Remove-KvKey ${app}login
        Clear-KvSecret ${app}login -Confirm:$false
        { Undo-Last ${app}login } | Should-FailOnce KvSecretNotFound
        { Clear-KvSecret ${app}host -Confirm:$false } | Should-FailOnce KvSecretNotFound
        { Clear-KvSecret $app.TrimEnd('/') -Prefix -Confirm:$false } | Should-FailOnce KvPrefixAmbiguous
    }

    It 'is restored with its folder, or left out' {
        $past = Get-Revision ${app}login
        Set-KvKey ${app}login new -Secret
        Restore-KvKey $app -Revision $past -IncludeSecrets -Confirm:$false 6>$null
        Get-KvSecret ${app}login -AsPlainText | Should -Be $plain
        Set-KvKey ${app}login new -Secret
        Set-KvKey ${app}host db2
        Clear-KvSecret ${app}login -Confirm:$false
        { Restore-KvKey $app -Revision $past -IncludeSecrets -WhatIf } |
            Should -Throw '*-ExcludeSecrets*' -ErrorId 'KvSecretNotFound*'
        Restore-KvKey $app -Revision $past -ExcludeSecrets -Confirm:$false 6>$null
        (Get-KvKey ${app}host).Value, (Get-KvSecret ${app}login -AsPlainText) | Should -Be db1, new
    }

    It 'hides the plain value that it has replaced, and does not return to it' {
        $past = Get-Revision ${app}login
        Set-KvKey ${app}host $secure
        (Compare-KvRevision $past -Prefix $app).BeforeText | Should -Be '********'
        { Undo-Last ${app}host } | Should-FailOnce KvKeyIsSecret
    }

    It 'is not sent to another machine without TLS' {
        # The member is its own proxy, so the name needs no address.
        $remote = @{ Endpoint = 'http://kv.invalid:2379'; Proxy = $connection.Endpoint[0]; NoDefault = $true }
        $open = Connect-KvCluster @remote
        { Set-KvKey ${app}login new -Secret -Connection $open } | Should-FailOnce KvLoginNotProtected
        { Get-KvSecret ${app}login -Connection $open } | Should-FailOnce KvLoginNotProtected
        Get-KvSecret ${app}login -AsPlainText -Connection (Connect-KvCluster @remote -AllowUnencryptedAuthentication) | Should -Be $plain
    }
}

Describe 'Files and secrets' {
    BeforeEach {
        $app = New-Folder
        $file = "$TestDrive/$(New-Guid)"
    }

    It 'exports a secret to <_> only on request' -ForEach '.jsonl', '.yaml', '/' {
        $path = "$file$_"
        function Get-Exported { "$(Get-ChildItem $path -File | Get-Content)" }
        { Export-KvKey $path -Prefix $app } | Should -Throw '*-ExcludeSecrets*-IncludeSecrets*' -ErrorId 'KvKeyIsSecret*'
        Test-Path "$file*" | Should -BeFalse
        (Export-KvKey $path -Prefix $app -ExcludeSecrets).Count | Should -Be 1
        Get-Exported | Should -Not -Match 'login|kv-secret'
        (Export-KvKey $path -Prefix $app -IncludeSecrets -Force).Count | Should -Be 2
        Get-Exported | Should -Match $plain
        Get-Exported | Should -Not -Match kv-secret
    }

    It 'makes a replaced file private' -Tag Unix, Core {
        $null = New-Item $file -ItemType Directory
        $files = New-Item "$file.json", "$file/login"
        chmod 644 $files
        $null = "$file.json", "$file/" | ForEach-Object { Export-KvKey $_ -Prefix $app -IncludeSecrets -Force }
        (Get-Item $files).UnixMode | Should -Be '-rw-------', '-rw-------'
    }

    It 'imports exported secrets as secrets, and does not sync them' {
        Set-KvKey ${app}pfx ([byte[]](0, 200)) -Secret
        $null = Export-KvKey $file -Prefix $app -IncludeSecrets
        Import-KvKey $file -Prefix copy/ -WhatIf
        { Clear-KvSecret copy/$app -Prefix -Confirm:$false } | Should-FailOnce KvSecretNotFound
        (Import-KvKey $file -Prefix copy/).Count | Should -Be 3
        Get-KvSecret copy/${app}login -AsPlainText | Should -Be $plain
        Get-KvSecret copy/${app}pfx -AsBytes | Should -Be @(, [byte[]](0, 200))
        { Sync-KvKey $file -Prefix $app -WhatIf } | Should-FailOnce KvKeyIsSecret
    }

    It 'syncs the settings next to secrets, which may change in the meantime' {
        Set-KvKey ${app}list/1/login $secure
        Set-Content "$file.json" '{ "port": 1, "list": [{ "name": "a" }, {}] }'
        $null = Import-KvKey "$file.json" -Prefix $app
        (Sync-KvKey "$file.json" $app -Delete -OutPlan $file 6>$null).Key | Should -Be ${app}host
        Set-KvKey ${app}login new -Secret
        Set-KvKey ${app}added $secure
        Sync-KvKey -Plan $file 6>$null
        (Get-KvKey $app -Prefix).Key -replace $app | Should -Be added, list/0/name, list/1/login, login, port
    }

    It 'refuses a plain value for a secret before <_> shows, saves or sends it' -ForEach @(
        'Sync-KvKey "$file.json" $app -WhatIf', 'Sync-KvKey "$file.json" $app -OutPlan $file', 'Import-KvKey "$file.json" -Prefix $app'
    ) {
        Set-Content "$file.json" '{ "login": "leaked" }'
        $command = [scriptblock]::Create("$_ -Verbose")
        $output = & { try { & $command } catch { $_.FullyQualifiedErrorId } } *>&1 | Out-String -Width 300
        $output | Should -Match KvKeyIsSecret
        $output | Should -Not -Match 'leaked|changes/apply'
        Test-Path $file | Should -BeFalse
    }
}
