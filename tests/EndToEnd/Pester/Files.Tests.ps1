# Tests the import of files as people save them, and the export of keys.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster

    # Writes a file, imports it with the prefix x/, and returns its keys and values as a table.
    function Import-Text([string] $Name, $Content, [hashtable] $With = @{}) {
        $bytes = $Content
        if ($Content -is [string]) { $bytes = [System.Text.Encoding]::UTF8.GetBytes($Content) }
        [System.IO.File]::WriteAllBytes("$TestDrive/$Name", $bytes)
        Remove-KvKey x/ -Prefix -Force
        $null = Import-KvKey "$TestDrive/$Name" -Prefix x/ -WarningVariable script:warnings -WarningAction SilentlyContinue @With
        $keys = [ordered]@{}
        Get-KvKey x/ -Prefix | ForEach-Object { $keys[$_.Key.Substring(2)] = $_.Value }
        $keys
    }

    # Loads a different version of the library than the module.
    function Get-OtherYaml {
        $packages = dotnet msbuild "$PSScriptRoot/../../Support/Harness" -getProperty:NuGetPackageRoot
        (Get-Item "$packages/yamldotnet/16.*/lib/netstandard2.0/YamlDotNet.dll")[0].FullName
    }

    function Should-HaveKeys([hashtable] $Expected, [Parameter(ValueFromPipeline)] $Keys) {
        ($Keys.GetEnumerator() | ForEach-Object { "$($_.Key)=$($_.Value)" }) | Should -Be ($Expected.GetEnumerator() | ForEach-Object { "$($_.Key)=$($_.Value)" } | Sort-Object -CaseSensitive)
    }
}

Describe 'Import-KvKey reads' -Tag Extended {
    It 'YAML, and keeps the exact text of values' {
        Import-Text a.yaml @'
# settings
base: &base { host: db, port: 0123 }
app:
  <<: *base
  port: 1.10
  on: yes
  since: 2026-01-01   # a date
  list: [a, [b], { c: ~ }]
  text: |
    two
    lines
  same: *base
other: "quoted # text"
'@ | Should-HaveKeys @{
            'base/host' = 'db'; 'base/port' = '0123'; 'app/host' = 'db'; 'app/port' = '1.10'; 'app/on' = 'yes'; 'app/since' = '2026-01-01'
            'app/list/0' = 'a'; 'app/list/1/0' = 'b'; 'app/text' = "two`nlines`n"; 'app/same/host' = 'db'; 'app/same/port' = '0123'
            'other' = 'quoted # text'
        }
        $warnings | Should -BeNullOrEmpty
    }

    It 'JSON with comments, and keeps the exact text of numbers' {
        Import-Text a.json '{ "a": { "n": 1.10, "e": 1E3, "b": true, "z": null }, /* c */ "l": [1, [2]], "d": "2026-01-01T00:00:00Z", "u": "\ud83d\ude00" }' |
            Should-HaveKeys @{ 'a/n' = '1.10'; 'a/e' = '1E3'; 'a/b' = 'true'; 'l/0' = '1'; 'l/1/0' = '2'; d = '2026-01-01T00:00:00Z'; u = '😀' }
    }

    It 'TOML with arrays of tables' {
        Import-Text a.toml @'
title = "x"
[server]
[server.a]
port = 1_000
since = 2026-01-01
[[fruit]]
name = 'apple'
[fruit.look]
color = "red"
[[fruit]]
name = "banana"
more = { a.b = 1.10, c = [1, 2] }
'@ | Should-HaveKeys @{
            title = 'x'; 'server/a/port' = '1_000'; 'server/a/since' = '2026-01-01'; 'fruit/0/name' = 'apple'; 'fruit/0/look/color' = 'red'
            'fruit/1/name' = 'banana'; 'fruit/1/more/a/b' = '1.10'; 'fruit/1/more/c/0' = '1'; 'fruit/1/more/c/1' = '2'
        }
        $warnings | Should -BeNullOrEmpty
    }

    It 'variables in the format of shells' {
        Import-Text .env.local "# c`r`nexport A=1 # one`r`nB='x # y'`r`nC=`"a\nb`"`r`nD = it's`r`nE=`r`nF=`"two`r`nlines`" # z`r`n" |
            Should-HaveKeys @{ A = '1'; B = 'x # y'; C = "a`nb"; D = "it's"; E = ''; F = "two`nlines" }
        Import-Text b.env 'G=$HOME/x' | Should-HaveKeys @{ G = '$HOME/x' }
        $warnings | Should -BeLike "*b.env, line 1: *variables are not expanded; use single quotes."
    }

    It 'tables of <name>' -ForEach @(
        @{ name = 'Excel'; text = "sep=;`r`nkey;value`r`na;`"x;`"`"y`"`"`"`r`n`r`n#b;`"two`r`nlines`"`r`n" }
        @{ name = 'Windows PowerShell'; text = "#TYPE Setting`r`n`"Value`",`"Key`"`r`n`"x;`"`"y`"`"`",`"a`"`r`n`"two`r`nlines`",`"#b`"" }
        @{ name = 'a spreadsheet with tabs'; text = "Key`tValue`na`t`"x;`"`"y`"`"`"`n#b`t`"two`r`nlines`"" }
    ) {
        Import-Text a.csv $text | Should-HaveKeys @{ a = 'x;"y"'; '#b' = "two`nlines" }
        $warnings | Should -BeNullOrEmpty
    }

    It '<format> with <what>' -ForEach @(
        @{ format = 'toml'; what = 'comments after values'; text = "a = 1 # one`nb = [`n  0.5, # half`n  true # yes`n]`nc = 2024-05-01#a date"; keys = @{ a = '1'; 'b/0' = '0.5'; 'b/1' = 'true'; c = '2024-05-01' } }
        @{ format = 'toml'; what = 'tabs in strings'; text = "a = `"l`tr`"`nb = 'l`tr'"; keys = @{ a = "l`tr"; b = "l`tr" } }
        @{ format = 'yaml'; what = 'no line break at the end'; text = "a: |`n  x"; keys = @{ a = 'x' } }
        @{ format = 'yaml'; what = 'empty documents'; text = "---`n---`na: 1`n---`n"; keys = @{ a = '1' } }
        @{ format = 'yaml'; what = 'CRLF in a block'; text = "a: |`r`n`r`n  x`r`n"; keys = @{ a = "`nx`n" } }
        @{ format = 'toml'; what = 'CRLF in strings'; text = "a = '''`r`nx`r`ny'''`r`nb = `"`"`"x`r`ny\r\n`"`"`""; keys = @{ a = "x`ny"; b = "x`ny`r`n" } }
        @{ format = 'yaml'; what = 'nulls'; text = "a:`nb: null`nc: 'null'`nd: !!str ~`ne: {}"; keys = @{ c = 'null'; d = '~' } }
        @{ format = 'env'; what = 'a value that begins with #'; text = "A=#pw`nB=#pw # c"; keys = @{ A = '#pw'; B = '#pw' } }
        @{ format = 'env'; what = 'a backslash before a quote'; text = "A='it\'s'`nB='C:\'`nC='x'"; keys = @{ A = "it's"; B = 'C:\'; C = 'x' } }
        @{ format = 'csv'; what = 'blanks around fields'; text = "Key , Value`r`n a, `"x , y `" `r`n   `r`nb, 2`t`r`n"; keys = @{ a = 'x , y '; b = '2' } }
        @{ format = 'csv'; what = 'empty rows'; text = "Key;Value`r`na;1`r`n;`r`n;`r`nb;2`r`n"; keys = @{ a = '1'; b = '2' } }
        @{ format = 'csv'; what = 'a title'; text = "Settings 2026;`n;`nKey;Value`na;1"; keys = @{ a = '1' } }
        @{ format = 'csv'; what = 'Name as the key column'; text = "Name`n`"Name `",`" Value`"`n`"a`",`"1`""; keys = @{ a = '1' } }
        @{ format = 'csv'; what = 'formulas and apostrophes of an earlier export'; text = "Key,Value`na,=1`nb,'=1`nc,`"'- x`""; keys = @{ a = '=1'; b = "'=1"; c = "'- x" } }
        @{ format = 'jsonc'; what = 'comments'; text = "{//c`n`"a`":1}"; keys = @{ a = '1' } }
        @{ format = 'env'; what = 'intact Windows paths'; text = "A='C:\new'`nB=`"C:\\new`"`nC=C:\new`nD=`"C:\Users`"`nE=`"Note:\nDone.\n`""; keys = @{ A = 'C:\new'; B = 'C:\new'; C = 'C:\new'; D = 'C:\Users'; E = "Note:`nDone.`n" } }
        @{ format = 'env'; what = 'backticks'; text = "A=``x #y``  # z`nB=``two`n`"lines`"```nexport  C=plain # c"; keys = @{ A = 'x #y'; B = "two`n`"lines`""; C = 'plain' } }
    ) {
        Import-Text "a.$format" $text | Should-HaveKeys $keys
        $warnings | Should -BeNullOrEmpty
    }

    It '<encoding> with a byte order mark' -ForEach @(
        @{ encoding = 'utf-8' }, @{ encoding = 'utf-16' }, @{ encoding = 'utf-16BE' }, @{ encoding = 'utf-32' }
    ) {
        $coding = [System.Text.Encoding]::GetEncoding($encoding)
        $bytes = $coding.GetPreamble() + $coding.GetBytes("Käse: 😀`r`n")
        Import-Text a.yaml $bytes | Should-HaveKeys @{ 'Käse' = '😀' }
    }

    It 'a folder whose files end with a line break' {
        $null = New-Item -ItemType Directory $TestDrive/folder/db, $TestDrive/folder/.git
        Set-Content $TestDrive/folder/db/host 'localhost'
        [System.IO.File]::WriteAllBytes("$TestDrive/folder/bytes", [byte[]](0, 255, 10))
        Set-Content $TestDrive/folder/utf16 'Käse' -Encoding unicode
        $null = Import-KvKey $TestDrive/folder -Prefix y. -Separator . -WarningVariable warnings -WarningAction SilentlyContinue
        (Get-KvKey y.db.host).Value | Should -Be 'localhost'
        (Get-KvKey y.utf16).Value | Should -Be 'Käse'
        (Get-KvKey y.bytes).GetValueBytes() | Should -Be 0, 255, 10
        $warnings | Should -BeLike '*.git: skipped*'
    }

    It 'no links in a folder' -Tag Administrator, NotOnWine {
        $null = New-Item -ItemType SymbolicLink $TestDrive/folder/link -Target $TestDrive
        { Import-KvKey $TestDrive/folder } | Should -Throw -ErrorId 'KvExportInvalid*' -ExpectedMessage '*link: links are not supported*'
    }

    It 'all files that a wildcard matches, and names with brackets' {
        $null = New-Item -ItemType Directory $TestDrive/many
        Set-Content $TestDrive/many/a.yaml 'a: 1'
        Set-Content $TestDrive/many/b.yaml "a: 1`nb: 2"
        Set-Content -LiteralPath "$TestDrive/many/c[1].yml" 'c: 3'
        Import-KvKey $TestDrive/many/*.yaml -Prefix many/ | ForEach-Object Count | Should -Be 0, 2
        (Import-KvKey "$TestDrive/many/c[1].yml" -Prefix many/).Count | Should -Be 1
        (Get-Item -LiteralPath "$TestDrive/many/c[1].yml" | Import-KvKey -Prefix many/).Count | Should -Be 1
        (Import-KvKey -LiteralPath "$TestDrive/many/c[1].yml" -Prefix many/).Count | Should -Be 1
        Get-KvKey many/ -Prefix | ForEach-Object { "$($_.Key)=$($_.Value)" } | Should -Be 'many/a=1', 'many/b=2', 'many/c=3'
        { Import-KvKey $TestDrive/many/*.toml } | Should -Throw -ErrorId 'KvFileFailed*' -ExpectedMessage '*No file matches*'
    }

    It 'a file with a prefix, with or without a slash' {
        Set-Content $TestDrive/below.yaml 'host: a'
        foreach ($prefix in 'below', 'below/', 'below-') { $null = Import-KvKey $TestDrive/below.yaml -Prefix $prefix }
        (Get-KvKey below -Prefix).Key | Should -Be 'below-host', 'below/host'
    }

    It 'a file with any extension and -Format, and an export with any name' {
        Import-Text settings.conf 'A=1' @{ Format = 'Env' } | Should-HaveKeys @{ A = '1' }
        Import-Text old.json "{`"format`":`"kv-export`",`"version`":1,`"revision`":1}`n{`"key`":`"a`",`"value`":`"1`"}`n{`"count`":1}`n" | Should-HaveKeys @{ a = '1' }
    }
}

Describe 'Import-KvKey reports with file and line' -Tag Extended {
    It '<why>' -ForEach @(
        @{ file = 'a.yaml'; text = "a: 1`nb: 2`na: 3"; why = "line 3: duplicate key 'a', first in line 1" }
        @{ file = 'a.yaml'; text = "a: 1`nb: !secret db"; why = "line 2: *resolve the tag '!secret'*" }
        @{ file = 'a.yaml'; text = "a: *b"; why = "line 1: undefined anchor; put a text with a * in quotes" }
        @{ file = 'a.yaml'; text = "a: 1`n b: 2"; why = 'line 2: *invalid mapping' }
        @{ file = 'a.yaml'; text = "c: 2`nx:`n  y: 1`na:`n`tb: 1"; why = 'line 5: *invalid tab as indentation' }
        @{ file = 'a.yaml'; text = "b: 1`na: [1, 2`nb: 3"; why = 'line 2: a bracket or quote is not closed*' }
        @{ file = 'a.yaml'; text = "a: {`n  b: 1`n  c: 2`n}"; why = "line 3: *did not find expected ','*" }
        @{ file = 'a.yaml'; text = "a: |`n    `n  # text or comment`n"; why = 'line 2: *a leading empty line with more spaces' }
        @{ file = 'a.yaml'; text = "a: 1`n? `n: 2"; why = 'line 2: an entry without a name' }
        @{ file = 'a.yaml'; text = "a: 1`nb: {{ .Values.b }}"; why = 'line 2: a key must be a string*' }
        @{ file = 'a.yaml'; text = "port: 80`n---`nprofile: dev"; why = 'line 3: only one YAML document is allowed*' }
        @{ file = 'a.yaml'; text = "a: {b: 1}`na: {c: 2}"; why = "line 2: duplicate key 'a', first in line 1" }
        @{ file = 'a.yaml'; text = '- a'; why = 'line 1: the top level must be a map*' }
        @{ file = 'a.json'; text = '[{"key":"a","value":"MQ=="}]'; why = 'line 1: the top level must be a map*' }
        @{ file = 'a.json'; text = '{"a":1} {"b":2}'; why = 'line 1: Additional text*' }
        @{ file = 'a.yaml'; text = "a:`n  x.io/y: 1"; why = "line 2: the name 'x.io/y' *-Separator ':'" }
        @{ file = 'a.toml'; text = "['a/b'.c]`n'd:e' = 1"; why = "line 1: the name 'a/b' *-Separator '|'" }
        @{ file = 'a.env'; text = 'A= #x'; why = 'line 1: the # could begin a value or a comment*' }
        @{ file = 'a.env'; text = 'A="${B}"'; why = 'line 1: variables are not expanded*' }
        @{ file = 'a.env'; text = 'set A=1'; why = 'line 1: expected NAME=value' }
        @{ file = 'a.json'; text = '{"a":{"b":1},"a/b":2}'; why = "line 1: duplicate key 'a/b', first in line 1" }
        @{ file = 'a.json'; text = '{"a":[1'; why = 'line 1: unexpected end of file' }
        @{ file = 'a.toml'; text = "b = 1`na = 01"; why = 'line 2: Unexpected leading zero*' }
        @{ file = 'a.toml'; text = 'a = { b = 1,, }'; why = 'line 1: Unexpected*' }
        @{ file = 'a.env'; text = "A=1`nB"; why = 'line 2: expected NAME=value' }
        @{ file = 'a.env'; text = "A=1`nB='x`n"; why = 'line 2: a closing quote is missing*' }
        @{ file = 'a.csv'; text = "setting,value`na,1"; why = 'line 1: the column Key is missing' }
        @{ file = 'a.csv'; text = "key,value`na,`"1`n2`"`nb,2,3"; why = 'line 4: expected 2 fields, but found 3' }
    ) {
        { Import-Text $file $text } | Should -Throw -ErrorId 'KvExportInvalid*' -ExpectedMessage "*$file, $why*"
        Test-KvKey x/ -Prefix | Should -BeFalse
    }

    It 'text in another encoding: <_>' -ForEach '41 3D E9', 'EF BB BF 41 3D E9', '41 00 3D 00' {
        $bytes = [byte[]] ($_ -split ' ' -replace '^', '0x')
        { Import-Text a.env $bytes } |
            Should -Throw -ErrorId 'KvExportInvalid*' -ExpectedMessage '*a.env is not valid UTF-8*'
    }

    It 'escapes in the Windows path <path>' -ForEach @(
        @{ path = 'C:\new\tools'; value = "C:`new`tools" }, @{ path = '\\host\share'; value = '\host\share' }
        @{ path = '.\run'; value = ".`run" }, @{ path = '%HOME%\a\tools'; value = "%HOME%\a`tools" }
    ) {
        Import-Text a.env "`nA=`"$path`"" | Should-HaveKeys @{ A = $value }
        $warnings | Should -HaveCount 1
        $warnings | Should -BeLike '*a.env, line 2: *are escapes; use single quotes.'
    }

    It 'the column Name next to Key' {
        Import-Text a.csv "Name,Key,Value`nn,k,1" | Should-HaveKeys @{ k = '1' }
        $warnings | Should -BeLike '*line 1: ignored the columns Name;*'
    }
}

Describe 'A file from Export-KvKey' -Tag Extended {
    BeforeAll {
        Remove-KvKey -From "`0" -Force
        $values = 'plain', '', ' spaces ', '01', 'yes', '~', '1.10', '2026-01-01', "two`nlines", "ends`n", "tab`t", 'a: b # c', '"quoted"', "it's", '{x}',
            '$HOME `x` \n \', 'a,b;c|d', 'Käse 😀', '=1', '<<', '- x', '%', "$([char] 0xfeff)x", "$([char] 0x85)$([char] 0x2028)", "  indented`n first", "a`n`n`n", "x`n ", "`n", 'null', '#', '!a', '&a', '*a', '@', ('long ' * 50)
        $number = 0
        $values | ForEach-Object { Set-KvKey "t/$($number % 3)/$(($number++))" $_ }
        'k', 'k!', 'k/a', 'k/a/b', 'k/b', '/a', 'b//c', 'end/', 'with space', 'with.dot', 'Käse', '"', '01', 'yes' | ForEach-Object { Set-KvKey "t/names/$_" $_ }

        function Get-All([string] $Prefix) { Get-KvKey $Prefix -Prefix | ForEach-Object { "$($_.Key.Substring($Prefix.Length))=$([convert]::ToBase64String($_.GetValueBytes()))" } }
    }

    It 'restores the same keys: <_>' -ForEach 'a.json', 'a.yaml', 'a.toml', 'a.psd1', 'a.csv' {
        $export = Export-KvKey $TestDrive/$_ -Prefix t/ -WarningAction SilentlyContinue
        $export.Count | Should -Be ($values.Count + 14)
        Remove-KvKey back/ -Prefix -Force
        $null = Import-KvKey $TestDrive/$_ -Prefix back/ -WarningAction SilentlyContinue
        Get-All back/ | Should -Be (Get-All t/)
    }

    It 'restores the same keys from a folder if their names are simple' {
        $null = Export-KvKey $TestDrive/folder/ -Key 't/[0-9]*' -WarningAction SilentlyContinue
        Remove-KvKey back/ -Prefix -Force
        $null = Import-KvKey $TestDrive/folder/ -Prefix back/ -WarningAction SilentlyContinue
        Get-All back/t/ | Should -Be (Get-All t/ | Where-Object { $_ -match '^\d' })
    }

    It 'has the line <line> in a .env file' -ForEach @(
        @{ value = 'C:\dir'; line = 'A=''C:\dir''' }, @{ value = '#$x'; line = 'A=''#$x''' }
        @{ value = "it's"; line = 'A="it''s"' }, @{ value = '\\host\a'; line = 'A="\\\\host\\a"' }
    ) {
        Set-KvKey env/A $value
        $null = Export-KvKey $TestDrive/a.env -Prefix env/ -Force
        Get-Content $TestDrive/a.env | Should -BeExactly $line
    }

    It 'is not written as .env if other programs would misread <key>=<value>' -ForEach @(
        @{ key = 'A'; value = 'a b\' }, @{ key = 'A'; value = '${B}' }, @{ key = 'A'; value = 'it''s $5' }
        @{ key = 'db host'; value = '1' }, @{ key = 'A'; value = 'C:\dir\' }
    ) {
        Remove-KvKey env/ -Prefix -Force
        Set-KvKey env/$key $value
        { Export-KvKey $TestDrive/b.env -Prefix env/ } |
            Should -Throw -ErrorId 'KvFormatUnfit*' -ExpectedMessage "*'$key'*"
    }

    It 'keeps a name with a slash if the separator is another one' {
        Set-Content $TestDrive/helm.json '{"annotations":{"x.io/y":"a"}}'
        Sync-KvKey $TestDrive/helm.json helm/ -Separator : -Delete 6> $null
        $null = Export-KvKey $TestDrive/helm.json -Prefix helm/ -Separator : -Force
        (Get-Content $TestDrive/helm.json -Raw) -replace '\s' | Should -Be '{"annotations":{"x.io/y":"a"}}'
    }

    It 'has no formulas in CSV' {
        $formulas = '=1+1', '+A1', '-Xmx1g', '@SUM(1,2)', '-1+2', "`t=1", "-1`n"
        $others = '-1', '+1.5', '-2e-3', "'=1", 'a=1'
        $formulas + $others | ForEach-Object { Set-KvKey "f/$_" $_; Set-KvKey "f/k$_" $_ }
        Set-KvKey f/=key "'=1"
        (Export-KvKey $TestDrive/f.csv -Prefix f/).Count | Should -Be 25
        $rows = Import-Csv $TestDrive/f.csv
        $formulas.ForEach{ "'$_" } + $others | ForEach-Object { $rows.Key | Should -Contain $_; $rows.Value -ceq $_ | Should -Not -BeNullOrEmpty }
        $rows.Key + $rows.Value | Where-Object { $_ -cin $formulas } | Should -BeNullOrEmpty

        $rows | Export-Csv $TestDrive/saved.csv -Delimiter ';' -NoTypeInformation -Encoding UTF8
        foreach ($file in 'f.csv', 'saved.csv') {
            $null = Import-KvKey $TestDrive/$file -Prefix "$file/" -WarningAction Stop
            Get-All "$file/" | Should -BeExactly (Get-All f/)
        }

        $rows | Set-KvKey
        (Get-KvKey -LiteralKey ($formulas + $others)).Value | Should -BeExactly ($formulas + $others)
    }

    It 'has two columns in CSV if nothing is escaped' {
        Set-KvKey two-a -1
        $null = Export-KvKey $TestDrive/two.csv -Key two-*
        Get-Content $TestDrive/two.csv | Should -Be 'Key,Value', 'two-a,-1'
    }

    It 'has arrays with -AsArray: <format>' -ForEach @(
        @{ format = 'json'; text = '{"gap":{"0":"a","2":"b"},"l":[["a"],{"k":"b"},"c","d","e","f","g","h","i","j","k"],"pad":{"00":"a"}}' }
        @{ format = 'yaml'; text = 'gap:"0":a"2":bl:--a-k:b-c-d-e-f-g-h-i-j-kpad:"00":a' }
        @{ format = 'toml'; text = 'gap.0="a"gap.2="b"l=[["a"],{k="b"},"c","d","e","f","g","h","i","j","k"]pad.00="a"' }
    ) {
        $null = Import-Text in.json '{"gap":{"0":"a","2":"b"},"l":[["a"],{"k":"b"},"c","d","e","f","g","h","i","j","k"],"pad":{"00":"a"}}'
        foreach ($prefix in 't/', 'x/l/', 'x/') {
            $null = Export-KvKey $TestDrive/list.$format -Prefix $prefix -AsArray -Force 3> $null
            Remove-KvKey back/ -Prefix -Force
            $null = Import-KvKey $TestDrive/list.$format -Prefix back/ 3> $null
            Get-All back/ | Should -BeExactly (Get-All $prefix)
        }

        (Get-Content $TestDrive/list.$format -Raw) -replace '\s' | Should -BeExactly $text
    }

    It 'is not written with -AsArray in a format without arrays' {
        { Export-KvKey $TestDrive/list.csv -AsArray } | Should -Throw -ErrorId 'KvParameterConflict*'
    }

    It 'never merges <first> and <second>' -ForEach @(
        @{ first = 'Db/x'; second = 'db/y' }, @{ first = 'a/X'; second = 'a/x' }
    ) {
        $folder = New-Item -ItemType Directory "$TestDrive/$(New-Guid)"
        Remove-KvKey case/, back/ -Prefix -Force
        Set-KvKey case/$first 1
        $null = Export-KvKey $folder/old/ -Prefix case/
        Set-KvKey case/$second 2
        $ignoresCase = Test-Path $folder/OLD
        if ($ignoresCase) {
            { Export-KvKey $folder/new/ -Prefix case/ } | Should -Throw "*'$second' conflicts with '$first'*" -ErrorId 'KvFormatUnfit*'
            Remove-KvKey case/$first
            { Export-KvKey $folder/old/ -Prefix case/ -Force } | Should -Throw -ErrorId 'KvFormatUnfit*'
            Get-ChildItem $folder -Recurse -File | Get-Content | Should -Be 1
        }
        else {
            $null = Export-KvKey $folder/old/ -Prefix case/ -Force -WarningVariable warnings 3> $null
            $warnings | Should -BeLike "*'$second' conflicts with '$first' on Windows*"
            $null = Import-KvKey $folder/old -Prefix back/
            Get-All back/ | Should -BeExactly (Get-All case/)
        }
    }

    It 'contains binary values if the format supports them; otherwise the error names the key' {
        Remove-KvKey back/ -Prefix -Force
        Set-KvKey bytes/a ([byte[]](0, 255))
        foreach ($file in 'b.yaml', 'bytes/') {
            $null = Export-KvKey $TestDrive/$file -Prefix bytes/
            $null = Import-KvKey $TestDrive/$file -Prefix back/
            (Get-KvKey back/a).GetValueBytes() | Should -Be 0, 255
        }

        foreach ($file in 'b.json', 'b.toml', 'b.csv', 'b.env') {
            { Export-KvKey $TestDrive/$file -Prefix bytes/ } | Should -Throw -ErrorId 'KvFormatUnfit*' -ExpectedMessage "*'a' is not text*"
            Test-Path $TestDrive/$file | Should -BeFalse
        }
    }

    It 'is not written for a key that is not a valid file name' -ForEach '..', '.hidden', 'a//b', 'a/' {
        Set-KvKey "odd/$_" 1
        { Export-KvKey $TestDrive/odd/ -Prefix odd/ } | Should -Throw -ErrorId 'KvFormatUnfit*' -ExpectedMessage "*The key '$_'*"
        Test-Path $TestDrive/odd* | Should -BeFalse
        Remove-KvKey odd/ -Prefix -Force
    }

    It 'is not written if a file and a folder would have the same name' {
        'odd/a', 'odd/a/b' | ForEach-Object { Set-KvKey $_ 1 }
        { Export-KvKey $TestDrive/odd/ -Prefix odd/ } | Should -Throw -ErrorId 'KvFormatUnfit*' -ExpectedMessage "*'a/b'*a file and a folder cannot have the same name*"
        Remove-KvKey odd/ -Prefix -Force
    }

    It 'overwrites a folder only with -Force, and removes other files only with -Delete' {
        'old/gone', 'a', '.git/config' | ForEach-Object { $null = New-Item $TestDrive/there/$_ -Force }
        Set-KvKey there/a/b 1
        { Export-KvKey $TestDrive/there -Prefix there/ -Delete } | Should -Throw -ErrorId 'KvFileFailed*'
        { Export-KvKey $TestDrive/there -Prefix there/ -Force } |
            Should -Throw -ErrorId 'KvFileFailed*' -ExpectedMessage '*matches no exported key*add -Delete*'
        Test-Path $TestDrive/there/old/gone | Should -BeTrue
        $null = Export-KvKey $TestDrive/there -Prefix there/ -Force -Delete
        (Get-ChildItem $TestDrive/there -Recurse -Force).Name | Sort-Object | Should -Be .git, a, b, config
    }

    It 'removes a link from a folder, but not the files behind the link' -Tag Administrator, NotOnWine {
        $outside = New-Item $TestDrive/outside/precious -Force
        $null = New-Item -ItemType SymbolicLink $TestDrive/there/link -Target $outside.DirectoryName
        $null = Export-KvKey $TestDrive/there -Prefix there/ -Force -Delete
        Test-Path $TestDrive/there/link, $outside | Should -Be $false, $true
    }
}

Describe 'Export-KvKey -Force' -Tag Extended {
    It 'keeps an existing file if there are no keys' -ForEach 'b.json', 'b.yaml', 'b.csv', 'b.jsonl' {
        Set-KvKey kept/a 1
        $null = Export-KvKey $TestDrive/$_ -Prefix kept/
        $before = Get-Content $TestDrive/$_ -Raw
        Remove-KvKey kept/a
        { Export-KvKey $TestDrive/$_ -Prefix kept/ -Force } | Should -Throw -ErrorId 'KvKeyNotFound*'
        Get-Content $TestDrive/$_ -Raw | Should -Be $before
    }
}

Describe 'The libraries that read files' -Tag Extended {
    It 'work with another version that is loaded <when>' -Tag NotOnWine -ForEach @(
        @{ when = 'first'; order = 'theirs', 'ours' }, @{ when = 'later'; order = 'ours', 'theirs' }
    ) {
        # A process can import only one module of the same name, so each order runs in its own process.
        $script = @{
            theirs = "Add-Type -Path '$(Get-OtherYaml)'; [YamlDotNet.Serialization.DeserializerBuilder]::new().Build().Deserialize('a: theirs', [hashtable])['a']"
            ours   = "Import-Module '$((Get-Module Kv).Path)'; Connect-KvCluster '$((Get-KvConnection -Default).Endpoint[0])' | Out-Null; " +
            "Set-KvKey version/a ours; Export-KvKey '$TestDrive/$when.yaml' -Prefix version/ | Out-Null; Import-KvKey '$TestDrive/$when.yaml' | Out-Null; (Get-KvKey a).Value"
        }
        Invoke-Shell ($order.ForEach{ $script[$_] } -join '; ') | Should -Be $order
    }
}

Describe 'A CSV file for programs' -Tag Extended {
    It 'has values without the protective apostrophe' {
        Set-KvKey java/heap '-Xmx2g'
        $null = Export-KvKey $TestDrive/java.csv -Prefix java/ -NoFormulaEscape
        Get-Content $TestDrive/java.csv | Should -Be 'Key,Value', 'heap,-Xmx2g'
        { Export-KvKey $TestDrive/java.json -NoFormulaEscape } | Should -Throw '*needs the format Csv*'
    }
}
