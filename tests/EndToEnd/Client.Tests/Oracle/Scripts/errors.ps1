# Scripts in which a command fails. docs/internals/writing-tests.md describes the format.

## continue after reading a missing key
# previous error: KvKeyNotFound
# exception: a boolean is stored as true or false
# differs: found
$key = Get-KvKey missing
Set-KvKey found ($null -ne $key)

## use a default for a missing key
$value = (Get-KvKey missing -ErrorAction SilentlyContinue).Value
if (-not $value) { $value = 'default' }
Set-KvKey out $value

## catch a missing key
try { Get-KvKey missing -ErrorAction Stop } catch { Set-KvKey out $_.FullyQualifiedErrorId.Split(',')[0] }

## stop at a missing key
# previous error: KvKeyNotFound
$ErrorActionPreference = 'Stop'
Get-KvKey missing
Set-KvKey continued yes

## pipe existing and missing keys to a removal
# previous error: KvKeyNotFound
Get-KvKey job/1, missing, agent | Remove-KvKey
Set-KvKey continued yes

## continue after removing a missing key
# previous error: KvKeyNotFound
Remove-KvKey missing
Set-KvKey continued yes

## remove keys that may be missing
'job/1', 'missing', 'agent' | Remove-KvKey -ErrorAction Ignore

## continue if a key exists
# previous error: KvConflict
# exception: a boolean is stored as true or false
# differs: succeeded
Set-KvKey app/color red -IfAbsent
Set-KvKey succeeded $?

## continue if a key has changed
# previous error: KvConflict
$row = Get-KvKey counter
Set-KvKey counter 20
Set-KvKey counter 10 -IfModRevision $row.ModRevision
Set-KvKey continued yes

## catch a conflict
try { Set-KvKey counter 1 -IfAbsent -ErrorAction Stop }
catch { if ($_.FullyQualifiedErrorId -like 'KvConflict*') { Set-KvKey out $_.TargetObject.Value } else { throw } }

## collect the conflicts of piped keys
Import-Csv settings.csv | Set-KvKey -IfAbsent -ErrorAction SilentlyContinue -ErrorVariable failed
Set-KvKey failures $failed.Count

## remove the source after a refused copy
# previous error: -Force
Copy-KvKey app/color job/1
Remove-KvKey app/color

## remove the source after a refused export
# previous error: app/
Export-KvKey saved.jsonl -Prefix app
Remove-KvKey app/ -Prefix -Force

## remove the source after an export to an existing file
# previous error: -Force
Export-KvKey app.yaml -Prefix app/
Remove-KvKey app/ -Prefix -Force

## continue after an ambiguous removal
# previous error: app/
Remove-KvKey app -Prefix -Force
Set-KvKey cleaned yes

## continue after importing a missing file
# previous error: missing.yaml
Import-KvKey missing.yaml -Prefix app/
Set-KvKey imported yes

## apply an old plan after a failed one
# previous error: missing.yaml
Sync-KvKey app.yaml app/ -OutPlan app.plan
Sync-KvKey missing.yaml app/ -OutPlan app.plan
Sync-KvKey -Plan app.plan

## ignore a refused copy
# exception: a boolean is stored as true or false
# differs: succeeded
Copy-KvKey app/color job/1 -ErrorAction SilentlyContinue
Set-KvKey succeeded $?

## report a refused rename, and continue
# previous error: KvConflict
Rename-KvKey app/color job/1 -ErrorAction Continue
Set-KvKey continued yes

## catch a refused rename
try { Rename-KvKey app/color job/1 -ErrorAction Stop } catch { Set-KvKey out refused } finally { Set-KvKey done yes }

## ignore an export without keys
Export-KvKey none.json -Prefix none/ -ErrorAction Ignore
Set-KvKey continued yes

## end at a lock that is held
# previous error: ci
Lock-KvResource deploy -NoWait
Set-KvKey deploy/version 8

## catch an outage
New-KvCluster own -Count 1 | Start-KvNode
$own = Connect-KvCluster own -NoDefault -OperationTimeoutSeconds 2
Stop-KvNode own-n1
try { Get-KvKey flag -Connection $own -ErrorAction SilentlyContinue; Set-KvKey out missing }
catch { Set-KvKey out outage }

## test a path in an outage
New-KvCluster own -Count 1 | Start-KvNode
$null = Connect-KvCluster own -NoDefault -Drive own -OperationTimeoutSeconds 2
Stop-KvNode own-n1
try { Set-KvKey out (Test-Path own:/flag -ErrorAction SilentlyContinue) } catch { Set-KvKey out outage }
