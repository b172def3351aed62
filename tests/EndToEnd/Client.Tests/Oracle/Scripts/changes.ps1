# Scripts that review, list and undo changes. docs/internals/writing-tests.md describes the format.

## save a plan without applying it
Sync-KvKey app.yaml app/ -Delete -OutPlan app.plan
Sync-KvKey -Plan app.plan -WhatIf | Select-Object Change, Key | Export-Csv out.csv

## apply a plan twice
Sync-KvKey app.yaml app/ -Delete -OutPlan app.plan
1..2 | ForEach-Object { Sync-KvKey -Plan app.plan -Comment 'ticket 4711' }

## apply a plan after one of its keys has changed
Sync-KvKey app.yaml app/ -Delete -OutPlan app.plan
Set-KvKey app/db/host manual
try { Sync-KvKey -Plan app.plan -ErrorAction Stop } catch { Set-KvKey out $_.FullyQualifiedErrorId.Split(',')[0] }

## apply a plan, and undo the latest change
Sync-KvKey app.yaml app/ -Delete -OutPlan app.plan
Sync-KvKey -Plan app.plan -Comment 'ticket 4711'
Get-KvChange app/ | Select-Object -First 1 | Undo-KvChange

## undo a change by its comment
Import-KvKey app.yaml -Prefix app/ -Comment 4f2a9c1
Set-KvKey app/color red
Get-KvChange app/ | Where-Object Comment -EQ 4f2a9c1 | Undo-KvChange

## preview an undo
Sync-KvKey app.yaml app/ -Delete -Comment 4f2a9c1
Get-KvChange app/ | Where-Object Comment -EQ 4f2a9c1 | Undo-KvChange -WhatIf |
    Select-Object Change, Key | Export-Csv out.csv

## undo the removal of a folder
Remove-KvKey app/ -Prefix -Force
Get-KvChange app/ | Select-Object -First 1 | Undo-KvChange

## undo an undo
# previous error: -Force
Sync-KvKey app.yaml app/
1..2 | ForEach-Object { Get-KvChange app/ | Select-Object -First 1 | Undo-KvChange }

## undo a change that reaches beyond the listed folder
# previous error: -Force
Rename-KvKey app/ application/ -Prefix
Get-KvChange app/ | Select-Object -First 1 | Undo-KvChange

## undo a change whose key has changed since
Sync-KvKey app.yaml app/ -Comment deploy
Set-KvKey app/db/host manual
try { Get-KvChange app/ | Where-Object Comment -EQ deploy | Undo-KvChange -ErrorAction Stop }
catch { Set-KvKey out $_.FullyQualifiedErrorId.Split(',')[0] }

## undo a piped write
Import-Csv hosts.csv | Set-KvKey -Key { "hosts/$($_.Host)" } -Value { $_.Ip } -Batch 1
Get-KvChange hosts/ | Select-Object -First 1 | Undo-KvChange

## undo a piped removal
Get-KvKey flags/ -Prefix | Remove-KvKey
Get-KvChange flags/ | Select-Object -First 1 | Undo-KvChange

## list changes with their comments and values
Set-KvKey app/color red -Comment first
Sync-KvKey app.yaml app/ -Comment second
(Get-KvChange app/ | Select-Object -First 2).Comment > out.txt
(Get-KvChange app/ | Select-Object -First 1).Changes | Select-Object Key, PreviousValue, Value | Export-Csv out.csv

## read earlier values
$revision = (Get-KvKey counter).ModRevision
Set-KvKey counter 10; Remove-KvKey agent
(Get-KvKey counter -Revision $revision).Value > earlier.txt
(Get-KvKeyHistory counter).Value > history.txt
(Compare-KvRevision $revision).Key > changed.txt

## restore a folder
$revision = (Get-KvKey counter).ModRevision
Sync-KvKey base.yaml app/ -Delete; Set-KvKey app/added 1; Set-KvKey app-billing/rate 8
Restore-KvKey app/ -Revision $revision -Confirm:$false

## preview a restore, and restore one key
$revision = (Get-KvKey counter).ModRevision
Sync-KvKey base.yaml app/
Restore-KvKey app/ -Revision $revision -WhatIf | Select-Object Change, Key, After | Export-Csv out.csv
Restore-KvKey app/color -Revision $revision -Confirm:$false

## restore a folder with expiring keys
$revision = (Get-KvKey counter).ModRevision
Set-KvKey web/port 81; Set-KvKey web/backends/new 10.0.0.3 -TimeToLive 1h
Restore-KvKey web/ -Revision $revision -Confirm:$false

## restore all keys after a task has run
$revision = (Get-KvKey counter).ModRevision
Invoke-KvTask invoices -Schedule $env:RECENT_SCHEDULE { Set-KvKey counter 10 }
Restore-KvKey * -Prefix -Revision $revision -Confirm:$false

## restore a folder whose secret was rotated
# now ends with: -ExcludeSecrets
Set-KvKey app/db/password leaked -Secret
$revision = (Set-KvKey app/color red -PassThru).ModRevision
Set-KvKey app/db/password rotated -Secret
Restore-KvKey app/ -Revision $revision -Confirm:$false

## restore the revision before the end of a pipeline
# now ends with: for the state before that command
Get-KvKey app/db/* | Set-KvKey -Value new -Batch 1
Restore-KvKey app/ -Revision ((Get-KvChange app/ | Select-Object -First 1).Revision - 1) -Confirm:$false

## compare a folder after its restore
# exception: a comparison omits keys with equal values
# differs: ./changed.txt
$revision = (Get-KvKey counter).ModRevision
Set-KvKey app/color red; Restore-KvKey app/ -Revision $revision -Confirm:$false
(Compare-KvRevision $revision -Prefix app/).Key > changed.txt
