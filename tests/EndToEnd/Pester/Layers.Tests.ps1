# Tests how Sync-KvKey and Import-KvKey combine files with each other and with stored keys, and their limits.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    Push-Location $TestDrive
    function Get-Text { "$(Get-KvKey app/ -Prefix | ForEach-Object { "$($_.Key.Substring(4))=$($_.Value)" })" }
}

AfterAll { Pop-Location }

Describe '<_>' -Tag Extended -ForEach 'Sync-KvKey', 'Import-KvKey' {
    BeforeAll { $command = $_ }
    BeforeEach { Remove-KvKey app/ -Prefix -Force }

    It 'refuses <File> next to the stored key <Key>, and names the command that removes keys' -ForEach @(
        @{ File = '{a: 1, password: ~}'; Key = 'password' }, @{ File = '{a: 1, l: [x]}'; Key = 'l/1/a' }
        @{ File = '{a: 1, l: []}'; Key = 'l/1001/total' }, @{ File = '{a: 1, l: [x]}'; Key = 'l/note' }
        @{ File = '{a: 1, n: ~}'; Key = 'n/a' }, @{ File = 'Checkout: false'; Key = 'Checkout/EnabledFor/0/Name' }
        @{ File = 'Checkout: {Name: a}'; Key = 'Checkout' }, @{ File = 'db: {host: a}'; Key = 'DB__HOST' }
    ) {
        Set-KvKey app/$Key old
        Set-Content one.yaml $File
        foreach ($whatIf in $true, $false) {
            { & $command one.yaml -Prefix app/ -WhatIf:$whatIf } |
                Should -Throw "*'app/$Key'*Nothing was written*Sync-KvKey -Delete*" -ErrorId 'KvConflict*'
        }

        Get-Text | Should -BeExactly "$Key=old"
    }

    It 'replaces a list with that of an export' {
        Set-KvKey app/l/0 x
        $null = Export-KvKey later.yaml -Prefix app/ -Force
        Set-Content base.yaml 'l: [a, b]'
        $null = & $command base.yaml, later.yaml -Prefix app/ 6> $null
        Get-Text | Should -BeExactly 'l/0=x'
    }

    It 'combines <base> and <later> to <keys>' -ForEach @(
        @{ base = 'l: [a, b, c]'; later = 'l: [x]'; keys = 'l/0=x' }
        @{ base = '{l: [a], k: 1}'; later = 'l: []'; keys = 'k=1' }
        @{ base = 'l: [{a: 1, b: 2}]'; later = 'l: [{A: 3}]'; keys = 'l/0/A=3' }
        @{ base = 'l: [a, b]'; later = 'l: {1: x}'; keys = 'l/0=a l/1=x' }
        @{ base = 'l: [a, b]'; later = 'l: {k: x}'; keys = 'l/k=x' }
        @{ base = '{debug: {path: x}, debugger: 1}'; later = 'debug: ~'; keys = 'debugger=1' }
        @{ base = '{a: {b: 1}, k: 1}'; later = 'a: null'; keys = 'k=1' }
        @{ base = 'a: {b: 1}'; later = 'a: {}'; keys = 'a/b=1' }
        @{ base = '{a: 1, l: [x], k: 1}'; later = "a:`nl: []`nnew:"; keys = 'k=1' }
        @{ base = 'l: [{a: {b: 1}}]'; later = 'l: [{a: , c: 2}]'; keys = 'l/0/c=2' }
        @{ base = '{"a:b": 1, "a:c": 1}'; later = '{"a:b": 2, a: {d: 2}}'; keys = 'a/d=2 a:b=2 a:c=1' }
        @{ base = 'a: {b: 1}'; later = 'a: 2'; keys = 'a=2' }
        @{ base = 'a: 2'; later = 'a: {b: 1}'; keys = 'a/b=1' }
        @{ base = 'PROXY: 1'; later = '{proxy: 2, PROXY: 2}'; keys = 'PROXY=2 proxy=2' }
    ) {
        Set-Content base.yaml $base
        Set-Content later.yaml $later
        $null = & $command base.yaml, later.yaml -Prefix app/ 6> $null
        Get-Text | Should -BeExactly $keys
    }

    It 'replaces the items of a stored list, and keeps the other keys' {
        'l/0', 'l2/0', 'nn' | ForEach-Object { Set-KvKey app/$_ old }
        Set-Content one.yaml '{l: [x], n: ~, z: []}'
        $null = & $command one.yaml -Prefix app/ 6> $null
        Get-Text | Should -Be 'l/0=x l2/0=old nn=old'
    }

    It 'needs an explicit order for <first> and <second>' -ForEach @(
        @{ first = 'a: 1'; second = 'a: 2' }, @{ first = 'a: [1]'; second = 'a: [1, 2]' }
        @{ first = 'a: ~'; second = 'a: {b: 1}' }
    ) {
        Set-Content values.yaml $first
        Set-Content values.prod.yaml $second
        $why = '*disagree about*-Path*'
        { & $command values*.yaml -Prefix app/ } | Should -Throw $why -ErrorId 'KvExportInvalid*'
        { Get-Item values*.yaml | & $command -Prefix app/ } | Should -Throw $why -ErrorId 'KvExportInvalid*'
        Get-Text | Should -BeNullOrEmpty
    }

    It 'refuses names that differ only in case between files' {
        Set-Content base.json '{"Strings":{"db":"test"}}'
        Set-Content later.json '{"Strings":{"Db":"live"}}'
        { & $command base.json, later.json -Prefix app/ } |
            Should -Throw "*'app/Strings/Db' in *later.json and 'app/Strings/db' in *base.json differ only in case*"
    }

    It 'refuses <later> over <base>, which .NET reads as the same setting' -ForEach @(
        @{ base = '{"Mail:Host": "test"}'; later = '{"Mail": {"Host": "live"}}' }
        @{ base = '{"Mail": {"Host": "test"}}'; later = '{"mail:host": "live"}' }
        @{ base = '{"A": {"B:C": [1, 2]}}'; later = '{"A:B": {"C": [3]}}' }
    ) {
        Set-Content base.json $base
        Set-Content later.json $later
        { & $command base.json, later.json -Prefix app/ } |
            Should -Throw '*later.json and *base.json are *setting* for .NET*' -ErrorId 'KvExportInvalid*'
        Get-Text | Should -BeNullOrEmpty
    }

    It 'refuses a variable of a later .env file that spells a setting differently' {
        Set-Content base.yaml 'Db: { Host: base }'
        Set-Content later.env 'Db__Host=later'
        { & $command base.yaml, later.env -Prefix app/ } |
            Should -Throw "*'app/Db__Host' in *later.env and 'app/Db/Host' in *base.yaml*" -ErrorId 'KvExportInvalid*'
    }

    It 'refuses <_>, which would hide a secret' -ForEach '{"Db:Password": "x"}', '{"db": {"password": "x"}}' {
        Set-KvKey app/Db/Password real -Secret
        Set-Content one.json $_
        { & $command one.json -Prefix app/ } | Should -Throw "*'app/Db/Password' and the new key 'app/db?password'*secret*"
        (Get-KvKey app/ -Prefix).Key | Should -BeExactly app/Db/Password
    }

    It 'finds another spelling behind a large section that the file does not have' {
        Set-Content many.csv ('Key,Value', (1..1500 | ForEach-Object { "Items/$_,1" }), 'Zone,old' | ForEach-Object { $_ })
        $null = Import-KvKey many.csv -Prefix app/
        Set-Content one.yaml 'zone: new'
        { & $command one.yaml -Prefix app/ } | Should -Throw "*'app/Zone' and the new key 'app/zone'*"
    }

    It 'refuses <name> from sops' -ForEach @(
        @{ name = 'sops.yaml'; form = "a: {0}" }, @{ name = 'sops.json'; form = '{{"a": "{0}"}}' }, @{ name = 'sops.env'; form = 'a={0}' }
    ) {
        Set-Content $name ($form -f 'ENC[AES256_GCM,data:YQ==,iv:Yg==,tag:Yw==,type:str]')
        { & $command $name -Prefix app/ } | Should -Throw "*sops has encrypted the value of 'a'*" -ErrorId 'KvExportInvalid*'
        Get-Text | Should -BeNullOrEmpty
    }

    It 'refuses an empty YAML value over an earlier map' {
        Set-Content base.yaml 'db: { host: a }'
        Set-Content later.yaml 'color: red', 'db:', '  # host: b'
        { & $command base.yaml, later.yaml -Prefix app/ } |
            Should -Throw "*later.yaml, line 2: 'app/db' has no value*base.yaml*null*{}*" -ErrorId 'KvExportInvalid*'
        Get-Text | Should -BeNullOrEmpty
    }
}

Describe 'Stored keys' -Tag Extended {
    BeforeEach { Remove-KvKey app/ -Prefix -Force }

    It 'of a list stay as they are with -IfAbsent' {
        Set-KvKey app/l/0 root
        Set-Content one.yaml '{l: [a, b], m: [c]}'
        $null = Import-KvKey one.yaml -Prefix app/ -IfAbsent
        Get-Text | Should -Be 'l/0=root m/0=c'
    }

    It 'of skipped files stay with -Delete' {
        'a', '.env', '.ssh/key' | ForEach-Object { $null = New-Item dots/$_ -Value new -Force }
        '.env', '.ssh/key', '.gone' | ForEach-Object { Set-KvKey app/$_ old }
        Sync-KvKey dots app/ -Delete 3> $null 6> $null
        Get-Text | Should -Be '.env=old .ssh/key=old a=new'
    }

    It 'come from an export of Consul with the pipeline in the manual' {
        $page = Get-Content "$PSScriptRoot/../../../docs/files.md" -Raw
        Set-Content consul.json '[{"key":"app/","value":""},{"key":"app/a","value":"MQ=="},{"key":"app/b","value":""}]'
        . ([scriptblock]::Create([regex]::Match($page, '(?s)## Import from Consul.*?```powershell(.*?)```').Groups[1]))
        Get-Text | Should -Be 'a=1 b='
    }
}

Describe 'A file beyond the limits' -Tag Extended {
    It 'is refused: <name>' -ForEach @(
        @{ name = 'list.toml'; text = 'a = ' + '[' * 100000; why = 'nested deeper than 64 levels' }
        @{ name = 'dots.toml'; text = 'a.' * 100000 + 'a = 1'; why = 'nested deeper than 64 levels' }
        @{ name = 'list.psd1'; text = '@{ a = ' + '@(' * 100000; why = 'nested deeper than 64 levels' }
        @{ name = 'sum.psd1'; text = '@{ a = 1' + ' -1' * 500000 + ' }'; why = 'are not evaluated' }
        @{ name = 'commas.psd1'; text = '@{ a = ' + ',' * 100000 + '1 }'; why = 'line 1' }
        @{ name = 'list.yaml'; text = "a:`n" + '- ' * 100000; why = 'nested deeper than 64 levels' }
        @{ name = 'key.csv'; text = "Key,Value`n" + 'a/' * 100000 + ',1'; why = 'nested deeper than 64 levels' }
        @{ name = 'large.toml'; text = '#' * 5MB; why = 'maximum size of 4 MiB' }
        @{
            name = 'aliases.yaml'; why = 'maximum size of 128 MiB'
            text = "a: &a $('x' * 1MB)`nb: &b [$('*a, ' * 20)]`nc: [$('*b, ' * 20)]"
        }
    ) {
        Set-Content $name $text
        { Sync-KvKey $name app/ -WhatIf } | Should -Throw "*$why*" -ErrorId 'Kv*'
    }

    It 'is refused in a folder' {
        $file = (New-Item huge/a -Force).OpenWrite()
        $file.SetLength(65MB)
        $file.Dispose()
        { Sync-KvKey huge app/ } | Should -Throw '*maximum size of 64 MiB*' -ErrorId 'KvFileFailed*'
    }

    It 'is not opened if it is a pipe in a folder' -Tag Unix {
        $null = New-Item pipes/empty -Force
        mkfifo pipes/pipe
        { Sync-KvKey pipes app/ } | Should -Throw '*pipe: pipes, sockets and devices are not supported*'
    }
}
