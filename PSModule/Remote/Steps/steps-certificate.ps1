# Checks and installs the client port's own certificate.

$certificateName = 'client-port.pfx'

function Copy-InstalledCertificate([string] $Folder) {
    $content = Read-Bytes "$settings/$certificateName"
    if ($content) { Write-Stage @{ "$Folder/$certificateName" = $content } }
}

# A folder of settings without a certificate removes the installed one, so that no unused key remains.
function Install-Certificate([string] $Folder) {
    $content = Read-Bytes "$Folder/$certificateName"
    if ($content) { Write-File "$settings/$certificateName" $content root 640 }
    else { Remove-Path "$settings/$certificateName" }
}

# kvnode converts a new certificate to one file without a password. The password is deleted at once.
function Step-CheckCertificate {
    $folder = "$stage/certificate"
    # Relative paths in the settings refer to the service's working directory.
    $base = if ($With.IsNew) { $folder } elseif ($onWindows) { $settings } else { '/' }
    $words = @(Get-NodeCommand (Get-NodeFolder)) + @(
        'check-certificate', '-w', 'json', "--host=$($With.HostName)", "--issuers=$folder/issuers.pem"
        if ($With.File) { [IO.Path]::Combine($base, $With.File) }
        if ($With.KeyFile) { '--key-file=' + [IO.Path]::Combine($base, $With.KeyFile) }
        if ($With.PasswordFile) { '--cert-password-file=' + [IO.Path]::Combine($base, $With.PasswordFile) }
        if ($With.Store) { "--cert-store=$($With.Store)", "--cert-store-issuer=$($With.StoreIssuer)" }
        if ($With.IsNew) { "--out=$stage/settings/$certificateName" })
    # On Linux, the service's stores are in its home directory.
    $variables = if ($With.Store -and -not $onWindows) { @{ HOME = $state } } else { @{} }
    try {
        foreach ($name in $With.Files.Keys) { Write-Stage @{ "certificate/$name" = $With.Files[$name] } }
        if ($With.IsNew) { Remove-Path "$stage/settings/$certificateName" }
        if ($With.CopiesInstalled) { Copy-InstalledCertificate settings }
        (Receive-Outcome (Start-Program $words $variables)) + @{ Folder = $folder }
    }
    finally { Remove-Path $folder }
}

function Step-BeginRenewal {
    Copy-InstalledCertificate previous
    $KvSetup.IsRenewing = $true
    Install-Certificate "$stage/settings"
}

function Step-EndRenewal {
    if ($KvSetup.IsRenewing -and -not $With.Keeps) { Install-Certificate "$stage/previous" }
    $KvSetup.IsRenewing = $false
}
