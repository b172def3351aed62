# Tests which errors of a drive end the script.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $endpoints = (Connect-SpecCluster).Endpoint

    function Invoke-OnDrive([string] $Script) {
        Invoke-Script "`$null = Connect-KvCluster $($endpoints -join ',') -Drive kv; $Script; 'continued'"
    }
}

Describe 'A failed write on a drive' -Tag Extended {
    BeforeEach {
        Remove-KvKey * -Force
        'a/x', 'b/a/x', 'key' | ForEach-Object { Set-KvKey $_ $_ }
    }

    It 'ends the script: <Command>' -ForEach @(
        @{ ErrorId = 'KvConflict'; Command = 'Copy-Item kv:/a kv:/b -Recurse' }
        @{ ErrorId = 'KvConflict'; Command = '$ErrorActionPreference = "SilentlyContinue"; Copy-Item kv:/a kv:/b -Recurse' }
        @{ ErrorId = 'KvConflict'; Command = 'function Copy-Folder { Copy-Item kv:/a kv:/b -Recurse }; Copy-Folder' }
        @{ ErrorId = 'KvConflict'; Command = 'Get-Item kv:/a | Move-Item -Destination kv:/b' }
        @{ ErrorId = 'KvConflict'; Command = 'Copy-Item kv:/a kv:/key -Recurse' }
        @{ ErrorId = 'KvConflict'; Command = 'Rename-Item kv:/a b' }
        @{ ErrorId = 'KvArgumentInvalid'; Command = 'Copy-Item kv:/a kv:/new' }
        @{ ErrorId = 'KvArgumentInvalid'; Command = 'Copy-Item kv:/a ./backup -Recurse' }
        @{ ErrorId = 'KvArgumentInvalid'; Command = 'Move-Item kv:/a/* ./backup' }
        @{ ErrorId = 'PathNotFound'; Command = 'Copy-Item kv:/key, kv:/typo kv:/new/' }
        @{ ErrorId = 'PathNotFound'; Command = 'Move-Item kv:/typo kv:/new' }
        @{ ErrorId = 'PathNotFound'; Command = 'Rename-Item kv:/typo new' }
        @{ ErrorId = 'KvKeyNotFound'; Command = 'Set-Content kv:/a/ 1' }
        @{ ErrorId = 'KvKeyNotFound'; Command = 'Add-Content kv:/a/ 1' }
        @{ ErrorId = 'KvKeyNotFound'; Command = 'Set-Item kv:/a/ 1' }
        @{ ErrorId = 'KvKeyNotFound'; Command = '${kv:/a/} = 1' }
        @{ ErrorId = 'KvFolderNotStored'; Command = 'New-Item kv:/new -ItemType Directory' }
        @{ ErrorId = 'NotSupported'; Command = 'Clear-Content kv:/key' }
    ) {
        Invoke-OnDrive "$Command; Remove-Item kv:/a -Recurse" | Select-Object -Unique | Should -BeExactly $ErrorId
        Test-KvKey a/x | Should -BeTrue
    }

    It 'lets the script continue: <_>' -ForEach @(
        'Copy-Item kv:/a kv:/b -Recurse -ErrorAction Continue'
        'Move-Item kv:/typo kv:/new -ErrorAction Ignore'
        'Set-Content kv:/a/ 1 -ErrorAction SilentlyContinue'
        'function Copy-Folder { [CmdletBinding()] param() Copy-Item kv:/a kv:/b -Recurse }; Copy-Folder -ErrorAction Continue'
        'try { Set-Content kv:/a/ 1 } catch { }; Write-Error "The preference is unchanged."'
        'New-Item kv:/key'
        'Remove-Item kv:/typo'
    ) {
        Invoke-OnDrive $_ | Should -Contain continued
    }

    It 'is not reported for a folder that a wildcard does not need' {
        Invoke-OnDrive 'Copy-Item kv:/*/a/x kv:/new' | Should -BeExactly continued
        (Get-KvKey new).Value | Should -BeExactly b/a/x
    }
}
