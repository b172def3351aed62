# Runs scripts/install-service.ps1 as on Windows, with stand-ins for the registry and the commands that only Windows has.

Describe 'The installer on Windows' -Tag Extended, Unix {
    BeforeAll {
        $saved = $env:OS, $env:ProgramFiles, $env:ProgramData
        $env:OS = 'Windows_NT'
        $env:ProgramFiles = "$TestDrive/Program Files"
        $env:ProgramData = "$TestDrive/ProgramData"
        $folder = New-Item -ItemType Directory "$TestDrive/built"
        'kvnode.exe', 'kvctl.exe' | ForEach-Object { Set-Content "$folder/$_" $_ }
        $registry = @{ Path = '%SystemRoot%\system32;C:\etcd' }

        function sc.exe { $global:LASTEXITCODE = 0 }
        function icacls.exe { $global:LASTEXITCODE = 0 }
        function reg.exe { $global:LASTEXITCODE = 0 }
        function Get-Acl { @{ Sddl = 'O:BAG:SY' } }
        function Get-Service { }
        function Set-Service { }
        function Set-ItemProperty($Path, $Name, $Value, $Type) { $registry[$Name] = $Value }
        function Get-Item {
            [pscustomobject] @{ PSPath = 'registry' } | Add-Member GetValue -MemberType ScriptMethod -Value { $registry.Path } -PassThru
        }
        $install = "$PSScriptRoot/../../../scripts/install-service.ps1"
    }

    AfterAll { $env:OS, $env:ProgramFiles, $env:ProgramData = $saved }

    It 'refuses a data folder that another user has created' {
        function Get-Acl { @{ Sddl = 'O:S-1-5-21-1-2-3-1001G:SY'; Owner = 'PC\guest' } }
        { & $install -From "$TestDrive/built" -NoStart -Confirm:$false } | Should -Throw '*kvnode belongs to PC\guest*'
        "$env:ProgramData/kvnode/kvnode.yaml" | Should -Not -Exist
    }

    It 'installs the folder of a machine, and changes single settings' {
        $from = "$PSScriptRoot/../../../artifacts/kvnode"
        $plan = New-KvCluster windows -HostName a -Tls -Path "$TestDrive/plan"
        { & $install -From $from -Join a } | Should -Throw '*needs both*'
        & $install -From $from -Config $plan.ConfigurationPath -Join a, b -NoStart
        Get-Content "$env:ProgramData/kvnode/kvnode.yaml" | Should -Be @(
            '# Cluster: windows', 'host: a', 'audit-log: auto', 'audit-log-max-size: 32', 'audit-log-max-backups: 7'
            'join: a,b', 'cluster-key-file: kv.key', 'data-dir: data')
        'kv.key', 'ca.crt' | ForEach-Object { Get-Content "$env:ProgramData/kvnode/$_" | Should -Be (Get-Content "$TestDrive/plan/$_") }
        & $install -Uninstall
        Remove-Item "$env:ProgramData/kvnode" -Recurse
    }

    It 'replaces all files at once, while the service is stopped' {
        & $install -From "$TestDrive/built" -NoStart
        Set-Content "$env:ProgramFiles/kvnode/old.dll" old
        $seen = [Collections.Generic.List[bool]]::new()
        function Get-Service { 'kvnode' }
        function Stop-Service { $seen.Add((Test-Path "$env:ProgramFiles/kvnode/old.dll")) }
        & $install -From "$TestDrive/built" -NoStart
        $seen | Should -Be $true, $false
        Get-ChildItem $env:ProgramFiles -Name | Should -Be kvnode
    }

    It 'gives new and existing services their own SID, which the permissions name' {
        $calls = [Collections.Generic.List[string]]::new()
        function sc.exe { $calls.Add("$args"); $global:LASTEXITCODE = 0 }
        & $install -From "$TestDrive/built" -NoStart
        function Get-Service { 'kvnode' }
        function Stop-Service { }
        & $install -From "$TestDrive/built" -NoStart
        $calls -eq 'sidtype kvnode unrestricted' | Should -HaveCount 2
    }

    It 'adds kvctl, also as etcdctl, to the Path, and removes both' {
        1..2 | ForEach-Object { & $install -From "$TestDrive/built" -NoStart -Confirm:$false }
        $program = "$env:ProgramFiles/kvnode"
        Get-ChildItem $program -Name | Sort-Object | Should -Be 'etcdctl.exe', 'kvctl.exe', 'kvnode.exe'
        $registry.Path | Should -Be "%SystemRoot%\system32;C:\etcd;$program"
        & $install -Uninstall -Confirm:$false
        $program | Should -Not -Exist
        $registry.Path | Should -Be '%SystemRoot%\system32;C:\etcd'
    }
}
