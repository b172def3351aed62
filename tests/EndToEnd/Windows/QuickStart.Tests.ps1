# Follows the quick start of the README, with its commands and the default ports.

BeforeAll {
    . "$PSScriptRoot/../Pester/common.ps1"
    $root = Convert-Path "$PSScriptRoot/../../.."
    $ports = 2379, 22379, 32379
    # Never write to the user's own cluster.
    if ($used = $ports | Where-Object { Test-Port $_ }) { throw "These tests need port $used. Stop the program that uses it." }
    if ($set = Get-Item env:ETCDCTL_* | Where-Object Name -NotLike *_TIMEOUT) { throw "These tests need the default settings. Remove $($set.Name)." }

    function Get-Documented([string] $Text) {
        [regex]::Matches((Get-Content $root/README.md -Raw), '(?s)```\w*\n(.*?)```') | ForEach-Object { $_.Groups[1].Value } |
            Where-Object { $_.Contains($Text) }
    }

    # Runs a script in the background, and waits until its nodes are healthy.
    function Start-Script([string] $Name, [int[]] $Port, [string[]] $Arguments = @()) {
        $script:job = Start-ThreadJob { Set-Location $using:TestDrive; & "$using:root/scripts/$using:Name" @using:Arguments }
        foreach ($number in $Port) {
            Wait-Spec {
                if ($job.State -in 'Completed', 'Failed') { throw "$Name has ended: $($job | Receive-Job -ErrorAction Continue 2>&1)" }
                (Test-Port $number) -and (Invoke-WebRequest http://127.0.0.1:$number/health -NoProxy -SkipHttpErrorCheck).StatusCode -eq 200
            }
        }
    }
}

Describe 'The quick start' {
    BeforeAll { $env:ETCD_LOG_LEVEL = 'error' }

    AfterAll { $env:ETCD_LOG_LEVEL = $null }

    BeforeEach { Push-Location $root }

    AfterEach {
        Pop-Location
        $job | Remove-Job -Force
        Wait-Spec { -not ($ports | Where-Object { Test-Port $_ }) }
    }

    It 'starts a node for kvctl, the module and the console' {
        Start-Script run-node.ps1 2379
        Get-Documented 'kvctl put' | Invoke-Expression | Should -Be OK, greeting, hello
        Invoke-Shell (Get-Documented Import-Module) | Out-String | Should -Match '(?s)greeting.+hello'
        $page = (Invoke-WebRequest http://127.0.0.1:2379/console -NoProxy).Content
        $page | Should -Match '<title>'
        "$TestDrive/default.kv/member" | Should -Exist
    }

    It 'starts three nodes in a folder with special characters' {
        Start-Script run-cluster.ps1 $ports 'R&D [new] cluster\'
        Test-Path -LiteralPath "$TestDrive/R&D [new] cluster/node3/member" | Should -BeTrue
    }
}
