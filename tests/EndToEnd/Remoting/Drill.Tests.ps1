# Four applications keep running while their cluster is restored twice, repaired, and revived on old machines.
# They all have a profile from before. Each spec continues where the previous one ended.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $ConfirmPreference = 'None'
    $profileFile = "$TestDrive/shop.kvprofile"
    $kvctl = "$repository/artifacts/kvnode/kvctl", '--profile', $profileFile, '--user', "app:$secret"
    $clients = @{}

    function Get-ShellCommand([string] $Script) {
        'dotnet', "$PSHOME/pwsh.dll", '-NoProfile', '-Command'
        "$(Get-TimeLimitScript)`$ErrorActionPreference = 'Stop'; Import-Module '$repository/artifacts/Kv'
        `$app = Import-Clixml '$TestDrive/app.xml'
        `$null = Connect-KvCluster '$profileFile' -Credential `$app -WaitSec 120
        $Script"
    }

    $commands = @{
        watcher = Get-ShellCommand "Watch-KvKey web/ -Prefix -IncludeSnapshot -QuietPeriod 1s |
            ForEach-Object { 'settings: ' + (Get-KvKey web/ -Prefix).Value }"
        holder = Get-ShellCommand "try { Use-KvLock job -StopOnLoss -Reason `$PID { Start-Sleep 3600 } }
            catch { `$_.FullyQualifiedErrorId }"
        kvctl = $kvctl + 'watch', 'web/', '--prefix', '--one-line'
        service = 'dotnet', "$repository/tests/Support/DrillService/bin/Release/net11.0/DrillService.dll",
            "--ConnectionStrings:kv=Profile=$profileFile;User=app;Password=$secret"
    }

    function Start-Client([string] $Name) {
        Set-Content "$TestDrive/$Name.log" started
        $arguments = @('-c', 'exec "$@" >>"$0" 2>&1', "$TestDrive/$Name.log") + $commands[$Name]
        $clients[$Name] = [Diagnostics.Process]::Start('sh', [string[]] $arguments)
    }

    function Read-Client([string] $Name) { @(Get-Content "$TestDrive/$Name.log") }

    # Waits until the latest report of a running client matches. Its other lines are warnings.
    function Wait-Report([string] $Name, [string] $Pattern, [int] $After = 0) {
        Wait-Spec {
            $lines = Read-Client $Name
            if ($clients[$Name].HasExited) { throw "The $Name has ended: $($lines[-9..-1])" }
            $reports = @($lines | Select-Object -Skip $After) -like '*settings: *'
            $reports -and $reports[-1] -like $Pattern
        }
    }

    function Wait-Setting([string] $Values) {
        Wait-Report watcher "settings: $Values"
        Wait-Report service "wrote *; settings: $Values; view: $Values" -After (Read-Client service).Count
    }

    # kvctl prints nothing until a key changes. The key is removed again, so that the settings stay the same.
    function Wait-Kvctl {
        $mark = "$(New-Guid)"
        Wait-Spec {
            Set-KvKey web/mark $mark
            Remove-KvKey web/mark
            if ($clients.kvctl.HasExited) { throw "kvctl has ended: $(Read-Client kvctl)" }
            (Read-Client kvctl) -like "*$mark*"
        }
    }

    # A holder that has lost its lock must say so, and gets the lock again after a restart.
    function Wait-Holder {
        Wait-Spec {
            if ($clients.holder.HasExited) {
                (Read-Client holder)[-1] | Should -BeLike 'KvLeaseLost*'
                Start-Client holder
            }
            (Get-KvLock job | Where-Object IsHolder).Reason -eq $clients.holder.Id
        }
    }

    function Assert-Recovery([string] $Values) {
        Wait-Setting $Values
        Wait-Spec { $clients.kvctl.HasExited }
        $clients.kvctl.ExitCode | Should -Be 1
        (Read-Client kvctl)[-1] | Should -BeLike '*the cluster was restored or replaced*'
        Start-Client kvctl
        Wait-Kvctl
        Wait-Holder
        Wait-Setting $Values
    }

    New-Machine a b c
    Copy-Program a b c
    $null = New-PSSession -HostName a, b, c
}

AfterAll {
    Get-PSSession | Remove-PSSession
    Save-Journal a b c
}

Describe 'Applications with a profile' {
    AfterAll {
        $clients.Values | ForEach-Object { $_.Kill() }
        if ($env:TEST_NODE_LOGS) { Copy-Item "$TestDrive/*.log" $env:TEST_NODE_LOGS }
    }

    It 'run on the original cluster' {
        $settings = @{ 'join-settle-time' = '1s'; 'election-timeout' = 3000 }
        $null = Install-KvCluster shop (Get-Machine a b c) -Credential $root -Setting $settings
        $null = Connect-KvCluster shop -Credential $root
        $app = [pscredential]::new('app', (ConvertTo-SecureString $secret -AsPlainText))
        $app | Export-Clixml "$TestDrive/app.xml"
        $null = New-KvUser app -Password $app.Password
        Grant-KvRole root app
        $null = Export-KvProfile $profileFile
        foreach ($color in 'blue', 'green') {
            Set-KvKey web/color $color
            $null = Save-KvSnapshot "$TestDrive/$color.db"
        }
        $commands.Keys | ForEach-Object { Start-Client $_ }
        Wait-Kvctl
        Wait-Holder
        Set-KvKey web/color wrong
        Set-KvKey web/extra mistake
        Wait-Setting 'wrong mistake'
    }

    It 'continue after the restore of <_>.db' -ForEach 'green', 'blue' {
        $holder = $clients.holder
        $snapshot = "$TestDrive/$_.db"
        $null = Restore-KvCluster shop (Get-Machine a b c) -SnapshotPath $snapshot -InformationVariable told
        "$told" | Should -BeLike '*Existing profiles keep working*'
        Assert-Recovery $_
        $holder.HasExited | Should -BeTrue
    }

    It 'continue after a repair' {
        'b', 'c' | ForEach-Object { ssh $_ systemctl stop kvnode }
        $null = Repair-KvCluster shop (Get-Machine a)
        Assert-Recovery blue
        Set-KvKey web/color red
        Wait-Setting red
    }

    It 'write nothing to the old cluster when its machines return' {
        'b', 'c' | ForEach-Object { ssh $_ systemctl start --no-block kvnode }
        $authority = "$env:KV_CLUSTER_HOME/_installed/shop/ca.crt"
        $login = @{ Credential = $root; CACertificateFile = $authority }
        $old = Connect-KvCluster https://b:2379 @login -WaitSec 120 -NoDefault
        Wait-SpecSuccess { Set-KvKey web/color stale -Connection $old -ErrorAction Stop }
        $before = (Get-KvKey writes/ -Prefix -Connection $old).Key

        # New clients prefer the successor, although the old cluster has more members.
        & $kvctl[0] $kvctl[1..9] put writes/kvctl 1
        Test-KvKey writes/kvctl | Should -BeTrue
        $new = Connect-KvCluster $profileFile -Credential $root -NoDefault -OperationTimeoutSeconds 10
        (Get-KvKey web/color -Connection $new).Value | Should -Be red

        # Running clients wait for the successor, although only the old cluster responds.
        ssh a systemctl stop kvnode
        { Set-KvKey writes/module 1 -Connection $new -ErrorAction Stop } | Should -Throw
        Wait-Spec { @((Read-Client service | Select-Object -Last 2) -like 'failed *').Count -eq 2 }
        (Read-Client service)[-1] | Should -BeLike '*settings: red; view: red'
        ssh a systemctl start kvnode
        Wait-Setting red
        Wait-Kvctl
        Wait-Holder
        (Get-KvKey writes/ -Prefix -Connection $old).Key | Should -Be $before
        $printed = 'watcher', 'kvctl', 'service' | ForEach-Object { Read-Client $_ }
        $printed -like '*stale*' | Should -BeNullOrEmpty
    }

    It 'continue when the old machines are taken back' {
        $null = Install-KvCluster shop (Get-Machine a b c) -Credential $root
        ssh a systemctl stop kvnode
        Wait-SpecSuccess { Set-KvKey web/color yellow -ErrorAction Stop }
        Wait-Setting yellow
        Wait-Kvctl
        Wait-Holder
    }
}
