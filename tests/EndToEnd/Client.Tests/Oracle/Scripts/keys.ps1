# Scripts that read and write keys with cmdlets. docs/internals/writing-tests.md describes the format.

## write and read a key
Set-KvKey greeting hello
(Get-KvKey greeting).Value > out.txt

## store unquoted values as typed
# exception: a boolean is stored as true or false
# differs: d
Set-KvKey a 1.10; Set-KvKey b 007; Set-KvKey c 512mb; Set-KvKey d $true

## store and read JSON
Set-KvKey user/bob ([ordered] @{ email = 'bob@example.org'; active = $true }) -AsJson
(Get-KvKey user/anna -AsJson).Value.email > out.txt

## write keys that expire
Set-KvKey session/bob here -TimeToLive 5m
$lease = New-KvLease 600
Set-KvKey session/eve here -LeaseId $lease.LeaseId

## overwrite an expiring key
Set-KvKey session/anna back

## write the rows of a CSV file
Import-Csv settings.csv | Set-KvKey

## compute keys and values from piped objects
Import-Csv settings.csv | Set-KvKey -Key { "copy/$($_.Key)" }
Import-Csv hosts.csv | Set-KvKey -Key { "hosts/$($_.Host)" } -Value { $_.Ip }

## write a file, and each setting of a file
Get-Content motd.txt -Raw | Set-KvKey motd
(Get-Content settings.json -Raw | ConvertFrom-Json).psobject.Properties | Set-KvKey

## write an empty file
# previous error: -Value
Get-Content empty.txt -Raw | Set-KvKey app/color

## write no rows
Import-Csv settings.csv | Where-Object Key -Like 'none/*' | Set-KvKey
Set-KvKey done yes

## write many keys in few transactions
1..1000 | ForEach-Object { [pscustomobject]@{ Key = "many/$_"; Value = $_ } } | Set-KvKey -Batch 100

## import from Consul
(Get-Content consul.json -Raw -Encoding UTF8 | ConvertFrom-Json) |
    Where-Object key -NotLike '*/' |
    ForEach-Object { [pscustomobject] @{ Key = $_.key; Value = [Convert]::FromBase64String($_.value) } } |
    Set-KvKey

## copy piped keys with their leases, and permanently
Get-KvKey web/ -Prefix | Set-KvKey -Key { "a/$($_.Key)" }
Get-KvKey web/ -Prefix | Set-KvKey -Key { "b/$($_.Key)" } -LeaseId 0

## copy the piped keys of a folder with a lock
Get-KvKey deploy/ -Prefix | Set-KvKey -Key { "old/$($_.Key)" }

## change a value only if nobody else has changed it
$row = Get-KvKey counter
Set-KvKey counter ([int]$row.Value + 1) -IfModRevision $row.ModRevision

## list a folder
Get-KvKey app/ -Prefix | Select-Object Key, Value, Version | Export-Csv out.csv

## list a prefix with its neighbour, a range and a pattern
(Get-KvKey app -Prefix).Key > prefix.txt
(Get-KvKey -From flags/ -To job/2).Key > range.txt
(Get-KvKey job/*/done).Key > pattern.txt

## match a range of characters
(Get-KvKey 'app/hosts/[0-1]*').Key > out.txt

## match several ranges of characters
(Get-KvKey 'app/[a-cj-k]*').Key > out.txt

## match a set of characters
# previous error: Write a set as ranges
(Get-KvKey 'app/[ck]*').Key > out.txt

## match keys that contain brackets
Set-KvKey 'users[0]/name' anna
(Get-KvKey 'users[0]*').Key > out.txt

## list and count a folder with a lock
(Get-KvKey deploy/ -Prefix).Key > out.txt
Get-KvKey deploy/ -Prefix -CountOnly > count.txt

## list all keys
Get-KvKey | ForEach-Object { "$($_.Key) $([bool] $_.LeaseId)" } > out.txt

## get the most recently changed keys
Set-KvKey job/1 done; Set-KvKey app/color red
(Get-KvKey -SortBy ModRevision -Descending -First 2).Key > out.txt

## list the feature flags that are on
# exception: a boolean is stored as true or false
# differs: signing
$enabled = @(Get-KvKey flags/ -Prefix | Where-Object Value -EQ true | ForEach-Object Key)
Set-KvKey signing ($enabled -ccontains 'flags/signing')

## interpolate the properties of a key
foreach ($key in Get-KvKey app/db/ -Prefix) { Add-Content out.txt "$($key.Key)=$($key.Value) $($key.Name)" }

## group, sort and convert keys
Get-KvKey app -Prefix | Group-Object { $_.Key.Split('/')[0] } | Sort-Object Count |
    Select-Object Name, Count | ConvertTo-Json > out.json

## interpolate a key object
# exception: a boolean is stored as true or false
# differs: out
$key = Get-KvKey app/color
Set-KvKey out ("$key" -eq 'app/color')

## filter key objects by their text
Get-KvKey app/ -Prefix | Where-Object { $_ -notlike 'app/keep*' } | Remove-KvKey

## filter key objects by their property
Get-KvKey app/ -Prefix | Where-Object { $_.Key -notlike 'app/keep*' } | Remove-KvKey

## pass key objects as arguments
foreach ($key in Get-KvKey flags/ -Prefix) { Set-KvKey $key off }
Remove-KvKey (Get-KvKey job/1)

## test for keys
(Test-KvKey app/color), (Test-KvKey missing), (Test-KvKey job/ -Prefix), (Test-KvKey web/*) > out.txt

## remove a key, a folder and a pattern
Remove-KvKey app/color
Remove-KvKey flags/ -Prefix -Force
Remove-KvKey job/*/done -Force

## remove a folder with an expiring key
Remove-KvKey web/ -Prefix -Force

## remove a prefix with its neighbour
Remove-KvKey app* -Prefix -Force

## remove a range, and list its keys
(Remove-KvKey -From flags/ -To job/2 -Force -PassThru).Key > out.txt

## preview a removal
Get-KvKey job/*/done | Remove-KvKey -WhatIf

## remove selected keys
Get-KvKey app/ -Prefix | Select-Object -Skip 1 -First 2 | Remove-KvKey
Get-KvKey flags/ -Prefix | Select-Object Key | Remove-KvKey
'job/1', 'agent' | Remove-KvKey

## remove a folder with a lock
Remove-KvKey deploy/ -Prefix -Force

## remove the piped keys of a folder with a lock
Get-KvKey deploy/ -Prefix | Remove-KvKey

## remove all keys
Remove-KvKey * -Prefix -Force

## remove a claim and a record by their names
Remove-KvKey (Get-KvKey deploy/ -Prefix | Where-Object LeaseId).Key
Remove-KvKey kv-tasks/report/record

## copy and rename a key
Copy-KvKey app/color app/color.old
Rename-KvKey app/debug app/trace
Copy-KvKey app/color job/1 -Force

## copy and rename a folder
Copy-KvKey app/ backup/app/ -Prefix
Rename-KvKey app/ application/ -Prefix

## copy and rename folders with an expiring key and a lock
Copy-KvKey web/ web2/ -Prefix
Rename-KvKey web/ web3/ -Prefix
Rename-KvKey deploy/ release/ -Prefix

## rename piped keys
Get-KvKey flags/ -Prefix | Rename-KvKey -Destination { $_.Key -replace '^flags', 'features' }

## take the next build number
1..2 | ForEach-Object { (Update-KvKey builds { $_ + 1 } -PassThru).Value } > out.txt
Update-KvKey counter { $_ + 1 }

## update with an explicit type
Update-KvKey counter { [int] $_ * 2 }
Update-KvKey app/db/port { "$_" + '0' }

## update text
Update-KvKey app/color { $_.ToUpper() }
Update-KvKey version { "$_-beta" }
Update-KvKey agent { $_ + 'x' }
Update-KvKey session/anna { "$_ again" }

## update a number with a method of text
# previous error: -AsText
Update-KvKey counter { $_.PadLeft(3, '0') }

## append text to a number
# previous error: -AsText
Update-KvKey counter { $_ + '-rc' }

## compare a number in an update
Update-KvKey counter { if ($_ -ge 20) { $_ - 20 } else { $_ } }

## update JSON
1..2 | ForEach-Object { Update-KvKey hosts { $_ + 'web3' } -AsJson -Default @() }
Update-KvKey user/anna { $_.active = $false; $_ } -AsJson

## run a transaction with a condition
1..2 | ForEach-Object {
    $then = (New-KvOperation Put job/1 doing), (New-KvOperation Put owner/1 "worker $_")
    Invoke-KvTransaction -If (New-KvCompare job/1 -Value todo) -Then $then -Else (New-KvOperation Get job/1)
}

## pipe operations to a transaction
1..10 | ForEach-Object { New-KvOperation Put "batch/$_" $_ } | Invoke-KvTransaction
New-KvOperation Remove job/ -Prefix | Invoke-KvTransaction

## wait for a value, and read a snapshot
Wait-KvKey counter -Condition { [int]$_.Value -ge 9 }
Watch-KvKey flags/ -Prefix -IncludeSnapshot -First 2 | Select-Object Key, Value | Export-Csv out.csv

## write under a lock
'web1', 'web2' | ForEach-Object {
    $server = $_
    Use-KvLock patching { Set-KvKey "patched/$server" yes }
}

## skip work while another client has the lock
try { Use-KvLock deploy { Set-KvKey state done } -NoWait }
catch [Kv.PowerShell.Errors.KvBusyException] { Set-KvKey state busy }

## release a lock by its owner and by its object
Unlock-KvResource deploy -Owner ci
$null = Lock-KvResource deploy -Owner other -NoExpiry
Get-KvLock deploy | Where-Object IsHolder | Unlock-KvResource -Confirm:$false

## run and remove tasks
Invoke-KvTask report -Schedule $env:RECENT_SCHEDULE { Set-KvKey repeated yes }
Invoke-KvTask cleanup -Schedule $env:RECENT_SCHEDULE { Remove-KvKey job/ -Prefix -Force }
Remove-KvTask report -Confirm:$false

## install a task whose last occurrence was years ago
Invoke-KvTask leap -Schedule '0 0 * 2 MON#5' { Set-KvKey leaped yes }

## give a task both a day of the month and a day of the week
# previous error: If both must match, write '0 4 13 * +5'
Invoke-KvTask unlucky -Schedule '0 4 13 * 5' { }

## list the machines that are alive
'a', 'b' | ForEach-Object { Set-KvKey alive/$_ $_ -TimeToLive 3m }
Get-KvKey alive/b | Remove-KvLease
Get-KvKey 'alive/?*' | ForEach-Object Value > out.txt

## restart a node that was started with a flag
New-KvCluster own -Count 1 | Start-KvNode -ArgumentList --max-txn-ops, 2
Restart-KvNode own-n1
$own = Connect-KvCluster own -NoDefault
$operations = 1..3 | ForEach-Object { New-KvOperation Put "batch/$_" $_ }
$null = Invoke-KvTransaction -Then $operations -Connection $own -ErrorAction SilentlyContinue
Test-KvKey batch/1 -Connection $own > out.txt

## store a flag
# exception: a boolean is stored as true or false
# differs: flags/dark
Set-KvKey flags/dark $false

## wait until a pattern is absent
# now ends with: use Watch-KvKey
Wait-KvKey job/* -Absent

## continue after a missing secret
# previous error: KvKeyNotFound
# now ends with: -ErrorAction
Set-Content app.conf "Password=$(Get-KvSecret app/missing -AsPlainText)"
