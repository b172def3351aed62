# Creates, backs up, restores and removes the cluster's data.

# Returns at once, so that the cmdlet can watch the services. The step Status reports a failure.
function Step-Init {
    $flags = @($With.Flags)
    if ([IO.File]::Exists("$stage/snapshot.db")) {
        # A copy gets the permissions of its folder on Windows.
        $KvSetup.Snapshot = "$($With.DataDirectory)/restore.db"
        if ($onWindows) { $null = [IO.Directory]::CreateDirectory($With.DataDirectory); [IO.File]::Copy("$stage/snapshot.db", $KvSetup.Snapshot, $true) }
        else {
            Invoke-Program install --directory --mode=700 --owner=kvnode --group=kvnode $With.DataDirectory
            Invoke-Program install --mode=600 --owner=kvnode "$stage/snapshot.db" $KvSetup.Snapshot
        }
        $flags += "--snapshot=$($KvSetup.Snapshot)"
    }
    $KvSetup.Init = Start-Node init --cluster-key-file "$settings/kv.key" --timeout $With.Timeout $With.Hosts @flags
    Send-Input $KvSetup.Init $With.Line
}

function Step-EndInit { @{ Lines = @(Receive-Program $KvSetup.Init) + ($KvSetup.Init.Errors.Result -split '\r?\n' -ne '') } }

function Step-CheckSnapshot { $null = Receive-Program (Start-Node snapshot status "$stage/snapshot.db") }

function Step-CheckData { @{ Findings = @(Receive-Program (Start-Node check --config "$settings/kvnode.yaml") -Success 0, 1) } }

# Gives the service the key and the folder of a backup. The folder takes effect at its next start.
function Step-AllowBackup {
    if ($With.BackupKey -and "$(Read-Bytes $With.BackupKeyFile)" -ne "$($With.BackupKey)") {
        # An older backup may need the previous key.
        if ([IO.File]::Exists($With.BackupKeyFile)) { [IO.File]::Copy($With.BackupKeyFile, "$($With.BackupKeyFile).$([datetime]::UtcNow.Ticks)") }
        Write-File $With.BackupKeyFile $With.BackupKey kvnode 600
    }
    $folder = $With.BackupFolder
    if (-not $folder) { return }
    $isNew = $With.Creates -and -not (Get-ChildItem -LiteralPath $folder -Force -ErrorAction Ignore | Where-Object Name -NE lost+found)
    if ($onWindows) {
        if ($isNew) { $null = [IO.Directory]::CreateDirectory($folder) }
        if ($isNew -and $folder[1] -eq ':') { $null = Invoke-Program icacls.exe $folder /grant 'NT SERVICE\kvnode:(OI)(CI)M' }
        return
    }
    # A share may deny root such changes. The check as the service decides.
    if ($isNew) { $null = Receive-Program (Start-Program ((Find-Program install), '--directory', '--mode=700', '--owner=kvnode', '--group=kvnode', $folder)) -Success 0, 1 }
    $file, $line = '/etc/systemd/system/kvnode.service.d/kvnode-backup.conf', "ReadWritePaths=`"-$($folder -replace '["\\]', '\$0' -replace '%', '%%')`""
    if ((Read-Lines $file) -cnotcontains $line) {
        $null = [IO.Directory]::CreateDirectory([IO.Path]::GetDirectoryName($file))
        [IO.File]::AppendAllText($file, "[Service]`n$line`n")
        Invoke-Program systemctl daemon-reload
    }
}

# Runs "kvnode backup" with the service's access to the destination. Its temporary files may be as large as the data.
function Step-Backup {
    $variables = if (-not $onWindows -and [IO.Directory]::Exists($With.DataDirectory)) { 'env', "TMPDIR=$($With.DataDirectory)" }
    @{ Lines = @(Invoke-AsService (@($variables; Get-NodeCommand $programs; 'backup') + $With.Arguments)) }
}

function Assert-SpaceForCopy($Files) {
    foreach ($group in $Files | Group-Object { [IO.Path]::GetDirectoryName($_.FullName) }) {
        $size = ($group.Group | ForEach-Object { if ($_.PSIsContainer) { $_.GetFiles('*', 'AllDirectories') } else { $_ } } | Measure-Object Length -Sum).Sum
        # The node must still be able to start a log segment and write a snapshot.
        $missing = [Math]::Ceiling(($size + 256MB - (Get-FreeSpace $group.Name)) / 1MB)
        if ($missing -gt 0) { throw "a copy of the old data does not fit in $($group.Name). Free $missing MiB more, and run the command again" }
    }
}

# Moves or copies the member's files to a subfolder, because their folder may be a mount point.
function Step-SetAside {
    $files = @(
        if ($With.LogDirectory) { Get-ChildItem -LiteralPath $With.LogDirectory -File -ErrorAction Ignore }
        Get-ChildItem -LiteralPath $With.DataDirectory -Force -ErrorAction Ignore | Where-Object Name -Match '^member$|\.unfinished$')
    if ($With.Copies) { Assert-SpaceForCopy $files }
    foreach ($file in $files) {
        $folder = [IO.Directory]::CreateDirectory("$([IO.Path]::GetDirectoryName($file.FullName))/$($With.Name)").FullName
        if (-not $With.Copies) { Move-Item -LiteralPath $file.FullName -Destination $folder }
        elseif ($onWindows) { Copy-Item -LiteralPath $file.FullName -Destination $folder -Recurse }
        else { Invoke-Program cp --archive $file.FullName $folder }
    }
    @{ Folder = $folder }
}

# An earlier recovery may have left the mark that turns force-new-cluster off.
function Step-AllowForce { Remove-Path "$($With.DataDirectory)/member/forced" }

function Step-RemoveData {
    # The folder may be a mount point, and only the default one belongs entirely to the node.
    $pattern = if ([IO.Path]::GetFullPath($With.DataDirectory) -eq [IO.Path]::Combine($state, 'data')) { '.' } else { '^(member|old-\d{8}-\d{6})$' }
    Get-ChildItem -LiteralPath $With.DataDirectory -Force -ErrorAction Ignore | Where-Object Name -Match $pattern | Remove-Item -Recurse -Force
    Step-RemoveSettings
}

# The settings go last, because they name the cluster for a repeated run. The key of the backup stays, like the backup.
function Step-RemoveSettings {
    if (-not $onWindows) { Remove-Path /etc/systemd/system/kvnode.service.d/kvnode-backup.conf }
    foreach ($name in 'kv.key', 'ca.crt', 'identity', 'rotating', 'members', 'installed', 'installed.yaml', 'rejected.yaml', 'kvnode.yaml') { Remove-Path "$settings/$name" }
}
