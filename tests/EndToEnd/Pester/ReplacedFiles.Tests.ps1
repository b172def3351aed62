# Tests that cmdlets keep the permissions of the files that they replace. PSModule.Tests has the cases that need root.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    Set-KvKey web/port 80
    Set-KvKey web/tls/key secret
    Push-Location $TestDrive
    function Get-Mode([string[]] $Path) { (Get-Item $Path).UnixMode }
}

AfterAll { Pop-Location }

Describe 'A replaced file' -Tag Extended {
    It 'keeps its mode, and a new file is private: <File>' -Tag Unix -ForEach @(
        @{ File = 'web.json'; Write = { Export-KvKey web.json -Prefix web/ -Force } }
        @{ File = 'web.jsonl'; Write = { Export-KvKey web.jsonl -Force } }
        @{ File = 'web/tls/key'; Write = { Export-KvKey web/ -Prefix web/ -Force } }
        @{ File = 'backup.db'; Write = { Save-KvSnapshot backup.db -Force } }
        @{ File = 'node.key'; Write = { New-KvCertificate node.crt -Force } }
    ) {
        $null = & $Write
        Get-Mode $File | Should -BeExactly '-rw-------'
        Set-Content $File old
        chmod 440 $File
        $null = & $Write
        Get-Mode $File | Should -BeExactly '-r--r-----'
        Get-Content $File -TotalCount 1 | Should -Not -Be old
        Get-ChildItem -Recurse -Force -Filter *.part | Should -BeNullOrEmpty
    }

    It 'keeps its mode if a link points to it' -Tag Unix {
        Set-Content target.json old
        chmod 604 target.json
        $null = New-Item -ItemType SymbolicLink link.json -Target $TestDrive/target.json
        $null = Export-KvKey link.json -Prefix web/ -Force
        Get-Mode target.json | Should -BeExactly '-rw----r--'
        (Get-Content -Raw target.json | ConvertFrom-Json).port | Should -Be 80
    }

    It 'does not pass its mode on to new files in the same folder' -Tag Unix {
        $null = New-Item mixed/port -Force
        chmod 664 mixed/port
        $null = Export-KvKey mixed/ -Prefix web/ -Force
        Get-Mode mixed/port, mixed/tls/key | Should -BeExactly '-rw-rw-r--', '-rw-------'
        Get-Content mixed/port | Should -Be 80
    }

    It 'keeps the access rules of its system' -Tag NotOnWine {
        $path = (New-Item rules/port -Force).FullName
        if ([IO.Path]::DirectorySeparatorChar -eq '/') {
            chmod 640 $path
            $read = { Get-Mode $path }
        }
        else {
            $null = icacls $path /grant '*S-1-5-19:R'
            $read = { icacls $path }
        }
        $rules = & $read
        $null = Export-KvKey rules/ -Prefix web/ -Force
        & $read | Should -Be $rules
        $null = Export-KvKey $path -Format Json -Force
        & $read | Should -Be $rules
    }
}
