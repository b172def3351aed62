# Runs the scripts of docs/recipes.md as they are printed.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $null = Connect-KvCluster spec
    $page = Get-Content -Raw "$PSScriptRoot/../../../docs/recipes.md"
    $recipes = [regex]::Matches($page, '(?s)```powershell\r?\n(.*?)\r?\n```') | ForEach-Object { $_.Groups[1].Value }
    Push-Location $TestDrive
    1..$recipes.Count | ForEach-Object { Set-Content "$_.ps1" $recipes[$_ - 1] }
    'deploy', 'patch', 'check-health', 'build' | ForEach-Object { Set-Content "$_.ps1" "'$_'; `$args" }
    $env:ETCDCTL_ENDPOINTS = (Get-KvConnection)[0].Endpoint -join ','

    # A function takes precedence over the cmdlet.
    function Restart-Computer { 'reboot' }
}

AfterAll {
    $env:ETCDCTL_ENDPOINTS = $null
    Pop-Location
}

Describe 'The recipes' {
    It 'are short, and the README shows one' {
        $recipes | Should -HaveCount 8
        $recipes | ForEach-Object { $_.Split("`n").Count | Should -BeLessOrEqual 15 }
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
        Set-KvKey flags/other on
        "$(./4.ps1)" | Should -Be 'build 1 False'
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
        $env:RECIPE_HOST = $null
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
}
