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
        (Get-Item "$packages/yamldotnet/18.*/lib/netstandard2.0/YamlDotNet.dll")[0].FullName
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
---
other: "quoted # text"
'@ | Should-HaveKeys @{
            'base/host' = 'db'; 'base/port' = '0123'; 'app/host' = 'db'; 'app/port' = '1.10'; 'app/on' = 'yes'; 'app/since' = '2026-01-01'
            'app/list/0' = 'a'; 'app/list/1/0' = 'b'; 'app/list/2/c' = '~'; 'app/text' = "two`nlines`n"; 'app/same/host' = 'db'; 'app/same/port' = '0123'
            'other' = 'quoted # text'
        }
        $warnings | Should -BeNullOrEmpty
    }

    It 'JSON with comments, and keeps the exact text of numbers' {
        Import-Text a.json '{ "a": { "n": 1.10, "e": 1E3, "b": true, "z": null }, /* c */ "l": [1, [2]], "d": "2026-01-01T00:00:00Z", "u": "\ud83d\ude00" }' |
            Should-HaveKeys @{ 'a/n' = '1.10'; 'a/e' = '1E3'; 'a/b' = 'true'; 'a/z' = 'null'; 'l/0' = '1'; 'l/1/0' = '2'; d = '2026-01-01T00:00:00Z'; u = '😀' }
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
        $warnings | Should -BeLike "*b.env, line 1: *variables are not expanded."
    }

    It 'tables of <name>' -ForEach @(
        @{ name = 'Excel'; text = "sep=;`r`nkey;value`r`na;`"x;`"`"y`"`"`"`r`n`r`n#b;`"two`r`nlines`"`r`n" }
        @{ name = 'Windows PowerShell'; text = "#TYPE Setting`r`n`"Value`",`"Key`"`r`n`"x;`"`"y`"`"`",`"a`"`r`n`"two`r`nlines`",`"#b`"" }
        @{ name = 'a spreadsheet with tabs'; text = "Key`tValue`na`t`"x;`"`"y`"`"`"`n#b`t`"two`r`nlines`"" }
    ) {
        Import-Text a.csv $text | Should-HaveKeys @{ a = 'x;"y"'; '#b' = "two`r`nlines" }
        $warnings | Should -BeNullOrEmpty
    }

    It '<format> with <what>' -ForEach @(
        @{ format = 'toml'; what = 'comments after values'; text = "a = 1 # one`nb = [`n  0.5, # half`n  true # yes`n]`nc = 2024-05-01#a date"; keys = @{ a = '1'; 'b/0' = '0.5'; 'b/1' = 'true'; c = '2024-05-01' } }
        @{ format = 'toml'; what = 'tabs in strings'; text = "a = `"l`tr`"`nb = 'l`tr'"; keys = @{ a = "l`tr"; b = "l`tr" } }
        @{ format = 'toml'; what = 'the escapes of TOML 1.1'; text = 'a = "\e\x41\\e"' + "`nb = '\e'`nc = `"`"`"`"\xe4`"`"`""; keys = @{ a = "$([char] 27)A\e"; b = '\e'; c = '"ä' } }
        @{ format = 'toml'; what = 'times without seconds'; text = "a = 07:32 # c`nb = [1979-05-27 07:32-07:00, 1979-05-27T07:32:00-07:00]"; keys = @{ a = '07:32'; 'b/0' = '1979-05-27 07:32-07:00'; 'b/1' = '1979-05-27T07:32:00-07:00' } }
        @{ format = 'toml'; what = 'inline tables over several lines'; text = "a = { # `"{`r`n  b = '#,}',`n  c = { d = [1,`n 2], }`n  , e = '''x`ny''',`n}"; keys = @{ 'a/b' = '#,}'; 'a/c/d/0' = '1'; 'a/c/d/1' = '2'; 'a/e' = "x`ny" } }
        @{ format = 'yaml'; what = 'colons on their own lines inside braces'; text = "a: {`n  b`n  : 1, &x c # d`n  :`n  2`n }"; keys = @{ 'a/b' = '1'; 'a/c' = '2' } }
        @{ format = 'yaml'; what = 'an anchor before a comma inside braces'; text = 'a: { b: &x 1, c: *x }'; keys = @{ 'a/b' = '1'; 'a/c' = '1' } }
        @{ format = 'yaml'; what = 'spaces as the text of a block with a stated indentation'; text = "a: |2`r`n     `r`n  x`ty`r`nb:`n  c: >1`n   `n  d:`n    |1`n      `n"; keys = @{ a = "   `nx`ty`n"; 'b/c' = ''; 'b/d' = "   `n" } }
        @{ format = 'yaml'; what = 'a tab in an empty line'; text = "a: 1`n`t`nb: 2"; keys = @{ a = '1'; b = '2' } }
        @{ format = 'yaml'; what = 'spaces in the first line of a block'; text = "k:`n  a: |`n    `n  b: >+ # c`r`n    `r`n  c:`n  - d: |`n      `n    e: |`n      `n      x`n"; keys = @{ 'k/a' = ''; 'k/b' = "`n"; 'k/c/0/d' = ''; 'k/c/0/e' = "`nx`n" } }
        @{ format = 'yaml'; what = 'spaces after a bar inside a block'; text = "a: |`n  b: |`n    `nc: |1`n   x`n y |`n  `nd:`n    |`n  z |`n    `n"; keys = @{ a = "b: |`n  `n"; c = "  x`ny |`n `n"; d = "z |`n  `n" } }
        @{ format = 'yaml'; what = 'no line break at the end'; text = "a: |`n  x"; keys = @{ a = "x`n" } }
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
        Set-Content $TestDrive/many/b.yaml "a: 2`nb: 2"
        Set-Content -LiteralPath "$TestDrive/many/c[1].yml" 'c: 3'
        Import-KvKey $TestDrive/many/*.yaml -Prefix many/ | ForEach-Object Count | Should -Be 1, 2
        (Import-KvKey "$TestDrive/many/c[1].yml" -Prefix many/).Count | Should -Be 1
        (Get-Item -LiteralPath "$TestDrive/many/c[1].yml" | Import-KvKey -Prefix many/).Count | Should -Be 1
        (Import-KvKey -LiteralPath "$TestDrive/many/c[1].yml" -Prefix many/).Count | Should -Be 1
        Get-KvKey many/ -Prefix | ForEach-Object { "$($_.Key)=$($_.Value)" } | Should -Be 'many/a=2', 'many/b=2', 'many/c=3'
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
        @{ file = 'a.yaml'; text = "a: *b"; why = "line 1: the anchor 'b' is not defined before this line" }
        @{ file = 'a.yaml'; why = 'line 6: nested aliases make the document too large'; text = "a: &a [$('x,' * 10)]`n" + -join ('a', 'b', 'c', 'd', 'e', 'f', 'g').ForEach{ "$([char](1 + [int][char]$_)): &$([char](1 + [int][char]$_)) [$("*$_," * 10)]`n" } }
        @{ file = 'a.yaml'; text = "a: 1`n b: 2"; why = 'line 2: *invalid mapping' }
        @{ file = 'a.yaml'; text = "c: 2`nx:`n  y: 1`na:`n`tb: 1"; why = 'line 5: the line is indented with a tab*' }
        @{ file = 'a.yaml'; text = "b: 1`na: [1, 2`nb: 3"; why = 'line 2: the ''`['' in line 2 is not closed*' }
        @{ file = 'a.yaml'; text = "a: {`n  b: 1`n  c: 2`n}"; why = "line 2: the '{' in line 1 is not closed, or a comma*" }
        @{ file = 'a.yaml'; text = "a: |`n    `n  # text or comment`n"; why = 'line 3: *extra spaces in first line' }
        @{ file = 'a.yaml'; text = "list:`n  - :"; why = 'line 2: an entry without a name' }
        @{ file = 'a.yaml'; text = "a: 1`nb: {{ .Values.b }}"; why = 'line 2: the placeholder {{ .Values.b }} has not been replaced*' }
        @{ file = 'a.json'; text = "{`"a`": {% x %}}"; why = 'line 1: the placeholder {% x %} has not been replaced*' }
        @{ file = 'a.toml'; text = "a =$([char] 0xa0)1"; why = 'line 1: the line contains a no-break space*' }
        @{ file = 'a.yaml'; text = "a:$([char] 0xa0)1`nb: 2"; why = 'line 2: the line before it contains a no-break space*' }
        @{ file = 'a.json'; text = "``````json`n{}`n``````"; why = 'line 1: `````` is Markdown*' }
        @{ file = 'a.env'; text = 'set A=1'; why = 'line 1: expected NAME=value' }
        @{ file = 'a.json'; text = '{"a":{"b":1},"a/b":2}'; why = "line 1: duplicate key 'a/b', first in line 1" }
        @{ file = 'a.json'; text = '{"a":[1'; why = 'line 1: unexpected end of file' }
        @{ file = 'a.toml'; text = "b = 1`na = 01"; why = 'line 2: Unexpected leading zero*' }
        @{ file = 'a.toml'; text = "a = {`n  b = 1,`n  c = 01,`n}"; why = 'line 3: Unexpected leading zero*' }
        @{ file = 'a.toml'; text = "a = {`n  b = 1,`n}`n'a/b' = 2"; why = "line 4: duplicate key 'a/b', first in line 2" }
        @{ file = 'a.toml'; text = 'a = { b = 1,, }'; why = 'line 1: Unexpected*' }
        @{ file = 'a.toml'; text = 'a = 2026-02-30 07:32'; why = 'line 1: Unable to parse the date*' }
        @{ file = 'a.env'; text = "A=1`nB"; why = 'line 2: expected NAME=value' }
        @{ file = 'a.env'; text = "A=1`nB='x`n"; why = 'line 2: a closing quote is missing' }
        @{ file = 'a.csv'; text = "setting,value`na,1"; why = 'line 1: the column Key is missing' }
        @{ file = 'a.csv'; text = "key,value`na,`"1`n2`"`nb,2,3"; why = 'line 4: expected 2 fields, but found 3' }
        @{ file = 'a.csv'; text = [byte[]](0x6B, 0x65, 0x79, 0x2C, 0x76, 0x61, 0x6C, 0x75, 0x65, 0x0A, 0x61, 0x2C, 0xE9); why = 'line 2: the text is not valid UTF-8' }
    ) {
        { Import-Text $file $text } | Should -Throw -ErrorId 'KvExportInvalid*' -ExpectedMessage "*$file, $why*"
        Test-KvKey x/ -Prefix | Should -BeFalse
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

    It 'everything that it skips' {
        (Import-Text a.yaml "a: {}`nb: 1`nb/c: 2").Count | Should -Be 2
        $warnings | Should -HaveCount 2
        $warnings[0] | Should -BeLike "*a.yaml, line 1: skipped 'a'*"
        $warnings[1] | Should -BeLike "*a.yaml, line 3: 'b' is both a key and a folder."
        foreach ($text in "a: {b: 1}`na: {c: 2}", "{`"a`":{`"b`":1},`n`"a`":{`"c`":2}}") {
            Import-Text a.json $text @{ Format = if ($text[0] -eq '{') { 'Json' } else { 'Yaml' } } | Should-HaveKeys @{ 'a/b' = 1; 'a/c' = 2 }
            $warnings | Should -BeLike "*a.json, line 2: 'a' appears again and is merged with the first one."
        }
    }
}

Describe 'A file from Export-KvKey' -Tag Extended {
    BeforeAll {
        Remove-KvKey -From "`0" -Force
        $values = 'plain', '', ' spaces ', '01', 'yes', '~', '1.10', '2026-01-01', "two`nlines", "ends`n", "`r`n", "`r", "tab`t", 'a: b # c', '"quoted"', "it's", '{x}',
            '$HOME `x` \n \', 'a,b;c|d', 'Käse 😀', '=1', '<<', '- x', '%', "$([char] 0xfeff)x", "$([char] 0x85)$([char] 0x2028)", "  indented`n first", "a`n`n`n", "x`n ", "`n", 'null', '#', '!a', '&a', '*a', '@', ('long ' * 50)
        $number = 0
        $values | ForEach-Object { Set-KvKey "t/$($number % 3)/$(($number++))" $_ }
        'k', 'k!', 'k/a', 'k/a/b', 'k/b', '/a', 'b//c', 'end/', 'with space', 'with.dot', 'Käse', '"', '01', 'yes' | ForEach-Object { Set-KvKey "t/names/$_" $_ }

        function Get-All([string] $Prefix) { Get-KvKey $Prefix -Prefix | ForEach-Object { "$($_.Key.Substring($Prefix.Length))=$([convert]::ToBase64String($_.GetValueBytes()))" } }
    }

    It 'restores the same keys: <_>' -ForEach 'a.json', 'a.yaml', 'a.toml', 'a.csv' {
        $export = Export-KvKey $TestDrive/$_ -Prefix t/ -WarningAction SilentlyContinue
        $export.Count | Should -Be ($values.Count + 14)
        Remove-KvKey back/ -Prefix -Force
        $null = Import-KvKey $TestDrive/$_ -Prefix back/ -WarningAction SilentlyContinue
        Get-All back/ | Should -Be (Get-All t/)
    }

    It 'restores the same keys if their names are simple: <_>' -ForEach 'a.env', 'folder/' {
        $null = Export-KvKey $TestDrive/$_ -Key 't/[0-9]*' -WarningAction SilentlyContinue
        Remove-KvKey back/ -Prefix -Force
        $null = Import-KvKey $TestDrive/$_ -Prefix back/ -WarningAction SilentlyContinue
        Get-All back/t/ | Should -Be (Get-All t/ | Where-Object { $_ -match '^\d' })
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

    It 'overwrites a folder only with -Force, and keeps other files' {
        $null = New-Item -ItemType Directory $TestDrive/there
        Set-Content $TestDrive/there/mine precious
        Set-KvKey there/a/b 1
        { Export-KvKey $TestDrive/there -Prefix there/ } | Should -Throw -ErrorId 'KvFileFailed*'
        $null = Export-KvKey $TestDrive/there -Prefix there/ -Force
        Get-Content $TestDrive/there/mine, $TestDrive/there/a/b | Should -Be precious, 1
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
