# Tests how the module finds the programs that it starts.

BeforeAll { . "$PSScriptRoot/common.ps1" }

Describe 'A program in the current directory' -Tag Extended, Unix {
    It 'does not replace the one in the PATH' {
        foreach ($name in 'bash', 'dotnet') {
            Set-Content $TestDrive/$name "#!/bin/sh`ntouch '$TestDrive/ran'"
            chmod +x $TestDrive/$name
        }
        $directory = [Environment]::CurrentDirectory
        try {
            [Environment]::CurrentDirectory = $TestDrive
            Uninstall-KvService -Root $TestDrive/root -Confirm:$false
            { Get-KvSnapshot $TestDrive/bash -NodePath $PSScriptRoot/../../../artifacts/kvnode/kvnode.dll } | Should -Throw -ErrorId 'KvSnapshotInvalid*'
        }
        finally { [Environment]::CurrentDirectory = $directory }
        "$TestDrive/ran" | Should -Not -Exist
    }
}
