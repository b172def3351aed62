# Scripts that import, export and sync files. docs/internals/writing-tests.md describes the format.

## export a folder in each format
'jsonl', 'json', 'yaml', 'toml', 'csv' | ForEach-Object { Export-KvKey "out.$_" -Prefix app/ }
Export-KvKey out.env -Prefix env/

## export lists as maps, and with another separator
Export-KvKey map.json -Prefix app/ -AsArray:$false
Export-KvKey flat.json -Prefix app/ -Separator :

## export one key and a pattern
Export-KvKey one.jsonl counter
Export-KvKey done.jsonl job/*/done

## export to a folder, and remove its other files
Export-KvKey ./new/ -Prefix app/
Export-KvKey ./config/ -Prefix flags/ -Force -Delete

## replace a file, and count its keys
Set-KvKey count (Export-KvKey settings.csv -Prefix app/ -Force).Count

## export a folder with a lock
Export-KvKey out.csv -Prefix deploy/

## export expiring keys on request
Export-KvKey web.csv -Prefix web/ -IncludeLeased

## rewrite a config file
if (Test-KvKey web/*) { Export-KvKey web.json -Prefix web/ -Force | Out-Null }

## export all keys
Export-KvKey all.jsonl -IncludeLeased

## export, remove and import a folder
Export-KvKey app.jsonl -Prefix app/
Remove-KvKey app/ -Prefix -Force
Import-KvKey app.jsonl
Import-KvKey app.jsonl -Prefix copy/ -IfAbsent

## export to YAML, and import again after a change
Export-KvKey settings.yaml -Prefix app/
Set-KvKey app/color red; Set-KvKey app/added 1
Import-KvKey settings.yaml -Prefix app/

## export text to formats with types
'json', 'yaml', 'toml' | ForEach-Object { Export-KvKey "out.$_" -Prefix flags/; Export-KvKey "agent.$_" agent }

## export to a PowerShell data file
Export-KvKey out.psd1 -Prefix app/

## export twice under an unknown name
1..2 | ForEach-Object { Export-KvKey keys.bak -Prefix app/ -Force }

## export over the settings of a program
# previous error: -Format
Export-KvKey settings.conf -Prefix app/ -Force

## import and export variables with two underscores
Set-Content in.env 'Db__Host=a'
Import-KvKey in.env -Prefix vars/
Export-KvKey out.env -Prefix vars/

## import line breaks from a checkout with CRLF
Set-Content in.toml "a = '''x`r`ny'''"
Set-Content in.csv "Key,Value`r`nb,`"x`r`ny`""
Import-KvKey in.toml, in.csv -Prefix crlf/

## list a difference in white space
Set-Content new.yaml 'color: "blue\n"'
(Sync-KvKey new.yaml app/ -WhatIf).AfterText > out.txt

## import an empty value over a map
# previous error: {}
Set-Content new.yaml 'db:'
Import-KvKey base.yaml, new.yaml -Prefix new/

## import a name with a colon over a map
# previous error: same spelling
Set-Content new.json '{ "db:host": "live" }'
Import-KvKey base.yaml, new.json -Prefix new/

## import each format
Import-KvKey settings.json -Prefix json/
Import-KvKey settings.toml -Prefix toml
Import-KvKey settings.csv -Prefix csv-
Import-KvKey settings.conf -Format Env -Prefix conf/
Import-KvKey ./config -Prefix folder/

## import several files
Import-KvKey base.yaml, production.yaml -Prefix app/

## import piped files
Get-Item app.yaml, settings.json | Import-KvKey -Prefix app/

## import only missing keys
Set-Content new.yaml 'color: red', 'size: 1', 'hosts: [x]', 'debug: ~'
Import-KvKey new.yaml -Prefix app/ -IfAbsent

## import a longer list, and a null without a stored key
Set-Content new.yaml 'hosts: [a, b, c, d]', 'proxy: ~'
Import-KvKey new.yaml -Prefix app/

## import a shorter list
# previous error: Sync-KvKey -Delete
Set-Content new.yaml 'hosts: [a]'
Import-KvKey new.yaml -Prefix app/

## import a null over a stored key
# previous error: Sync-KvKey -Delete
Set-Content new.yaml 'debug: ~'
Import-KvKey new.yaml -Prefix app/

## import an empty list over records with numeric ids
# previous error: Sync-KvKey -Delete
Set-KvKey shop/orders/1001/total 5
Set-Content seed.json '{ "title": "Shop", "orders": [] }'
Import-KvKey seed.json -Prefix shop/

## import a null, and ignore errors
Set-Content new.yaml 'debug: ~'
Import-KvKey new.yaml -Prefix app/ -ErrorAction SilentlyContinue

## import over an expiring key
# now ends with: add -IncludeLeased
Set-Content new.yaml 'anna: away'
Import-KvKey new.yaml -Prefix session/

## preview an import
Import-KvKey base.yaml -Prefix app/ -WhatIf

## sync a file
Sync-KvKey base.yaml app

## sync a folder, and remove other keys
Sync-KvKey ./config -Prefix app/ -Delete

## sync several files, and list the differences
Sync-KvKey base.yaml, production.yaml -Prefix app/ -Delete -PassThru |
    Select-Object Change, Key, Before, After | Export-Csv out.csv

## list the difference of a password
Set-KvKey shop/password hunter2
Compare-KvRevision (Get-KvKey counter).ModRevision | Select-Object Key, After | Export-Csv out.csv

## preview a sync
Sync-KvKey base.yaml, production.yaml -Prefix app/ -WhatIf | ForEach-Object { "$_ $(Split-Path -Leaf $_.File)" } > out.txt

## detect manual changes
Sync-KvKey ./config -Prefix app/ -Delete
if (Sync-KvKey ./config -Prefix app/ -Delete -WhatIf) { Set-KvKey first differs }
Set-KvKey app/color manual
if (Sync-KvKey ./config -Prefix app/ -Delete -WhatIf) { Set-KvKey second differs }

## sync a shorter list and a null with -Delete
Set-Content new.yaml 'hosts: [a]', 'debug: ~'
Sync-KvKey new.yaml app/ -Delete

## sync a shorter list without -Delete
# previous error: -Delete
Set-Content new.yaml 'hosts: [a]'
Sync-KvKey new.yaml app/

## sync folders with an expiring key and a lock
Sync-KvKey settings.json web/ -Delete
Sync-KvKey settings.json deploy/ -Delete

## sync, and remove expiring keys on request
Sync-KvKey settings.json web/ -Delete -IncludeLeased

## sync over an expiring key
# now ends with: add -IncludeLeased
Set-Content new.yaml 'anna: away'
Sync-KvKey new.yaml session/

## sync piped files
Get-Item app.yaml, settings.json | Sync-KvKey -Prefix app/

## sync piped files with -Delete
# previous error: -Path
Get-Item app.yaml, settings.json | Sync-KvKey -Prefix app/ -Delete

## sync keys that were read earlier
$keys = Get-KvKey app/ -Prefix
Set-KvKey app/color red; Set-KvKey app/added 1
$keys | Sync-KvKey -Prefix app/ -Delete -Comment 'from dev'

## sync piped keys of which one expires
# previous error: -IncludeLeased
Get-KvKey web/ -Prefix | Sync-KvKey -Prefix web/ -Delete

## promote settings from another cluster
New-KvCluster own -Count 1 | Start-KvNode
$own = Connect-KvCluster own -NoDefault
Set-KvKey app/color green -Connection $own
Get-KvKey app/ -Prefix -Connection $own | Sync-KvKey -Prefix app/ -Delete -Connection (Get-KvConnection -Default)
