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

Describe 'The recipes' {
    It 'are short, and the README shows one' {
        $recipes | Should -HaveCount 8
        $recipes | ForEach-Object { $_.Split("`n").Count | Should -BeLessOrEqual 15 }
        Select-String Set-StrictMode ?.ps1 | Should -HaveCount 8
        (Get-Content -Raw "$PSScriptRoot/../../../README.md").Contains($recipes[2]) | Should -BeTrue
    }

    It 'keep a deployment locked across processes' -Tag Extended {
        Invoke-Shell "Import-Module '$((Get-Module Kv).ModuleBase)/Kv.psd1'; ./1.ps1 begin 41"
        (Get-KvLock deploy).Owner | Should -Be 41
        { ./1.ps1 deploy 42 } | Should -Throw -ErrorId 'KvLeaseLost*'
        ./1.ps1 deploy 41 | Should -Be deploy
        ./1.ps1 end 41
        Get-KvLock deploy | Should -BeNullOrEmpty
    }

    It 'patch two servers at a time' {
        'a', 'b' | ForEach-Object { ./2.ps1 -Server $_ | Should -Be patch, reboot }
        { Lock-KvResource patching -MaxHolders 2 -NoWait } | Should -Throw '*(owner a)*(owner b)*'
        ./2.ps1 -Booted -Server a | Should -Be check-health
        ./2.ps1 -Server c | Should -Be patch, reboot
        (Get-KvLock patching).Owner | Should -Be b, c
    }

    It 'repeat a daily task only after a failure' {
        Set-Content report.ps1 'throw "broken"'
        { ./3.ps1 } | Should -Throw broken
        Set-Content report.ps1 '"report"'
        $runs = @(./3.ps1; ./3.ps1; ./3.ps1)
        $runs[0] | Should -Be report
        # Midnight may pass in between.
        $runs | Should -HaveCount (Get-KvKey reports/ -Prefix -CountOnly)
    }

    It 'number builds and read flags' {
        "$(./4.ps1)" | Should -Be 'build 1 False'
        Set-KvKey flags/other on
        Set-KvKey flags/signing $true
        "$(./4.ps1)" | Should -Be 'build 2 True'
        Set-KvKey flags/signing $false
        "$(./4.ps1)" | Should -Be 'build 3 False'
    }

    It 'reload after the start and after changes' -Tag Extended {
        Set-Content reload.ps1 '(Get-Content -Raw web.json | ConvertFrom-Json).port; 2..9 | ForEach-Object { Set-KvKey web/port $_ }'
        Set-KvKey web/port 1
        ./6.ps1 | Select-Object -First 2 | Should -Be 1, 9
    }

    It 'pass keys as the environment' -Tag Unix {
        Set-KvKey env/RECIPE_HOST 'a b;$c'
        ./7.ps1 bash -p -c 'echo $RECIPE_HOST' | Should -BeExactly 'a b;$c'
        $env:RECIPE_HOST | Should -BeNullOrEmpty
    }

    It 'pass arguments to the program unchanged, and ignore the key env/' -Tag Unix, Extended {
        Set-KvKey env/ ''
        Set-KvKey env/RECIPE_EMPTY ''
        $words = '--url=http://db:80', '*.ps1', '', 'a "b" c\', '-x:true', '--', '~', '7.ps1', '-c', '--%', '$HOME'
        $command = @('sh', '-c', 'printf "<%s>\n" "${RECIPE_EMPTY-unset}" "$@"; exit 3', 'sh') + $words
        $expected = @('') + $words | ForEach-Object { "<$_>" }
        ./7.ps1 @command | Should -BeExactly $expected
        $LASTEXITCODE | Should -Be 3
        Invoke-File (@('7.ps1') + $command) | Should -BeExactly ($expected + 'exit 3')
    }

    It 'run a program without arguments in the current folder' -Tag Unix {
        ./7.ps1 ls | Should -Contain 7.ps1
    }

    It 'pass the items of a list as separate arguments' -Tag Unix {
        $list = 'x', 'y'
        ./7.ps1 printf '<%s>' $list z | Should -BeExactly '<x><y><z>'
    }

    It 'work with pwsh -File: <_>' -Tag Core, Extended -ForEach '1.ps1 begin 43;1.ps1 deploy 43;1.ps1 end 43', '2.ps1 -Booted', '4.ps1', '8.ps1 -List' {
        foreach ($command in $_.Split(';')) { Invoke-File $command.Split(' ') | Select-Object -Last 1 | Should -Be 'exit 0' }
    }

    It 'list the machines that are alive' {
        ./8.ps1
        ./8.ps1 -List | Should -Be ([Environment]::MachineName)
        Get-KvKey alive/ -Prefix | Remove-KvLease
        ./8.ps1 -List | Should -BeNullOrEmpty
    }

    It 'promote settings with a preview and undo' -Tag Extended {
        New-KvCluster dev -Count 1 | Start-KvNode
        try {
            Set-KvKey app/new 1 -Connection (Connect-KvCluster dev -NoDefault)
            Set-KvKey app/old 1
            ./5.ps1 -To spec 6> $null | ForEach-Object { "$_" } | Should -Be 'Added app/new', 'Removed app/old'
            (Get-KvKey app/*).Key | Should -Be app/old
            1..2 | ForEach-Object { ./5.ps1 -To spec -Apply 6> $null }
            (Get-KvKey app/*).Key | Should -Be app/new
            ./5.ps1 -To spec -Undo 6> $null
            (Get-KvKey app/*).Key | Should -Be app/old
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

Describe 'The quick start of the README' {
    It 'works as written' -Tag Extended {
        $root = Convert-Path "$PSScriptRoot/../../.."
        $section = [regex]::Match((Get-Content -Raw "$root/README.md"), '(?s)## Quick start.*?\n## ').Value
        $blocks = [regex]::Matches($section, '(?s)```powershell\r?\n(.*?)```') | ForEach-Object { $_.Groups[1].Value }
        $blocks | Should -HaveCount 2

        # Another server may have the default port, so a member of the shared cluster takes its place.
        $blocks[0] | Should -BeLike '*127.0.0.1:2379*'
        $code = "$blocks".Replace('127.0.0.1:2379', ([uri] (Get-KvNode spec-n1).ClientUrl).Authority)
        # A new user has no such variable, which would outrank the local cluster.
        $endpoints, $env:ETCDCTL_ENDPOINTS = $env:ETCDCTL_ENDPOINTS, $null
        try { $output = Invoke-Script "Set-StrictMode -Version Latest; `$ErrorActionPreference = 'Stop'; Set-Location '$root'; $code" }
        finally {
            $env:ETCDCTL_ENDPOINTS = $endpoints
            $left = Get-KvNode demo-*
            Remove-SpecCluster demo
        }

        $output | Where-Object { $_ -is [string] } | Should -BeNullOrEmpty
        ($output | Where-Object { $_ -is [Kv.PowerShell.Model.KvKey] }).Value | Should -Be hello
        ($output | Where-Object { $_ -is [Kv.PowerShell.Model.KvMember] }).Name | Sort-Object | Should -Be demo-n1, demo-n2, demo-n3
        $left | Should -BeNullOrEmpty
    }
}
