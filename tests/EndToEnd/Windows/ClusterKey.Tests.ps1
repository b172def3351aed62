# Wine cannot create ECDSA keys.
Describe 'A cluster key on Windows' -Tag NotOnWine {
    BeforeAll {
        function Invoke-ClusterKey {
            $output = & "$PSScriptRoot/../../../artifacts/kvnode/kvnode.exe" cluster-key @args 2>&1
            $LASTEXITCODE | Should -Be 0 -Because "$output"
            $output
        }
        $key = "$TestDrive/kv.key"
        Invoke-ClusterKey $key
    }

    It 'is rotated, and issues a client certificate' {
        'add', 'swap' | ForEach-Object { Invoke-ClusterKey $_ $key }
        (Invoke-ClusterKey drop $key)[0] | Should -Match '^pair 2-\w+: signs'
        Invoke-ClusterKey client $key --user anna --out "$TestDrive/anna.crt" | Should -Match 'CN=anna'
    }

    It 'does not inherit the permissions of its folder' {
        (Get-Acl $key).AreAccessRulesProtected | Should -BeTrue
    }
}
