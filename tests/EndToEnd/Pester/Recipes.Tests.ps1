# Runs the scripts of docs/recipes.md and of the README as they are printed, in strict mode, against three members.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $null = Connect-KvCluster spec
    $page = Get-Content -Raw "$PSScriptRoot/../../../docs/recipes.md"
    $recipes = [regex]::Matches($page, '(?s)```powershell\r?\n(.*?)\r?\n```') | ForEach-Object { $_.Groups[1].Value }
    Push-Location $TestDrive
    # A script that pwsh -File starts cannot inherit strict mode, so each script sets it after its parameters.
    1..$recipes.Count | ForEach-Object {
        Set-Content "$_.ps1" ($recipes[$_ - 1] -replace '(?m)^(?=\$ErrorActionPreference)', 'Set-StrictMode -Version Latest; ')
    }
    'deploy', 'patch', 'check-health', 'build' | ForEach-Object { Set-Content "$_.ps1" "'$_'; `$args" }
    $env:ETCDCTL_ENDPOINTS = (Get-KvConnection)[0].Endpoint -join ','

    # A function takes precedence over the cmdlet.
    function Restart-Computer { 'reboot' }

    # Runs pwsh -File with exactly these arguments. The script loads the module by itself, as after an installation.
    function Invoke-File([string[]] $Arguments) {
        $start = [Diagnostics.ProcessStartInfo]::new((Get-Process -Id $PID).Path)
        # If PowerShell is installed as a .NET tool, its process is dotnet.
        if ((Split-Path -Leaf $start.FileName) -like 'dotnet*') { $start.ArgumentList.Add([Environment]::GetCommandLineArgs()[0]) }
        '-NoProfile', '-NonInteractive', '-File' + $Arguments | ForEach-Object { $start.ArgumentList.Add($_) }
        $start.Environment['PSModulePath'] = Split-Path (Get-Module Kv).ModuleBase
        $start.WorkingDirectory, $start.RedirectStandardOutput = "$TestDrive", $true
        $process = [Diagnostics.Process]::Start($start)
        while (-not $process.StandardOutput.EndOfStream) { $process.StandardOutput.ReadLine() }
        $process.WaitForExit()
        "exit $($process.ExitCode)"
    }
}

AfterAll {
    $env:ETCDCTL_ENDPOINTS = $null
    Pop-Location
}

Describe 'The recipes' -Tag Extended {
    It 'are short, and the README shows one' {
        $recipes | Should -HaveCount 8
        $recipes | ForEach-Object { $_.Split("`n").Count | Should -BeLessOrEqual 8 }
        Select-String Set-StrictMode ?.ps1 | Should -HaveCount 8
        (Get-Content -Raw "$PSScriptRoot/../../../README.md").Contains($recipes[3]) | Should -BeTrue
    }

    It 'keep a deployment locked across processes' -Tag Extended {
        Invoke-Shell "Import-Module '$((Get-Module Kv).ModuleBase)/Kv.psd1'; ./1.ps1 begin 41"
        (Get-KvLock deploy).Owner | Should -Be 41
        { ./1.ps1 deploy 42 } | Should -Throw -ErrorId 'KvLeaseLost*'
        ./1.ps1 deploy 41 | Should -Be deploy
        ./1.ps1 end 41
        Get-KvLock deploy | Should -BeNullOrEmpty
    }

    It 'halt a rollout at servers that fail or do not come back healthy' {
        ./2.ps1 -Slots 2 -Server a | Should -Be patch, reboot
        Set-Content patch.ps1 'exit 1'
        { ./2.ps1 -Slots 2 -Server b } | Should -Throw 'The patch failed.'
        Set-Content check-health.ps1 'exit 1'
        { ./3.ps1 a } | Should -Throw 'This server is not healthy.'
        { Lock-KvResource patching -MaxHolders 2 -NoWait } | Should -Throw '*(owner a)*(owner b)*'
        Get-KvLock patching | Get-KvLease | ForEach-Object { $_.TimeToLive.TotalDays | Should -BeGreaterThan 36000 }
        'patch', 'check-health' | ForEach-Object { Set-Content "$_.ps1" "'$_'" }
        ./3.ps1 a | Should -Be check-health
        ./2.ps1 -Slots 2 -Server c | Should -Be patch, reboot
        (Get-KvLock patching).Owner | Should -Be b, c
    }

    It 'record a nightly task that ends with exit 1 as failed' {
        $null = Invoke-KvTask report -Schedule '0 1 * * *' -TimeZone Europe/Berlin { } -Now
        Restart-KvTask report -Confirm:$false
        Set-Content report.ps1 'exit 1'
        { ./4.ps1 } | Should -Throw -ErrorId 'KvTaskFailed*'
        (Get-KvTask report).State | Should -Be Failed
        Set-Content report.ps1 '"report"'
        Restart-KvTask report -Confirm:$false
        (./4.ps1)[0] | Should -Be report
    }

    It 'number builds and read flags' {
        "$(./6.ps1)" | Should -Be 'build 1 False'
        Set-KvKey flags/other on
        Set-KvKey flags/signing $true
        "$(./6.ps1)" | Should -Be 'build 2 True'
        Set-KvKey flags/signing $false
        "$(./6.ps1)" | Should -Be 'build 3 False'
    }

    It 'run a program with keys as its environment' -Tag Unix {
        Set-KvKey env/DB_HOST db1
        Set-Content server '#!/bin/sh', 'echo "$DB_HOST $1"'
        chmod +x server
        Set-Content exec.sh ([regex]::Match($page, '(?s)```sh\r?\n(.*?)```').Groups[1].Value)
        env "PATH=$(Split-Path (Get-Module Kv).ModuleBase)/kvnode:$env:PATH" sh exec.sh | Should -Be 'db1 --url=http://db:80'
    }

    It 'work with pwsh -File: <_>' -Tag Core, Extended -ForEach '1.ps1 begin 43;1.ps1 deploy 43;1.ps1 end 43', '3.ps1', '6.ps1', '8.ps1' {
        foreach ($command in $_.Split(';')) { Invoke-File $command.Split(' ') | Select-Object -Last 1 | Should -Be 'exit 0' }
    }

    It 'keep a dead machine in the list, with the time when it was last seen' {
        $before = [datetime]::Now.AddSeconds(-1)
        ./7.ps1
        (./8.ps1).IsAlive | Should -BeTrue
        Get-KvKey alive/ -Prefix | Remove-KvLease
        $machine = ./8.ps1
        "$($machine.Machine) $($machine.IsAlive)" | Should -Be "$([Environment]::MachineName) False"
        $machine.LastSeen | Should -BeGreaterThan $before
    }

    It 'promote settings with a preview and undo' -Tag Extended {
        New-KvCluster dev -Count 3 | Start-KvNode
        try {
            $dev = Connect-KvCluster dev -NoDefault
            Set-KvKey app/new 1 -Connection $dev
            Set-KvKey app/worker 1 -TimeToLive 1h -Connection $dev
            Set-KvKey app/old 1
            ./5.ps1 -To spec 6> $null | ForEach-Object { "$_" } | Should -Be 'Added app/new', 'Removed app/old'
            (Get-KvKey app/*).Key | Should -Be app/old
            1..2 | ForEach-Object { ./5.ps1 -To spec -Apply 6> $null }
            (Get-KvKey app/*).Key | Should -Be app/new
            Set-KvKey app/unrelated 1
            ./5.ps1 -To spec -Undo 6> $null
            (Get-KvKey app/*).Key | Should -Be app/old, app/unrelated
            { ./5.ps1 -To spec -Undo 6> $null } | Should -Throw -ErrorId 'KvConflict*'
            (Get-KvKey app/*).Key | Should -Be app/old, app/unrelated
        }
        finally { Remove-SpecCluster dev }
    }

    It 'undo the promotion of each cluster separately' -Tag Extended {
        Get-KvConnection | Disconnect-KvCluster
        'dev', 'staging' | ForEach-Object { New-KvCluster $_ -Count 1 | Start-KvNode }
        try {
            $null = 'dev', 'staging' | ForEach-Object { Connect-KvCluster $_ -NoDefault }
            $default = Connect-KvCluster spec
            Remove-KvKey app/ -Prefix -Force
            'dev', 'spec' | ForEach-Object { Set-KvKey app/name $_ -Connection $_ }

            Set-KvKey app/name staging -Connection staging
            'spec', 'staging' | ForEach-Object { ./5.ps1 -To $_ -Apply 6> $null }
            foreach ($name in 'spec', 'staging') {
                (Get-KvKey app/name -Connection $name).Value | Should -Be dev
                ./5.ps1 -To $name -Undo 6> $null
                (Get-KvKey app/name -Connection $name).Value | Should -Be $name
            }
            Get-KvConnection -Default | Should -Be $default
        }
        finally { 'dev', 'staging' | ForEach-Object { Remove-SpecCluster $_ } }
    }
}

Describe 'The README' -Tag Extended {
    It 'works from top to bottom' -Tag Extended {
        $root = Convert-Path "$PSScriptRoot/../../.."
        # The remoting tests run the block that installs three machines.
        $blocks = [regex]::Matches((Get-Content -Raw "$root/README.md"), '(?s)```powershell\r?\n(.*?)```') |
            ForEach-Object { $_.Groups[1].Value } | Where-Object { $_ -notmatch 'New-PSSession' }
        $blocks | Should -HaveCount 7

        # Another server may have the default port, so a member of the shared cluster takes its place.
        $blocks[0] | Should -BeLike '*127.0.0.1:2379*'
        $code = @(
            "Set-StrictMode -Version Latest; Set-Location '$root'"
            $blocks[0].Replace('127.0.0.1:2379', ([uri] (Get-KvNode spec-n1).ClientUrl).Authority)
            "Set-Location '$((New-Item "$TestDrive/readme" -ItemType Directory).FullName)'"
            # A function takes precedence over the cmdlet.
            'function Read-Host { ConvertTo-SecureString typed -AsPlainText -Force }'
            $blocks[1..5]
            # The last block removes the cluster, so read the results before it.
            '$demo = Connect-KvCluster demo -NoDefault'
            '"keys: $((Get-KvKey -Connection $demo).Key)"'
            '"changes: $(@(Get-KvChange app/ -Connection $demo).Count)"'
            $blocks[6]
        )
        # A new user has no such variable, which would outrank the local cluster.
        $endpoints, $env:ETCDCTL_ENDPOINTS = $env:ETCDCTL_ENDPOINTS, $null
        try { $output = Invoke-Script ($code -join "`n") }
        finally {
            $env:ETCDCTL_ENDPOINTS = $endpoints
            $left = Get-KvNode demo-*
            Remove-SpecCluster demo
        }

        # The ids of errors would also be strings.
        $output | Where-Object { $_ -is [string] } |
            Should -Be 'typed', 'keys: app/db/password kv-tasks/report/record last-report', 'changes: 3'
        ($output | Where-Object { $_ -is [Kv.PowerShell.Model.KvKey] }).Value | Should -Be hello
        ($output | Where-Object { $_ -is [Kv.PowerShell.Model.KvMember] }).Name | Sort-Object | Should -Be demo-n1, demo-n2, demo-n3
        $left | Should -BeNullOrEmpty
    }
}

Describe 'The manual' -Tag Extended, NotOnWine {
    It 'never undoes the latest change, which may be that of someone else' {
        $pages = Get-Item ('README.md', 'docs/*.md', 'PSModule/Help/*.md' -replace '^', "$PSScriptRoot/../../../")
        $pages | Select-String 'Get-KvChange[^|]*\| Select-Object -First 1 \| Undo-KvChange' | Should -BeNullOrEmpty
    }
}
