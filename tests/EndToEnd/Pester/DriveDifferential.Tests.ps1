# Runs the same random commands on a drive and in a temporary folder, and compares their output, their failure, and
# the keys and files afterwards. The comments name the intended differences, which about_Kv_Drive also lists.
# KV_DRIVE_SEED selects other commands, and KV_DRIVE_COMMANDS how many of them run.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    # One member answers the many small requests much faster than three.
    $endpoints = (New-KvCluster single -Count 1 | Start-KvNode | Connect-KvCluster).Endpoint
    $ProgressPreference = $WarningPreference = 'SilentlyContinue'

    # A file and a folder cannot have the same name, so their names differ. One folder is named like the prefix.
    $folderNames, $keyNames = ('app', 'apps', 'dev'), ('a.txt', 'b.txt', 'a.log', 'key')
    $patterns = '*', '*.txt', 'a*', 'A*', '*e*', '?.log', 'key', 'dev'
    $wildcards = '*', '*', '*.txt', 'a*', 'A*', '*e*', '?.log', '[ab].*'

    function Select-One([object[]] $From) { $From[$random.Next($From.Count)] }
    function Test-Chance([int] $Percent) { $random.Next(100) -lt $Percent }
    function Join-Name([string] $Folder, [string] $Name) { "$Folder/$Name".TrimStart('/') }
    function Test-Folder([string] $Path) { [IO.Directory]::Exists("$files/$Path") }
    function Test-Key([string] $Path) { [IO.File]::Exists("$files/$Path") }

    # Returns an existing folder, or sometimes a new one. The root is the empty path.
    function Select-Folder([int] $NewPercent = 15) {
        $folder = Select-One $tree.Folders
        if ((Test-Chance $NewPercent) -and $folder.Split('/').Count -lt 3) { Join-Name $folder (Select-One $folderNames) }
        else { $folder }
    }

    function Select-Key([int] $NewPercent = 15) {
        if ($tree.Keys.Count -gt 0 -and -not (Test-Chance $NewPercent)) { Select-One $tree.Keys }
        else { Join-Name (Select-Folder 50) (Select-One $keyNames) }
    }

    # On a drive, a wildcard in a missing folder matches nothing instead of failing. So the folder exists.
    function Select-Wildcard { Join-Name (Select-Folder 0) (Select-One $wildcards) }

    function Select-Item {
        switch ($random.Next(3)) { 0 { Select-Folder } 1 { Select-Key } 2 { Select-Wildcard } }
    }

    function Select-Filter([string[]] $From = ('Include', 'Exclude', 'Filter')) {
        if (Test-Chance 40) { @{ (Select-One $From) = Select-One $patterns } } else { @{} }
    }

    function New-Command([string] $Name, [string] $Path, [hashtable] $More = @{}, [string] $Form = 'Path') {
        @{ Name = $Name; Path = $Path; More = $More; Form = $Form }
    }

    # Returns a form in which a script passes an existing item, or its plain path.
    function Select-Form([string] $Path) {
        if ((Test-Key $Path) -or (Test-Folder $Path)) { Select-One 'Path', 'LiteralPath', 'Piped', 'Object' } else { 'Path' }
    }

    function New-Read {
        $path = Select-Item
        $isWildcard = [WildcardPattern]::ContainsWildcardCharacters($path)
        # The file system ignores -Filter for a single item. A drive never ignores a filter.
        $filter = if ($isWildcard) { Select-Filter } else { Select-Filter Include, Exclude }
        switch ($random.Next(7)) {
            0 { New-Command Get-Item $path $filter }
            1 { New-Command Test-Path $path @{ PathType = Select-One 'Any', 'Leaf', 'Container' } }
            2 { New-Command Resolve-Path $path }
            3 { $key = Select-Key; New-Command Get-Content $key @{ Raw = $true } (Select-Form $key) }
            4 { New-Command Get-Item (Join-Name (Select-Wildcard) (Select-One ($wildcards + $keyNames))) }
            default {
                if (Test-Folder $path) { $filter = Select-Filter }
                $more = Select-One @{}, @{ Recurse = $true }, @{ Depth = 1 }, @{ Name = $true }, @{ Name = $true; Recurse = $true }
                New-Command Get-ChildItem $path ($more + $filter)
            }
        }
    }

    function New-Write {
        $key, $value = (Select-Key 80), "v$($random.Next(1000))"
        switch ($random.Next(4)) {
            0 { New-Command New-Item $key @{ Value = $value; Force = Test-Chance 50 } }
            1 { New-Command Add-Content $key @{ Value = $value; NoNewline = $true } (Select-Form $key) }
            2 { New-Command Set-Content $key @{ Value = $value; NoNewline = $true } (Select-Form $key) }
            3 { New-Command Set-Content (Join-Name (Select-Folder 0) '?.*') @{ Value = $value; NoNewline = $true } }
        }
    }

    function New-Removal {
        $path = Select-Item
        if (Test-Chance 60) { return New-Command Remove-Item $path @{ Recurse = $true } (Select-Form $path) }
        # The file system removes a folder that the filter selects with all its contents. A drive checks each key.
        New-Command Remove-Item $path @{ Recurse = $true; Include = Select-One '*.txt', '?.log', 'key' }
    }

    function New-Transfer {
        $name, $path = (Select-One 'Copy-Item', 'Move-Item'), (Select-Item)
        $folder = Select-Folder 50
        $destination = if (Test-Chance 50) { "$folder/" }
        elseif (Test-Key $path) { Select-One $folder, (Select-Key 70) }
        else { $folder }
        # A drive overwrites keys only with -Force.
        $command = New-Command $name $path @{ Force = $name -eq 'Copy-Item' -or (Test-Chance 50) } (Select-Form $path)
        if ($name -eq 'Copy-Item') { $command.More.Recurse = $true }
        # A drive also applies filters inside the folders that it copies or moves. These paths match only keys.
        if ($path -match '\.[^/]*$' -and $command.Form -eq 'Path') { $command.More += Select-Filter Include, Exclude }
        $command.Destination = $destination
        $command
    }

    function New-Renaming {
        $isKey = Test-Chance 60
        $path, $names = if ($isKey) { (Select-Key), $keyNames } else { (Select-Folder), $folderNames }
        New-Command Rename-Item $path @{ NewName = Select-One $names } (Select-Form $path)
    }

    # Returns true for a command whose result differs on purpose.
    function Test-Difference($Command) {
        $path, $destination = $Command.Path, $Command.Destination
        # Until the drive has an item named like the prefix, a path that starts with the prefix is a whole key.
        if ($Prefix -and -not (Test-Folder app) -and ($path, $destination -match '^app(/|$)')) { return $true }
        # The root of a drive cannot be moved or removed, and its name is not that of the temporary folder.
        if (-not $path -and $Command.Name -notin 'Get-ChildItem', 'Test-Path', 'Resolve-Path') { return $true }
        # With -Include or -Exclude, a name in a missing folder is no error either.
        $hasFilter = $Command.More.Include -or $Command.More.Exclude
        if ($hasFilter -and -not (Test-Folder ($path -replace '[^/]*$'))) { return $true }
        if ($Command.Name -eq 'Rename-Item') { return $path.Split('/')[-1] -eq $Command.More.NewName }
        if ($null -eq $destination) { return $false }

        # Folders are not stored, so only the file system has a new destination that the wildcard could match.
        $isNew = -not (Test-Folder ($destination -replace '[^/]*$'))
        if ($isNew -and $path -match '^(.*/)?[^/]*[*?]' -and $destination.StartsWith("$($Matches[1])")) { return $true }

        $isInto = $destination.EndsWith('/') -or (Test-Folder $destination)
        $sources = @(Resolve-Path "$files/$path" -ErrorAction Ignore | ForEach-Object { Get-Relative $_ $files })
        # Several items never overwrite each other.
        if ($sources.Count -gt 1 -and -not $isInto) { return $true }
        foreach ($source in $sources) {
            $target = if ($isInto) { Join-Name $destination.TrimEnd('/') $source.Split('/')[-1] } else { $destination }
            # Without -Recurse, the file system copies a folder without its contents, and a drive fails.
            if ($Command.Name -eq 'Copy-Item' -and -not $Command.More.Recurse -and -not (Test-Key $source)) { return $true }
            # A key and a folder can have the same name.
            if ((Test-Key $source) -ne ($target.Split('/')[-1] -in $keyNames)) { return $true }
            # The file system copies a folder into itself without end, and a drive refuses to move an item onto itself.
            if ($source -eq $target -or $source.StartsWith("$target/")) { return $true }
            if ($Command.Name -eq 'Copy-Item' -and $target.StartsWith("$source/")) { return $true }
            # A drive adds a moved folder to an existing folder of that name.
            if ($Command.Name -eq 'Move-Item' -and (Test-Folder $target)) { return $true }
        }
        $false
    }

    function Get-Relative([string] $Path, [string] $Root) { $Path.Replace('\', '/').Substring($Root.Length).Trim('/') }

    # Runs a command below a root, and describes its result.
    function Invoke-In([string] $Root, $Command) {
        Set-Location "$Root/$($Command.Location)"
        $up = './' + '../' * ($Command.Location.Split('/') -ne '').Count
        $start = if ($Command.IsRelative) { $up } else { "$Root/" }
        $path, $name, $more = "$start$($Command.Path)", $Command.Name, $Command.More.Clone()
        if ($null -ne $Command.Destination) { $more.Destination = $start + $Command.Destination.TrimStart('/') }
        # Without -ErrorAction, a drive stops at the first item that fails.
        $more.ErrorAction = $ErrorActionPreference = 'Continue'
        $output = try {
            switch ($Command.Form) {
                Path { & $name -Path $path @more 2>&1 }
                LiteralPath { & $name -LiteralPath $path @more 2>&1 }
                Piped { Get-Item $path | & $name @more 2>&1 }
                Object { & $name (Get-Item $path) @more 2>&1 }
            }
        }
        catch { $_ }
        $lines = foreach ($one in $output) {
            if ($one -is [Management.Automation.ErrorRecord]) { 'failed' }
            elseif ($one -is [Kv.PowerShell.Model.KvKey]) { $one.Key.Substring($Prefix.Length) }
            elseif ($one -is [Kv.PowerShell.Model.KvFolder]) { $one.KeyPrefix.Substring($Prefix.Length).TrimEnd('/') }
            elseif ($one -is [IO.FileSystemInfo] -or $one -is [Management.Automation.PathInfo]) { Get-Relative "$one" $Root }
            else { "$one".Replace('\', '/') }
        }
        # Listings have the order of the keys on a drive, and start with the folders in the file system.
        "$([Collections.Generic.SortedSet[string]] [string[]] @($lines))"
    }

    # A drive does not store folders. So the file system gets the folders that a command writes to, and loses empty ones.
    function Add-Folder($Command) {
        $target = if ($null -ne $Command.Destination) { $Command.Destination }
        elseif ($Command.Name -in 'New-Item', 'Set-Content', 'Add-Content') { $Command.Path }
        if ($target -match '^(.+)/') { $null = [IO.Directory]::CreateDirectory("$files/$($Matches[1])") }
    }

    function Read-Tree {
        $folders = [string[]] [IO.Directory]::GetDirectories($files, '*', 'AllDirectories')
        $keys = [string[]] [IO.Directory]::GetFiles($files, '*', 'AllDirectories')
        [Array]::Sort($folders, [StringComparer]::Ordinal)
        [Array]::Sort($keys, [StringComparer]::Ordinal)
        [Array]::Reverse($folders)
        $tree.Folders = @('') + @(foreach ($folder in $folders) {
                if ([IO.Directory]::GetFileSystemEntries($folder)) { $folder.Substring($files.Length + 1).Replace('\', '/') }
                else { [IO.Directory]::Delete($folder) }
            })
        $tree.Keys = @(foreach ($key in $keys) { $key.Substring($files.Length + 1).Replace('\', '/') })
        foreach ($key in $tree.Keys) { "$Prefix$key=$([IO.File]::ReadAllText("$files/$key"))" }
    }
}

AfterAll {
    Get-KvConnection | Disconnect-KvCluster
    Remove-SpecCluster single
}

# In Windows PowerShell, a file does not convert to its full path. Under Wine, the commands take too long.
Describe 'A drive with the prefix "<Prefix>"' -Tag Extended, Core, NotOnWine -ForEach @{ Prefix = '' }, @{ Prefix = 'app/' } {
    BeforeAll {
        $null = Connect-KvCluster $endpoints
        $null = New-PSDrive kv KvStore $Prefix
        $files = (New-Item "$TestDrive/$($Prefix.Length)" -ItemType Directory).FullName.Replace('\', '/')
        $random, $tree = [Random]::new([int] $env:KV_DRIVE_SEED + $Prefix.Length), @{}
        Remove-KvKey * -Force
        $outside = @(if ($Prefix) { 'app', 'a.txt', 'apps/key' | ForEach-Object { Set-KvKey $_ outside; "$_=outside" } })
        Push-Location
    }

    AfterAll { Pop-Location }

    It 'gives the results of the file system for random commands' {
        $total = 400
        if ($env:KV_DRIVE_COMMANDS) { $total = [int] $env:KV_DRIVE_COMMANDS }
        $null = Read-Tree
        for ($count = 0; $count -lt $total; ) {
            $kinds = 'New-Read', 'New-Read', 'New-Read', 'New-Write', 'New-Transfer', 'New-Transfer', 'New-Renaming'
            $kinds += if ($tree.Keys.Count -lt 15) { 'New-Write' } else { 'New-Removal', 'New-Removal' }
            $command = & (Select-One $kinds)
            if (Test-Difference $command) { continue }

            $count++
            $command.Location, $command.IsRelative = (Select-One '', (Select-Folder 0)), (Test-Chance 50)
            $before = $tree.Keys
            $actual = Invoke-In kv: $command
            Add-Folder $command
            $expected = Invoke-In $files $command
            if ($command.Name -notmatch '^(Get|Test|Resolve)-') {
                Set-Location $TestDrive
                $expected += " | $([Collections.Generic.SortedSet[string]] [string[]] (@(Read-Tree) + $outside))"
                $keys = foreach ($row in Get-KvKey) { "$($row.Key)=$($row.Value)" }
                $actual += " | $([Collections.Generic.SortedSet[string]] [string[]] @($keys))"
            }
            if ($actual -cne $expected) {
                $actual | Should -BeExactly $expected -Because "command $count is $($command | ConvertTo-Json -Compress) on $before"
            }
        }
    }
}
