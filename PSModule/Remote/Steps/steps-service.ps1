# Installs, starts and stops the service.

# A service that is starting counts as Running, and one that waits for a restart as Stopped.
function Get-ServiceState {
    if ($onWindows) {
        $service = Get-Service kvnode -ErrorAction Ignore
        if (-not $service) { 'None' } elseif ($service.Status -in 'Running', 'StartPending') { 'Running' } else { 'Stopped' }
        return
    }
    $unit = @(Invoke-Program systemctl show kvnode.service '--property=LoadState,SubState,Job')
    if ($unit -contains 'LoadState=not-found') { 'None' }
    elseif ($unit -match '^(SubState=(running|start)|Job=[1-9])') { 'Running' }
    else { 'Stopped' }
}

# An execution policy may block script files.
function Get-Installer { [scriptblock]::Create([IO.File]::ReadAllText("$stage/service/install-service.ps1")) }

# The copy of the settings is for the rollback of an edit.
function Write-Installed([string] $Package) {
    Write-File "$settings/installed.yaml" (Read-Bytes "$settings/kvnode.yaml") root 600
    Write-Lines "$settings/installed" $Package, (Get-Hash "$settings/kvnode.yaml")
}

function Install-Service([string] $From, [string] $Config, [string] $Package) {
    Remove-Path "$settings/installed"
    # A node loads parts of its program as late as during its shutdown.
    Step-Stop
    $null = if ($onWindows) { & (Get-Installer) -From $From -Config $Config -NoStart }
    else { Invoke-Program bash "$stage/service/install-service.sh" --from $From --config $Config --no-start }
    if ($onWindows) { Sync-Path "$settings/kvnode.yaml", "$settings/kv.key" }
    Install-Certificate $Config
    Step-AllowBackup
    if ($With.HasIdentity) { Step-InstallIdentity }
    Write-Installed $Package
}

function Step-Receive {
    New-Stage
    $file = [IO.File]::Open("$stage/$($With.Name)", 'Append')
    try { $file.Write($With.Part, 0, $With.Part.Length) } finally { $file.Dispose() }
}

function Step-Unpack {
    Add-Type -AssemblyName System.IO.Compression.FileSystem
    $folder = "$stage/$($With.Folder)"
    Remove-Path $folder
    [IO.Compression.ZipFile]::ExtractToDirectory("$stage/programs.zip", $folder)
    Remove-Path "$stage/programs.zip"
    foreach ($name in $With.Files.Keys) {
        $path = "$folder/$name"
        if (-not [IO.File]::Exists($path)) { Write-Stage @{ "$($With.Folder)/$name" = Read-Bytes "$programs/$name" } }
        if ((Get-Hash $path) -ne $With.Files[$name]) { throw "$name changed while it was copied. Run the command again" }
        if (-not $onWindows -and $name -notmatch '\.[^/]*$') { Invoke-Program chmod 755 $path }
    }
    try { @{ Version = Get-NodeVersion $folder } }
    catch { throw "the programs do not run here. Select others with -NodePath. $_" }
}

function Step-KeepPrograms {
    New-Stage
    Copy-Item -LiteralPath $programs -Destination "$stage/programs" -Recurse
}

function Step-Install {
    Write-Stage $With.Installer
    Install-Service "$stage/programs" "$stage/settings" $With.Package
}

# The node reloads the rules, so they come after the files that they name.
function Step-InstallIdentity {
    $null = if ($onWindows) { [IO.Directory]::CreateDirectory("$settings/identity") } else { Invoke-Program install --directory --mode=750 --group=kvnode "$settings/identity" }
    Get-ChildItem -LiteralPath "$stage/settings/identity" -Force | Sort-Object { $_.Name -eq 'identities.yaml' } |
        ForEach-Object { Write-File "$settings/identity/$($_.Name)" (Read-Bytes $_.FullName) root 640 }
}

function Step-Start {
    if (-not $onWindows) { return Invoke-Program systemctl restart --no-block kvnode.service }
    try { Start-Service kvnode }
    catch { throw 'the service did not start. For the reason, run there: Get-WinEvent -ProviderName kvnode -MaxEvents 1 | Format-List' }
}

function Step-Stop {
    if ((Get-ServiceState) -eq 'None') { return }
    if ($onWindows) { Stop-Service kvnode -Force } else { Invoke-Program systemctl stop kvnode.service }
}

function Step-Status {
    if ($KvSetup.Init.Process.HasExited) { $null = Receive-Program $KvSetup.Init }
    @{ Service = Get-ServiceState; ClusterId = Read-ClusterId $With.LogDirectory }
}

function Step-ReadSettings { @{ Settings = Read-Bytes "$settings/kvnode.yaml" } }

# For changes that need no restart. The operator's own edits still count as not applied.
function Step-WriteSettings {
    $package, $hash = Read-Lines "$settings/installed"
    $isApplied = $hash -eq (Get-Hash "$settings/kvnode.yaml")
    Write-File "$settings/kvnode.yaml" $With.Settings root 640
    if ($isApplied) { Write-Installed $package }
}

function Step-Record {
    Write-Lines "$settings/members" $With.Members
    Write-File "$settings/ca.crt" $With.Authorities root 644
}

function Step-Uninstall {
    Write-Stage $With.Installer
    $null = if ($onWindows) { & (Get-Installer) -Uninstall }
    else { Invoke-Program bash "$stage/service/install-service.sh" --uninstall }
}
