# Tests which files an import loads.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $module = "$TestDrive/Kv"
    Copy-Item (Get-Module Kv).ModuleBase $module -Recurse
    Remove-Item $module/precompiled -Recurse -ErrorAction Ignore

    function Add-Copy([string] $Platform) {
        Copy-Item $module/Kv.dll (New-Item $module/precompiled/$Platform -ItemType Directory)
    }

    function Invoke-Imported([string] $Script) { Invoke-Shell "`$ErrorActionPreference = 'Stop'; Import-Module '$module/Kv.psd1'; $Script" }

    $getFolder = '([IO.FileInfo] [Kv.PowerShell.Model.KvKey].Assembly.Location).Directory.Name'
}

Describe 'An import' -Tag Extended {
    It 'passes over the precompiled code for other platforms, and loads no vault' -Tag Extended {
        "net$([Environment]::Version.Major)-other-x64", 'net5-linux-x64', 'net5-win-x64' | ForEach-Object { Add-Copy $_ }
        Invoke-Imported "$getFolder; @(Get-Module Vault -All).Count" | Should -Be Kv, 0
    }

    It 'adds no verbose lines of its own' -Tag Extended {
        Invoke-Shell "`$VerbosePreference = 'Continue'; Import-Module '$module/Kv.psd1' -Verbose:`$false 4>&1" | Should -Not -Match 'cmdlet'
    }

    It 'loads the precompiled code for this platform, which finds the help and the libraries' -Tag Linux {
        $processor = "$([Runtime.InteropServices.RuntimeInformation]::ProcessArchitecture)".ToLowerInvariant()
        Add-Copy ($platform = "net$([Environment]::Version.Major)-linux-$processor")
        Set-Content $TestDrive/keys.yaml 'color: blue'
        $null = Connect-SpecCluster
        $import = "`$null = Connect-KvCluster spec -WaitSec 120; `$null = Import-KvKey '$TestDrive/keys.yaml' -Prefix import/"
        Invoke-Imported "$getFolder; (Get-Help Get-KvKey).Synopsis; $import" | Should -Be $platform, 'Reads or counts keys.'
        (Get-KvKey import/color).Value | Should -Be blue
    }
}
