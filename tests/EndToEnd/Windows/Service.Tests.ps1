# Installs real services. Their names, folders and ports differ from those of a service that this machine may already have.

Describe 'The Windows service' -Tag Administrator {
    BeforeAll {
        . "$PSScriptRoot/../Pester/common.ps1"
        $first, $second = "kvspec$PID-a", "kvspec$PID-b"
        # The services' accounts cannot read TestDrive, which is in the user's profile.
        $root = "$env:SystemDrive\kv spec $PID"
        $saved = $env:ProgramFiles, $env:ProgramData
        $env:ProgramFiles, $env:ProgramData = "$root\programs", "$root\data"
        $folder = "$env:ProgramData\kvnode"
        # The folder in which services start.
        $system = (Test-Path HKLM:\Software\Wine) ? $env:SystemRoot : "$env:SystemRoot\System32"
        $urls = New-KvCluster service -Count 1
        $settings = @(
            "name: $first"
            "initial-cluster: $first=$($urls.PeerUrl)"
            'listen-client-urls', 'advertise-client-urls' | ForEach-Object { "${_}: $($urls.ClientUrl)" }
            'listen-peer-urls', 'initial-advertise-peer-urls' | ForEach-Object { "${_}: $($urls.PeerUrl)" }
        )
        Set-Content "$TestDrive/own.yaml" $settings
        $service = Install-KvService "$TestDrive/own.yaml" -Name $first -PassThru

        function Connect-Service([uri] $Url = $urls.ClientUrl) {
            Wait-Spec { Test-Port $Url.Port }
            $null = Connect-KvCluster $Url
        }

        function Reset-Service([string[]] $Extra) {
            Stop-Service $first
            Set-Content $service.ConfigurationPath ($settings + $Extra)
        }

        Connect-Service
        Set-KvKey owner first
    }

    AfterAll {
        Get-KvConnection | Disconnect-KvCluster
        try { $second, $first | ForEach-Object { Uninstall-KvService -Name $_ -Confirm:$false } }
        finally { $env:ProgramFiles, $env:ProgramData = $saved }
        Remove-KvCluster service -Force -Confirm:$false
        Remove-Item $root, "$system\$first.kv" -Recurse -Force -ErrorAction Ignore
    }

    It 'runs under a virtual account, with its log and data next to the configuration' {
        Get-ItemPropertyValue "HKLM:\SYSTEM\CurrentControlSet\Services\$first" ObjectName | Should -Be "NT SERVICE\$first"
        $service.ConfigurationPath | Should -Be "$folder\kvnode.yaml"
        "$folder\$first.kv\member\wal" | Should -Exist
        Wait-Spec { (Get-Content "$folder\kvnode.log") -match 'ready to serve' }
    }

    It 'gives a second service its own program, data and ports' {
        $other = Install-KvService -Name $second -PassThru
        $other.ConfigurationPath | Should -Be "$folder-$second\kvnode.yaml"
        Connect-Service (-split ((Get-Content $other.ConfigurationPath) -match '^listen-client-urls'))[1]
        Test-KvKey owner | Should -BeFalse
        $other | Uninstall-KvService -Confirm:$false
        $other.ProgramPath | Should -Not -Exist
        $service.ProgramPath | Should -Exist
        Connect-Service
        (Get-KvKey owner).Value | Should -Be first
    }

    It 'fails to start with <_>' -ForEach 'log-outputs: missing/kvnode.log', 'snapshot-count: many' {
        Reset-Service $_
        { Start-Service $first } | Should -Throw
        (Get-Service $first).Status | Should -Be Stopped
    }

    It 'reports the reason in the Event Log' -Tag NotOnWine {
        Reset-Service "log-outputs: $first/missing.log"
        { Start-Service $first } | Should -Throw
        Wait-Spec { (Get-WinEvent -ProviderName kvnode -MaxEvents 10 -ErrorAction Ignore).Message -match "$first/missing.log" }
    }

    It 'does not start over while its data is in System32, and keeps its folders in an update' {
        Reset-Service
        Move-Item "$folder\$first.kv" $system
        $null = icacls.exe "$system\$first.kv" /grant "NT SERVICE\${first}:(OI)(CI)M"
        { Start-Service $first } | Should -Throw
        "$folder\$first.kv" | Should -Not -Exist
        Move-Item "$system\$first.kv" $folder
        (Install-KvService -Name $first -PassThru).ConfigurationPath | Should -Be $service.ConfigurationPath
        Connect-Service
        (Get-KvKey owner).Value | Should -Be first
    }

    It 'stops when the node cannot open its data' {
        Reset-Service 'data-dir: kvnode.yaml/data'
        Start-Service $first -ErrorAction Ignore
        Wait-Spec { (Get-Service $first).Status -eq 'Stopped' }
        (Get-Content "$folder\kvnode.log") -match 'cannot create directory' | Should -Not -BeNullOrEmpty
    }
}
