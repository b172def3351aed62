# Runs the examples from docs/pipelines.md like a CI pipeline, in a separate shell. Only the module is already installed.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $page = Get-Content "$PSScriptRoot/../../../docs/pipelines.md" -Raw
    [regex]::Match($page, '(?s)<!-- kv\.ps1 -->\s*```powershell\n(.*?)```').Groups[1].Value | Set-Content $TestDrive/kv.ps1

    $null = New-Item -ItemType Directory $TestDrive/config/db
    $begin = "function Register-PSResourceRepository {}; function Install-PSResource { Import-Module '$((Get-Module Kv).Path)' -Global }; " +
    "`$env:ETCDCTL_ENDPOINTS = '$((Get-KvConnection -Default).Endpoint -join ',')'; Set-Location '$TestDrive'"
    function Invoke-Pipeline([string] $Command) { Invoke-Shell "$begin; $Command" }
}

Describe 'A pipeline' -Tag Extended {
    It 'succeeds when it has shown the differences' {
        Set-KvKey app/db/host old
        Set-KvKey app/debug 1
        Set-Content $TestDrive/config/db/host new
        $null = Invoke-Pipeline './kv.ps1'
        $LASTEXITCODE | Should -Be 0
    }

    It 'changes the keys with -Apply, and nothing the second time' {
        $null = Invoke-Pipeline '$env:COMMIT = ''4f2a''; ./kv.ps1 -Apply'
        $LASTEXITCODE | Should -Be 0
        (Get-KvKey app/ -Prefix).Key | Should -Be 'app/db/host'
        (Get-KvKey app/db/host).Value | Should -Be 'new'
        (Get-KvChange app/ | Select-Object -First 1).Comment | Should -Be 4f2a
        Invoke-Pipeline './kv.ps1 -Apply' | Out-String | Should -BeLike '*nothing to do*'
    }

    It 'previews with the password of a user who cannot write' {
        $password = ConvertTo-SecureString secret -AsPlainText -Force
        & ([scriptblock]::Create([regex]::Match($page, '(?s)<!-- users -->\s*```powershell\n(.*?)```').Groups[1].Value.Replace('-NoPassword', '$password')))
        New-KvUser root $password
        Grant-KvRole root root
        Set-KvKey app/db/host manual
        $endpoints = (Get-KvConnection -Default).Endpoint
        Enable-KvAuthentication -Confirm:$false
        $root = Connect-KvCluster $endpoints -Credential ([pscredential]::new('root', $password)) -NoDefault
        try {
            $output = Invoke-Pipeline ('$env:ETCDCTL_USER = ''preview''; $env:ETCDCTL_PASSWORD = ''secret''; (./kv.ps1).Key; ' +
                'try { $null = ./kv.ps1 -Apply } catch { $_.FullyQualifiedErrorId }; $env:ETCDCTL_USER = ''deploy''; $null = ./kv.ps1 -Apply')
            (Get-KvRole app-reader, app-writer -Connection $root).ExcludesSecrets | Should -Be $true, $true
            $output | Should -Contain 'app/db/host'
            $output | Out-String | Should -BeLike '*KvPermissionDenied*'
            (Get-KvKey app/db/host -Connection $root).Value | Should -Be 'new'
        }
        finally { Disable-KvAuthentication -Connection $root -Confirm:$false }
    }

    It 'makes the log hide each line of a secret' {
        Set-KvKey app/ApiKey "one`ntwo" -Secret
        $recipe = [regex]::Match($page, '(?s)<!-- mask -->\s*```powershell\n(.*?)\n').Groups[1].Value
        $connect = '$null = Connect-KvCluster; Remove-Item env:GITHUB_ACTIONS, env:TF_BUILD -ErrorAction Ignore'
        $import = 'Install-PSResource'
        Invoke-Pipeline "$import; $connect; `$env:GITHUB_ACTIONS = 'true'; $recipe" | Should -Be '::add-mask::one', '::add-mask::two'
        Invoke-Pipeline "$import; $connect; try { $recipe`n} catch { `$_.FullyQualifiedErrorId }" | Should -BeLike 'KvParameterConflict*'
    }

    It 'fails when a file is damaged' -Tag Administrator, NotOnWine {
        $null = New-Item -ItemType SymbolicLink $TestDrive/config/link -Target $TestDrive/kv.ps1
        Invoke-Pipeline './kv.ps1' 2>&1 | Out-String | Should -BeLike '*link*'
        $LASTEXITCODE | Should -Be 1
    }

    It 'has an identity and no password in <_>' -ForEach 'GitHub Actions', 'Azure Pipelines', 'GitLab' {
        Set-Content $TestDrive/pipeline.yml ([regex]::Match($page, "(?s)## $_\n.*?``````yaml\n(.*?)``````").Groups[1].Value)
        $null = Import-KvKey $TestDrive/pipeline.yml -Prefix pipeline/ -WarningAction SilentlyContinue
        $all = Get-KvKey pipeline/ -Prefix
        $all.Value -match 'kv\.ps1' -replace '^pwsh ' | Sort-Object | Should -Be './kv.ps1', './kv.ps1 -Apply'
        foreach ($step in $all | Where-Object Value -Match 'kv\.ps1') {
            $settings = Get-KvKey ($step.Key -replace '[^/]+$') -Prefix
            $user = if ($step.Value -like '*-Apply') { 'deploy' } else { 'preview' }
            ($settings | Where-Object Key -Like '*/ETCDCTL_USER').Value | Should -Be $user
        }
        $all.Key -match 'IDENTITY|PASSWORD' -replace '.*/' | Should -Be ETCDCTL_IDENTITY
        Remove-KvKey pipeline/ -Prefix -Force
    }
}
