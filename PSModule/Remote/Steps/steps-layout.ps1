# Finds, moves and deletes the files of a member. No other script knows their names or their format.
# kvnode cannot do this work: a machine may have no working programs, and the user's computer
# may have no programs for the machine's system. LayoutSteps.Tests.ps1 checks this file against real nodes.

function Test-Log([string] $Folder) {
    [IO.Directory]::Exists($Folder) -and [IO.Directory]::GetFiles($Folder, '*.wal').Count
}

# Returns the bytes of the snapshots and values.
function Measure-Data([string] $Folder) {
    $files = Get-ChildItem -LiteralPath "$Folder/member" -Recurse -File -ErrorAction Ignore
    [long] ($files | Where-Object Extension -NotIn .wal, .tmp | Measure-Object Length -Sum).Sum
}

# A member that starts without a quorum does not tell its cluster, but each segment of its log has the id at byte 16.
function Read-ClusterId([string] $Folder) {
    if (-not [IO.Directory]::Exists($Folder)) { return }
    foreach ($path in [IO.Directory]::GetFiles($Folder, '*.wal')) {
        # The node may have just deleted the segment.
        try { $reader = [IO.BinaryReader]::new([IO.File]::Open($path, 'Open', 'Read', 'ReadWrite, Delete')) } catch [IO.IOException] { continue }
        try { $header = $reader.ReadBytes(24) } finally { $reader.Dispose() }
        if ($header.Length -eq 24 -and [Text.Encoding]::ASCII.GetString($header, 0, 5) -ceq 'kvwal') {
            return [BitConverter]::ToUInt64($header, 16).ToString('x')
        }
    }
}

function Get-Entries([string] $Folder, [string] $Pattern) {
    if (-not [IO.Directory]::Exists($Folder)) { return }
    Get-ChildItem -LiteralPath $Folder -Force | Where-Object Name -Match $Pattern | ForEach-Object FullName
}

# Leaves out duplicates, and paths inside of another one. The log is usually inside of the folder member.
function Select-Outermost([string[]] $Paths) {
    foreach ($path in $Paths | Select-Object -Unique) {
        $outer = $Paths | Where-Object { $path.StartsWith($_ + [IO.Path]::DirectorySeparatorChar, 'Ordinal') }
        if (-not $outer) { $path }
    }
}

# Both directories may be mount points, and may contain files of others.
function Get-MemberPaths {
    Select-Outermost @(
        Get-Entries $With.LogDirectory '\.(wal|tmp|unfinished)$'
        Get-Entries $With.DataDirectory '^(member|restore\.db)$|\.unfinished$')
}

# Keeps the three latest snapshots. The oldest one is deleted only after the new one is complete.
function Step-KeepSnapshot {
    $folder = [IO.Path]::Combine($With.DataDirectory, 'update-snapshots')
    $path = [IO.Path]::Combine($folder, $With.Name)
    New-PrivateFolder $folder
    Write-Stage @{ 'snapshot-ca.crt' = $With.Authorities }
    Get-Entries $folder '^\d{8}-\d{6}\.db.' | ForEach-Object { Remove-Path $_ }
    $flags = "--endpoints=$($With.Url)", "--cluster-key-file=$settings/kv.key", "--cacert=$stage/snapshot-ca.crt"
    $null = Receive-Program (Start-Node snapshot save $path @flags)
    # The names come from the clocks of administrators, so the new one may not sort last.
    Get-Entries $folder '^\d{8}-\d{6}\.db$' | Where-Object { $_ -ne $path } | Sort-Object -Descending |
        Select-Object -Skip 2 | ForEach-Object { Remove-Path $_ }
    @{ Path = $path }
}

# The folders of the steps SetAside and KeepSnapshot, and those that kvnode salvage creates.
function Get-OldPaths {
    $parts = @(Get-Entries "$($With.DataDirectory)/member" '.') + $With.LogDirectory
    Select-Outermost @(
        $With.DataDirectory, $With.LogDirectory | ForEach-Object { Get-Entries $_ '^old-\d{8}-\d{6}$' }
        Get-Entries $With.DataDirectory '^update-snapshots$'
        $parts | ForEach-Object { Get-Entries $_ '^damaged(-\d+)?$' })
}

# Only the default data directory belongs entirely to the node.
function Get-DefaultPaths { Get-Entries "$state/data" '^(?!lost\+found$)' }

# The service is stopped by now, but a node that was started by hand may still be running.
function Assert-Unused {
    $lock = "$($With.LogDirectory)/.lock"
    if (-not [IO.File]::Exists($lock)) { return }
    try { [IO.File]::Open($lock, 'Open', 'Read', 'None').Dispose() }
    catch [IO.IOException] {
        throw "a process still uses $($With.LogDirectory). Stop that process, and run the command again"
    }
}

# Moves the member's files to a subfolder, because their folder may be a mount point.
function Step-SetAside {
    Assert-Unused
    $folder = ''
    foreach ($path in Get-MemberPaths) {
        $parent = [IO.Path]::GetDirectoryName($path)
        $folder = [IO.Directory]::CreateDirectory("$parent/$($With.Name)").FullName
        Move-Item -LiteralPath $path -Destination $folder
        Sync-Path $folder, $parent
    }
    @{ Folder = $folder }
}

# kvnode keeps the old files of each folder in a new subfolder. They are moved to where the step SetAside would put them.
function Step-Salvage {
    $member, $folder = [IO.Path]::GetFullPath("$($With.DataDirectory)/member"), "$($With.DataDirectory)/$($With.Name)"
    $parents = @([IO.Directory]::GetDirectories($member)) + [IO.Path]::GetFullPath($With.LogDirectory) | Select-Object -Unique
    $before = (Get-ChildItem -LiteralPath $parents -Directory).FullName
    $flags = @("--wal-dir=$($With.LogDirectory)", '--force-new-cluster', "--bump-revision=$($With.Bump)") + @(Get-DataKeyFlags)
    $null = Receive-Program (Start-Tool salvage $With.DataDirectory @flags)
    $null = [IO.Directory]::CreateDirectory("$folder/member")
    foreach ($kept in Get-ChildItem -LiteralPath $parents -Directory | Where-Object FullName -NotIn $before) {
        $parent = $kept.Parent
        $kept.MoveTo($(if ($parent.Parent.FullName -eq $member) { "$folder/member/$($parent.Name)" } else { "$($parent.FullName)/$($With.Name)" }))
    }
    # These describe the backup of the old cluster.
    Get-ChildItem -LiteralPath $member -File -Filter backup* | Move-Item -Destination "$folder/member"
    @{ Folder = $folder }
}

# An interrupted or earlier restore has set the keys aside. An unreadable file must not hide the keys of other machines.
function Step-ReadDataKeys {
    $lines = foreach ($folder in @($With.DataDirectory) + @(Get-Entries $With.DataDirectory '^old-\d{8}-\d{6}$')) {
        try { Read-Lines "$folder/member/data-keys" } catch [IO.IOException] { continue }
    }
    @{ File = [Text.Encoding]::UTF8.GetBytes((@($lines | Select-Object -Unique) -join "`n") + "`n") }
}

function Step-RemoveData {
    Assert-Unused
    $isDefault = [IO.Path]::GetFullPath($With.DataDirectory) -eq [IO.Path]::Combine($state, 'data')
    $paths = @(Get-MemberPaths; Get-OldPaths; if ($isDefault) { Get-DefaultPaths })
    Select-Outermost $paths | ForEach-Object { Remove-Path $_ }
    Step-RemoveSettings
}

function Step-ListOldData { @{ Paths = @(Get-OldPaths | Sort-Object) } }

# Lists all data, settings and keys. An earlier installation may have used the default data directory.
function Step-ListLeftovers {
    $keyName = [regex]::Escape([IO.Path]::GetFileName($With.BackupKeyFile))
    $backupKeys = Select-Outermost @(
        Get-Entries $settings '^backup\.key'
        Get-Entries ([IO.Path]::GetDirectoryName($With.BackupKeyFile)) "^$keyName(\.\d+)?$")
    # On Windows, the folder of the settings also has the log and the default data directory.
    $others = Get-Entries $settings '(?<!\.log)$' | Where-Object {
        $_ -notin $backupKeys -and ([IO.File]::Exists($_) -or [IO.Path]::GetFileName($_) -eq 'identity')
    }
    @{
        Paths = @(Select-Outermost @(Get-MemberPaths; Get-OldPaths; Get-DefaultPaths; $others) | Sort-Object)
        BackupKeys = @($backupKeys | Sort-Object)
        AuditLogs = @(Get-Entries $state '^audit(-.*)?\.log$' | Sort-Object)
    }
}
