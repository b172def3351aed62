# Tests that kvnode reads environment variables by the rules of Windows.

Describe 'A variable in lowercase' {
    AfterAll { Remove-Item env:etcd_heartbeat_interval }

    It 'is a setting' {
        $env:etcd_heartbeat_interval = 'often'
        & "$PSScriptRoot/../../../artifacts/kvnode/kvnode.exe" check 2>&1 | Out-String | Should -Match 'ETCD_HEARTBEAT_INTERVAL'
    }
}
