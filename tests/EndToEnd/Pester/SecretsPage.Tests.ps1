# Runs the scripts of docs/secrets.md as they are printed, in strict mode.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $page = Get-Content -Raw "$PSScriptRoot/../../../docs/secrets.md"
    $blocks = [regex]::Matches($page, '(?s)```powershell\r?\n(.*?)```') | ForEach-Object { [scriptblock]::Create($_.Groups[1].Value) }
    $typed = [Collections.Generic.Queue[string]]::new([string[]] ('first password', 'second password'))

    # A function takes precedence over the cmdlet.
    function Read-Host { ConvertTo-SecureString $typed.Dequeue() -AsPlainText -Force }

    Push-Location $TestDrive
}

AfterAll {
    Pop-Location
    Remove-KvRole shop, shop-deploy -Confirm:$false
}

Describe "The page about an application's settings and secrets" {
    It 'works from top to bottom' {
        Set-StrictMode -Version Latest
        # VaultMoveTests and Remoting/Theft.Tests.ps1 run the last two scripts.
        $blocks | Should -HaveCount 8
        $null = & $blocks[0]
        Get-KvRole shop, shop-deploy | Should -HaveCount 2

        $keys = & $blocks[1] | Select-Object -Last 3
        $keys.Key | Should -Be 'prod/shop/Db/Host', 'prod/shop/Db/Password', 'prod/shop/Db/User'
        $keys.IsSecret | Should -Be $false, $true, $false

        & $blocks[2] | Select-Object -Last 1 | Should -Be 'first password'
        $rotation = Get-KvChange prod/shop/Db/Password | Where-Object Comment -EQ 'ticket 17'

        $null = & $blocks[3]
        { Restore-KvKey prod/shop/Db/Password -Revision $rotation.Revision -Confirm:$false } | Should -Throw '*destroyed*'

        (& $blocks[4] 3>$null).Key | Should -Be prod/shop/Db/Password

        $null = & $blocks[5]
        'prod.data-keys' | Should -Exist
        Get-KvSecret prod/shop/Db/Password -AsPlainText | Should -Be 'first password'
    }
}
