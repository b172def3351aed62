# Tests that a program reads from an export what its settings files have described.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    Push-Location $TestDrive

    function Get-Text { "$(Get-KvKey app/ -Prefix | ForEach-Object { "$($_.Key.Substring(4))=$($_.Value)" })" }

    function Set-Keys([string[]] $Pairs) {
        $Pairs | ForEach-Object { $key, $value = $_ -split '=', 2; Set-KvKey app/$key $value }
    }

    function Get-Export([string] $Name, [hashtable] $With = @{}) {
        $null = Export-KvKey $Name -Prefix app/ -Force @With
        ((Get-Content $Name -Raw) -replace '\s+', ' ').Trim()
    }
}

AfterAll { Pop-Location }

Describe 'Settings' -Tag Extended {
    BeforeEach { Remove-KvKey app/ -Prefix -Force }

    Context 'in a format with types' {
        It 'have booleans and numbers without quotes, unless -AsText is given: <name>' -ForEach @(
            @{ name = 'a.json'; typed = '{ "a": false, "b": [ -1.5 ] }'; text = '{ "a": "false", "b": [ "-1.5" ] }' }
            @{ name = 'a.yaml'; typed = 'a: false b: - -1.5'; text = 'a: "false" b: - "-1.5"' }
            @{ name = 'a.toml'; typed = 'a = false b = [-1.5]'; text = 'a = "false" b = ["-1.5"]' }
            @{ name = 'a.psd1'; typed = '@{ a = $false b = @( -1.5 ) }'; text = "@{ a = 'false' b = @( '-1.5' ) }" }
        ) {
            Set-Keys a=false, b/0=-1.5
            Get-Export $name | Should -BeExactly $typed
            Get-Export $name @{ AsText = $true } | Should -BeExactly $text
        }

        It 'keep the quotes of <_>' -ForEach '007', '1.10', '-0', '+1', '1e3', 'False', 'null', '9007199254740992', '0.1234567890123456' {
            Set-Keys "a=$_"
            Get-Export a.json | Should -BeExactly "{ `"a`": `"$_`" }"
        }

        It 'keep the quotes of a secret' {
            Set-KvKey app/pin (ConvertTo-SecureString 1234 -AsPlainText -Force)
            Get-Export a.json @{ IncludeSecrets = $true } | Should -BeExactly '{ "pin": "1234" }'
        }
    }

    Context 'in a .env file' {
        It 'have the names of kvctl exec, and get their keys back: <line>' -ForEach @(
            @{ with = @{}; line = 'Db__Host=a' }
            @{ with = @{ VariableSeparator = '_'; UpperCase = $true }; line = 'DB_HOST=a' }
        ) {
            Set-Keys Db/Host=a, X__Y=b
            $null = Get-Export a.env $with
            (Get-Content a.env) -notlike '#*' | Should -BeExactly $line, X__Y=b
            Remove-KvKey app/ -Prefix -Force
            $null = Import-KvKey a.env -Prefix app/
            Get-Text | Should -BeExactly 'Db/Host=a X__Y=b'
        }

        It 'accept a colon, like kvctl exec, and get their keys back' {
            Set-Keys Db:Host=a
            Get-Export colon.env | Should -BeLike '* Db__Host=a'
            Remove-KvKey app/ -Prefix -Force
            $null = Import-KvKey colon.env -Prefix app/
            Get-Text | Should -BeExactly 'Db:Host=a'
        }

        It 'are not written if a shell would drop a name' {
            Set-Keys api-key=a
            { Get-Export dash.env @{ VariableSeparator = '_'; UpperCase = $true } } |
                Should -Throw '*API-KEY*API_KEY*' -ErrorId 'KvFormatUnfit*'
        }

        It 'keep a separator that is valid in a name' {
            Set-Keys DB_HOST=a
            Get-Export kept.env @{ Separator = '_' } | Should -BeExactly DB_HOST=a
        }

        It 'are not written if two keys give one variable' {
            Set-Keys Db/Host=a, Db__Host=b
            { Get-Export two.env } | Should -Throw "*'Db/Host' and 'Db__Host'*" -ErrorId 'KvFormatUnfit*'
            Test-Path two.env | Should -BeFalse
        }
    }

    Context 'in a .psd1 file' {
        It 'are read: <text>' -ForEach @(
            @{ text = '@{ a = $True; b = $null; c = 1.10; d = -2; 7 = 1e-3 } # note'; keys = '7=1e-3 a=true c=1.10 d=-2' }
            @{ text = '<# note #> [ordered] @{ ''a b'' = @{ using = "x`$y""" ; c = (''it''''s'') } }'; keys = 'a b/c=it''s a b/using=x$y"' }
            @{ text = '@{ a = 1, 2; b = @(@(1, 2); 3); c = @(@(1), @()); d = , @{ e = 1 } }'; keys = 'a/0=1 a/1=2 b/0=1 b/1=2 b/2=3 c/0/0=1 d/0/e=1' }
            @{ text = "@{`r`na = @'`r`n`$(x)`r`n'y'`r`n'@`r`nb = @`"`r`n`"z`"`r`n`"@`r`n}"; keys = "a=`$(x)`n'y' b=`"z`"" }
            @{ text = '@{ a = 10MB; b = 0x10 }'; keys = 'a=10485760 b=16' }
            @{ text = '# empty'; keys = '' }
        ) {
            Set-Content in.psd1 $text
            $null = Import-KvKey in.psd1 -Prefix app/
            Get-Text | Should -BeExactly $keys
        }

        It 'are refused, and never run: <_>' -ForEach @(
            '@{ a = New-Item ran }', '@{ a = "$(New-Item ran)" }', '@{ a = { New-Item ran } }', '@{ a = 1 }; New-Item ran'
            '@{ a = "$env:HOME" }', '@{ a = $env:HOME }', '@{ a = 1 + 1 }', '@{ a = b = 1 }', 'using module ./ran; @{}'
            '@{ a = 1; A = 2 }', '@{ a = 1 }; @{ b = 1 }', '@(1)', '@{ a = '
        ) {
            Set-Content in.psd1 '', $_
            { Import-KvKey in.psd1 -Prefix app/ } | Should -Throw '*in.psd1, line [23]: *' -ErrorId 'KvExportInvalid*'
            Test-Path ran | Should -BeFalse
        }

        It 'are written as PowerShell reads them' {
            $text = "K$([char] 0xe4)se $([char] 0x2019)$([char] 0x201c) `$(x) ``"
            Set-Keys on=false, port=80, list/0/0=a, list/0/1=b, list/1/0=c, one/0/0=d, "a b=$text", "lines=$text`r`n"
            $null = Get-Export out.psd1
            $read = Import-PowerShellDataFile out.psd1
            $read.on | Should -BeFalse
            $read.port + 1 | Should -Be 81
            $read.list[0][1], $read.list[1][0], $read.one[0][0] | Should -Be b, c, d
            $read.list.Count | Should -Be 2
            $read.'a b', $read.lines | Should -BeExactly $text, "$text`r`n"
        }

        It 'are not written if two names differ only in case' {
            Set-Keys Db/a=1, db/b=1
            { Get-Export case.psd1 } | Should -Throw "*'Db/a' and 'db/b'*" -ErrorId 'KvFormatUnfit*'
        }
    }

    It 'do not replace <_> without -Format' -ForEach 'a.ini', 'a.properties', 'a.xml', 'a.conf', 'a.CONFIG', 'Caddyfile' {
        Set-Keys a=1
        Set-Content $_ mine
        { Get-Export $_ } | Should -Throw '*-Format*' -ErrorId 'KvFormatUnfit*'
        Get-Content $_ | Should -Be mine
        Get-Export $_ @{ Format = 'Env' } | Should -Be a=1
    }

    It 'get the format Exact under an unknown name, but not under that of a settings file' {
        Set-Keys a=1
        1..2 | ForEach-Object { Get-Export keys.bak | Should -BeLike '{"format":"kv-export"*' }
        { Get-Export new.ini } | Should -Throw '*-Format*'
        Get-ChildItem new.ini* | Should -BeNullOrEmpty
    }

    It 'are not written as CSV if a value has CRLF' {
        Set-Keys "a=x`r`ny"
        { Get-Export a.csv } | Should -Throw "*'a' contains a carriage return*" -ErrorId 'KvFormatUnfit*'
    }

    It 'are not written with a parameter of another format: <name>' -ForEach @(
        @{ name = 'a.env'; with = @{ AsText = $true } }, @{ name = 'a.json'; with = @{ UpperCase = $true } }
        @{ name = 'a.yaml'; with = @{ VariableSeparator = '_' } }
    ) {
        { Get-Export $name $with } | Should -Throw -ErrorId 'KvParameterConflict*'
    }

    It 'fill the template of the manual, which fails for a missing key' {
        $page = Get-Content "$PSScriptRoot/../../../docs/files.md" -Raw
        Set-Content template.ps1 ([regex]::Match($page, '(?s)## Other formats.*?```powershell(.*?)```').Groups[1].Value)
        Set-KvKey web/backends/0 a
        Set-KvKey web/backends/1 b
        { ./template.ps1 } | Should -Throw '*port*'
        Test-Path web.conf | Should -BeFalse
        Set-KvKey web/port 80
        ./template.ps1
        ((Get-Content web.conf -Raw) -replace '\s+', ' ').Trim() |
            Should -BeExactly 'upstream web { server a; server b; } server { listen 80; location / { proxy_pass http://web; } }'
    }
}
