# Creates, backs up and restores the cluster's data, and removes its settings.

# Returns the flags with which kvnode gets the data keys of a recovery.
function Get-DataKeyFlags {
    if ($With.DataKeys) {
        Write-Stage @{ 'data-keys' = $With.DataKeys }
        "--data-key-file=$stage/data-keys"
    }
    if ($With.WithoutSecrets) { '--without-secrets' }
}

# Returns at once, so that the cmdlet can watch the services. The step Status reports a failure.
function Step-Init {
    $flags = @($With.Flags) + @(Get-DataKeyFlags)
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

function Step-CheckSnapshot { Receive-Outcome (Start-Node snapshot status -w json "$stage/snapshot.db") }

function Step-SnapshotInventory { Receive-Outcome (Start-Node snapshot inventory "$stage/snapshot.db") }

# With the member's settings, the check would also wait for its peers and its backup.
function Step-CheckData {
    Receive-Outcome (Start-Tool check -w json "--data-dir=$($With.DataDirectory)" "--wal-dir=$($With.LogDirectory)")
}

function Add-UnitLine([string] $Line) {
    $lines = @(Read-Lines $backupUnit)
    if ($lines -ccontains $Line) { return }
    $null = [IO.Directory]::CreateDirectory([IO.Path]::GetDirectoryName($backupUnit))
    Write-Lines $backupUnit ($lines + '[Service]', $Line)
    Invoke-Program systemctl daemon-reload
}

function Set-Credentials([byte[]] $Bytes) {
    Write-File "$settings/backup.credentials" $Bytes kvnode 600
    $variable = "AWS_SHARED_CREDENTIALS_FILE=$settings/backup.credentials"
    if (-not $onWindows) { return Add-UnitLine "Environment=$variable" }
    $key = Get-Item 'HKLM:\SYSTEM\CurrentControlSet\Services\kvnode'
    $others = @($key.GetValue('Environment') | Where-Object { $_ -and $_ -notlike 'AWS_SHARED_CREDENTIALS_FILE=*' })
    Set-ItemProperty $key.PSPath Environment ([string[]] ($others + $variable)) -Type MultiString
}

# Gives the service the secrets and the folder of a backup. They take effect at its next start.
function Step-AllowBackup {
    if ($With.BackupKey -and "$(Read-Bytes $With.BackupKeyFile)" -ne "$($With.BackupKey)") {
        # An older backup may need the previous key.
        if ([IO.File]::Exists($With.BackupKeyFile)) { [IO.File]::Copy($With.BackupKeyFile, "$($With.BackupKeyFile).$([datetime]::UtcNow.Ticks)") }
        Write-File $With.BackupKeyFile $With.BackupKey kvnode 600
    }
    if ($With.Credentials) { Set-Credentials $With.Credentials }
    $folder = $With.BackupFolder
    if (-not $folder) { return }
    $isNew = $With.Creates -and -not (Get-ChildItem -LiteralPath $folder -Force -ErrorAction Ignore | Where-Object Name -NE lost+found)
    if ($onWindows) {
        # The check of the destination reports a failure.
        if ($isNew) { $null = New-Item -ItemType Directory $folder -Force -ErrorAction Ignore }
        if ($isNew -and $folder[1] -eq ':' -and [IO.Directory]::Exists($folder)) { $null = Invoke-Program icacls.exe $folder /grant 'NT SERVICE\kvnode:(OI)(CI)M' }
        return
    }
    # A share may deny root such changes. The check as the service decides.
    if ($isNew) { $null = Receive-Program (Start-Program ((Find-Program install), '--directory', '--mode=700', '--owner=kvnode', '--group=kvnode', $folder)) -Success 0, 1 }
    Add-UnitLine "ReadWritePaths=`"-$($folder -replace '["\\]', '\$0' -replace '%', '%%')`""
}

function Remove-LentFiles { 'key', 'credentials' | ForEach-Object { Remove-Path "$settings/lent.$_" } }

# Runs kvnode with the service's access to a backup, and with secrets that the service may not have yet. Windows has no way to run a
# command as the service, and uses the session's account.
function Step-RunAsService {
    $words, $variables = (@(Get-NodeCommand $programs) + $With.Arguments), @{}
    try {
        if ($With.Key) {
            Write-File "$settings/lent.key" $With.Key kvnode 600
            $words += "--backup-key-file=$settings/lent.key"
        }
        if ($With.Credentials) {
            Write-File "$settings/lent.credentials" $With.Credentials kvnode 600
            $variables.AWS_SHARED_CREDENTIALS_FILE = "$settings/lent.credentials"
        }
        if ($onWindows) { return Receive-Outcome (Start-Program $words $variables) }
        # The temporary files may be as large as the data.
        if ([IO.Directory]::Exists($With.DataDirectory)) { $variables.TMPDIR = $With.DataDirectory }
        Invoke-AsService (@('env'; $variables.Keys | ForEach-Object { "$_=$($variables[$_])" }) + $words) $With.IsProbe
    }
    finally { Remove-LentFiles }
}

# The settings go last, because they name the cluster for a repeated run. The key of a backup may be its last copy.
function Step-RemoveSettings {
    if (-not $onWindows) { Remove-Path $backupUnit }
    if ($With.WithBackupKey) { Get-ChildItem -LiteralPath $settings -Filter backup.key* -ErrorAction Ignore | Remove-Item -Force }
    Remove-Path "$settings/backup.credentials"
    foreach ($name in 'kv.key', 'client-port.pfx', 'ca.crt', 'identity', 'rotating', 'members', 'installed', 'installed.yaml', 'rejected.yaml', 'kvnode.yaml') { Remove-Path "$settings/$name" }
}
