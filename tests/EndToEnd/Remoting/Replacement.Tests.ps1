# Machines that die or are reinstalled.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    New-Machine a b c d
    Copy-Program a b c d
    $null = New-PSSession -HostName a, b, c, d
    $null = Install-KvCluster swap (Get-Machine a b c) -Credential $root | Connect-KvCluster
    Set-KvKey greeting hello
}

AfterAll {
    Get-PSSession | Remove-PSSession
    Save-Journal a b c d
}

Describe 'A cluster of three machines' {
    It 'recognizes a reinstalled machine under a longer name' {
        Get-Machine c | Remove-PSSession
        New-Machine c
        Copy-Program c
        Add-Content /etc/hosts '192.0.2.3 c.corp.example'
        $machines = @(Get-Machine a b) + (New-PSSession -HostName c.corp.example)
        (Install-KvCluster swap $machines -Credential $root).Changed | Should -Be c.corp.example
        Assert-Cluster a b c
        $machines[2] | Remove-PSSession
    }

    It 'replaces a dead machine with one command, and only on request' {
        Save-Journal c
        sh -c 'echo 1 >"$MACHINES_CGROUP/c/cgroup.kill"'
        $machines = Get-Machine a b d
        Get-Failure KvNodeNotReady { Install-KvCluster swap $machines -Credential $root } | Should -BeLike 'c: *-Replace c*Nothing was changed.'
        (Install-KvCluster swap $machines -Credential $root -Replace c).Endpoint | Should -Be https://a:2379, https://b:2379, https://d:2379
        Assert-Cluster a b d
        (Select-String ^join: "$env:MACHINES/[abd]/etc/kvnode/kvnode.yaml").Line | Select-Object -Unique | Should -Be 'join: a,b,d'
    }
}
