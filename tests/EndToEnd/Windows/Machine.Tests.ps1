# Runs the steps that Install-KvCluster sends to a Windows machine, in this process. They install the service kvnode, so this needs
# a disposable machine. Wine cannot read a cluster key, so the installer gets only the settings.

Describe 'The steps of Install-KvCluster' -Tag OnlyOnWine {
    BeforeAll {
        . "$PSScriptRoot/../Pester/common.ps1"
        $artifacts = Convert-Path "$PSScriptRoot/../../../artifacts"
        $step = [scriptblock]::Create(((Get-Content "$artifacts/Kv/service/machine.ps1", "$artifacts/Kv/service/steps-*.ps1") + 'Invoke-Step') -join "`n")
        $folders = @{ DataDirectory = 'data'; LogDirectory = 'member/wal' }
        $installer = @{
            'service/install-service.ps1' = [Text.Encoding]::UTF8.GetBytes(
                "param(`$Config) & '$artifacts/Kv/service/install-service.ps1' -Config `"`$Config/kvnode.yaml`" @args")
        }
        $urls = New-KvCluster machine -Count 1
        $opened = & $step Open
    }

    AfterAll {
        & $step Close
        Remove-KvCluster machine -Force -Confirm:$false
        Remove-Item "$env:ProgramData/kvnode" -Recurse -ErrorAction Ignore
    }

    It 'inspect an empty machine' {
        $found = & $step Inspect $folders
        $opened.Service, $found.System, $found.HasData, ($found.DataSpace -gt 0) | Should -Be None, win-x64, $false, $true
        $null = & $step Listen @{ Ports = ([uri] $urls.PeerUrl).Port }
        (& $step Reach @{ Urls = $urls.PeerUrl, $urls.ClientUrl; Milliseconds = 120000 }).Failures.ForEach([bool]) | Should -Be $false, $true
        & $step StopListening
    }

    It 'install and start the service' {
        [IO.Compression.ZipFile]::CreateFromDirectory("$artifacts/kvnode", "$TestDrive/programs.zip", 'NoCompression', $false)
        & $step Receive @{ Name = 'programs.zip'; Part = [IO.File]::ReadAllBytes("$TestDrive/programs.zip") }
        $hash = (Get-FileHash "$artifacts/kvnode/kvnode.exe").Hash
        & $step Unpack @{ Folder = 'programs'; Files = @{ 'kvnode.exe' = $hash } }
        $settings = [Text.Encoding]::UTF8.GetBytes(
            "data-dir: data`nlisten-client-urls: $($urls.ClientUrl)`nadvertise-client-urls: $($urls.ClientUrl)`nlisten-peer-urls: $($urls.PeerUrl)`n")
        $rules = @{ 'identities.yaml' = [Text.Encoding]::UTF8.GetBytes('issuers: []') }
        $files = @{ 'settings/kvnode.yaml' = $settings; 'settings/check.yaml' = $settings }
        $check = (& $step Configure @{ IdentityFiles = $rules; Files = $files }).Lines | ConvertFrom-Json
        $check.start | Should -Be create
        $check.checks.Where({ $_.grade -eq 'ok' -and $_.what -like 'data in*' }) | Should -HaveCount 1
        & $step Install @{ Installer = $installer; Package = 'first'; HasIdentity = $true }
        & $step Start
        Wait-Spec { Test-Port ([uri] $urls.ClientUrl).Port }
        Wait-Spec { (& $step LogTail).Text }
        $found = & $step Inspect $folders
        (& $step Status).Service, $found.HasData, $found.Package, $found.IsEdited, $found.Files['kvnode.exe'] | Should -Be Running, $true, first, $false, $hash
        $found.IdentityFiles['identities.yaml'] | Should -Be ([Convert]::ToBase64String($rules['identities.yaml']))
    }

    It 'tell a missing local folder from a share that the session cannot see' {
        (& $step Access @{ Paths = "r:$env:ProgramData/kvnode/kvnode.yaml", 'r:C:\backup/cluster.json', 'r:\\localhost\none/cluster.json' }).Answers |
            Should -Be Yes, No, Unknown
    }

    It 'give the service the credentials of a bucket' {
        1, 2 | ForEach-Object { & $step AllowBackup @{ Credentials = [byte[]] $_ } }
        (& $step Inspect $folders).Credentials | Should -Be 2
        Get-ItemPropertyValue HKLM:/SYSTEM/CurrentControlSet/Services/kvnode Environment |
            Should -Be "AWS_SHARED_CREDENTIALS_FILE=$env:ProgramData\kvnode/backup.credentials"
    }

    It 'remove the service, and then the data' {
        & $step Uninstall @{ Installer = $installer }
        $found = & $step Inspect $folders
        $found.HasData, $found.Files.Count | Should -Be $true, 0
        & $step RemoveData $found
        (& $step Inspect $folders).HasData | Should -BeFalse
        & $step Close
        Get-ChildItem $env:ProgramFiles -Filter kvnode* | Should -BeNullOrEmpty
    }
}
