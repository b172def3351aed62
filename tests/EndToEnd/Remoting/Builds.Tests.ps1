# Tests the switch between the portable and the native build.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    New-Machine a
    $machine = New-PSSession -HostName a
    $portable, $native = "$repository/artifacts/kvnode/kvnode", "$repository/artifacts/kvnode-native/kvnode"

    function Assert-Program([string] $Program) {
        ssh a 'sha256sum </proc/$(systemctl show kvnode --value -p MainPID)/exe' | Should -BeLike "$((Get-FileHash $Program).Hash) *"
        Test-Path "$env:MACHINES/a/local/bin/kvnode.d/kvnode.dll" | Should -Be ($Program -eq $portable)
        Assert-Cluster a
    }
}

AfterAll {
    Get-PSSession | Remove-PSSession
    Save-Journal a
}

Describe 'A machine with the portable build' {
    BeforeAll {
        Copy-Program a
        $null = Install-KvCluster builds $machine -Credential $root -NodePath $portable | Connect-KvCluster
        Set-KvKey greeting hello
    }

    It 'rolls back if the native build does not start' {
        $unit = '/etc/systemd/system/kvnode.service.d'
        '[Service]', 'ExecStartPre=/usr/bin/test -e /usr/local/bin/kvnode.d/kvnode.dll' | ssh a "mkdir -p $unit; cat >$unit/test.conf; systemctl daemon-reload"
        try { Get-Failure Kv* { Update-KvCluster builds $machine -NodePath $native -NoSnapshot } | Should -BeLike '*rolled back, and it is ready again*' }
        finally { ssh a "rm $unit/test.conf; systemctl daemon-reload" }
        Assert-Program $portable
    }

    It 'switches to the native build and back' {
        foreach ($program in $native, $portable) {
            (Update-KvCluster builds $machine -NodePath $program -NoSnapshot).Changed | Should -Be a
            Assert-Program $program
        }
    }
}
