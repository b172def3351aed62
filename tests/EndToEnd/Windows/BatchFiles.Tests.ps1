# Tests a batch file as -NodePath, whose arguments pass through cmd.exe.

BeforeAll {
    . "$PSScriptRoot/../Pester/common.ps1"
    $wrapper = Join-Path $TestDrive 'my node.cmd'
    Set-Content $wrapper "@`"$(Convert-Path $PSScriptRoot/../../../artifacts/kvnode/kvnode.exe)`" %*"
    $node = New-KvCluster batch -Count 1 -Path (Join-Path $TestDrive 'R&D')
}

AfterAll {
    Save-NodeLog batch
    Remove-KvCluster batch -Force -Confirm:$false
}

Describe 'A batch file' {
    It 'passes the path to the node, and is stopped together with it' {
        $node | Start-KvNode -NodePath $wrapper -TimeoutSec 120
        "$($node.DataDirectory)/member" | Should -Exist
        Stop-KvNode batch-n1
        Wait-Spec { -not (Test-Port ([uri] $node.ClientUrl).Port) }
    }

    It 'is not started with an argument that cmd.exe would cut off' {
        { Start-KvNode batch-n1 -NodePath $wrapper -ArgumentList "a`nb" } | Should -Throw '*line breaks*' -ErrorId 'KvNodeStartFailed*'
    }
}
