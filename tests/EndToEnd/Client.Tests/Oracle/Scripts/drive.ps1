# Scripts that use the drive kv. docs/internals/writing-tests.md describes the format.

## write and read content
Set-Content kv:/dev/color blue
Add-Content kv:/dev/color green
Get-Content kv:/dev/color > out.txt

## use a drive with a prefix
$null = Connect-KvCluster -Drive site -Prefix app/
Set-Content site:/dev/color blue
(Get-ChildItem site:/ -Recurse -Filter c*).Key > out.txt

## work in a location on the drive
Push-Location kv:/app
Set-Content color red
$names = (Get-ChildItem).Name
Pop-Location
$names > out.txt

## read and write a variable with a path
${kv:/app/color} = "dark ${kv:/app/color}"

## transfer a file in both directions
Get-Content motd.txt -Raw | Set-Content kv:/motd
Get-Content kv:/motd | Set-Content copy.txt -NoNewline

## write to an expiring key, and clear a key
Set-Content kv:/session/anna back
Clear-Item kv:/app/color
New-Item kv:/app/size -Value 10

## interpolate items
Get-ChildItem kv:/app | ForEach-Object { "$_ $($_.FullName)" } > out.txt

## test paths
'kv:/app/color', 'kv:/app', 'kv:/missing', 'kv:/app/c*' | ForEach-Object { Test-Path $_ } > out.txt
Test-Path kv:/missing -ErrorAction SilentlyContinue >> out.txt

## match a wildcard with brackets
(Get-Item 'kv:/app/[ck]*').Key > out.txt

## copy folders
Copy-Item kv:/app kv:/backup/ -Recurse
Copy-Item kv:/app/* kv:/prod/ -Recurse -Exclude debug -Force

## move and rename items
Move-Item kv:/job/* kv:/archive/
Get-ChildItem kv:/flags | Rename-Item -NewName { $_.Name -replace 'beta', 'gamma' }

## move a folder with an expiring key
Move-Item kv:/web kv:/site

## remove items in a loop, by a wildcard and by a filter
foreach ($item in Get-ChildItem kv:/flags) { Remove-Item $item }
Remove-Item kv:/app/db/*
Get-ChildItem kv:/job -Recurse -Filter done | Remove-Item

## remove a folder
Remove-Item kv:/app -Recurse

## remove a folder with a lock
Remove-Item kv:/deploy -Recurse

## pipe keys to Remove-Item next to a file of the same name
Set-Content counter 'a file'
Get-KvKey counter | Remove-Item

## pass a key object to Remove-Item
Set-Content counter 'a file'
Remove-Item (Get-KvKey counter)

## pass items to Kv's cmdlets
Remove-KvKey (Get-Item kv:/agent)
Get-ChildItem kv:/flags | Remove-KvKey

## remove the source after a refused copy
# previous error: -Force
Copy-Item kv:/app/color kv:/job/1
Remove-Item kv:/app/color

## continue after removing a missing item
# previous error: PathNotFound
Remove-Item kv:/missing
Set-Content kv:/continued yes
