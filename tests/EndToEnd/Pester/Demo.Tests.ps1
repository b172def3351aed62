# Runs scripts/demo.ps1.

BeforeAll { . "$PSScriptRoot/common.ps1" }

Describe 'The demo' -Tag Extended {
    It 'shows all steps, and removes its files' -Tag NotOnWine {
        function Out-Host { $input | Out-String -Width 200 }
        $folders = Join-Path ([System.IO.Path]::GetTempPath()) 'kv-demo-*'
        $before = @(Get-Item $folders).Count
        $shown = & "$PSScriptRoot/../../../scripts/demo.ps1" | Out-String -Width 200
        'demo-n3', 'Healthy', 'https://127.0.0.1:', 'anna', 'KvPermissionDenied', 'app/job/5', 'app/worker/7', 'demo.db', 'copy-n1', 'Degraded' |
            ForEach-Object { $shown | Should -Match $_ }
        @(Get-Item $folders).Count | Should -Be $before
    }

    It 'refuses a folder that has other files' {
        $file = New-Item $TestDrive/mine.txt
        { & "$PSScriptRoot/../../../scripts/demo.ps1" -Path $TestDrive } | Should -Throw '*is not empty*'
        $file.FullName | Should -Exist
    }
}
