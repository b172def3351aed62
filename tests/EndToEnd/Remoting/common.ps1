# Helpers for the specs that use the machines of run.sh.

. "$PSScriptRoot/../Pester/common.ps1"
$repository = Convert-Path "$PSScriptRoot/../../.."
$PSNativeCommandUseErrorActionPreference = $true
$secret = "$(New-Guid)"
$root = [pscredential]::new('root', (ConvertTo-SecureString " `"ä' $secret " -AsPlainText))

function Save-Journal {
    $args | Where-Object { $env:TEST_NODE_LOGS -and (Get-Content "$env:MACHINES_CGROUP/$_/cgroup.events" -ErrorAction Ignore) -contains 'populated 1' } | ForEach-Object { ssh $_ journalctl >> "$env:TEST_NODE_LOGS/$_.log" }
}

function New-Machine {
    Save-Journal @args
    $args | ForEach-Object { & "$PSScriptRoot/machine.sh" $_ }
}

function Get-Machine { $args | ForEach-Object { Get-PSSession | Where-Object ComputerName -EQ $_ } }

# Changes with every start of the service.
function Get-Start { $args | ForEach-Object { ssh $_ systemctl show kvnode --value -p ExecMainStartTimestampMonotonic } }

function Get-Failure([string] $Id, [scriptblock] $Command) { ($Command | Should -Throw -ErrorId "$Id,*" -PassThru).Exception.Message }

# Saves the time for the transfer, which leaves out installed files.
function Copy-Program { $args | ForEach-Object { cp -rT "$repository/artifacts/kvnode" "$env:MACHINES/$_/local/bin/kvnode.d" } }

function Assert-Empty { Get-ChildItem "$env:MACHINES/[abc]/local/*/kv*", "$env:MACHINES/[abc]/etc/kvnode/*" | Should -BeNullOrEmpty }

function Assert-Cluster {
    (Get-KvMember | Where-Object Status -EQ Online | Where-Object -Not IsLearner).Name | Sort-Object | Should -Be $args
    (Get-KvKey greeting).Value | Should -Be hello
}
