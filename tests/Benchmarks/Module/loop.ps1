# Reads one key in a loop in three ways, which take turns. ETCDCTL_USER and ETCDCTL_CACERT have the login and the authority.
param([string] $Module, [string] $Url, [int] $Rounds)
. "$PSScriptRoot/common.ps1"
Import-Module $Module
Import-Module -Assembly (Add-Type -Path "$PSScriptRoot/BareCommand.cs" -PassThru)[0].Assembly

$null = Connect-KvCluster $Url
$name, $password = $env:ETCDCTL_USER -split ':'
$rest = @{ Method = 'Post'; SkipCertificateCheck = $true; SkipHeaderValidation = $true }
$login = Invoke-RestMethod "$Url/v3/auth/authenticate" -Body (@{ name = $name; password = $password } | ConvertTo-Json) -SessionVariable session @rest
$rest += @{ Uri = "$Url/v3/kv/range"; Body = '{"key":"c3RlcA=="}'; Headers = @{ Authorization = $login.token }; WebSession = $session }
[BareCommand]::Connect($Url, $login.token)

$calls = 200
$loops = [ordered] @{
    'Get-KvKey'         = { foreach ($i in 1..$calls) { $null = Get-KvKey step } }
    'bare cmdlet'       = { foreach ($i in 1..$calls) { $null = Get-Bare step } }
    'Invoke-RestMethod' = { foreach ($i in 1..$calls) { $null = Invoke-RestMethod @rest } }
}
# .NET optimizes the code during the first rounds, which do not count.
$samples = foreach ($round in -15..($Rounds - 1)) {
    foreach ($loop in $loops.GetEnumerator() | Get-Random -Shuffle) {
        $bytes, $cpu = [GC]::GetTotalAllocatedBytes($true), [Environment]::CpuUsage.TotalTime
        $wall = Measure-Command $loop.Value
        if ($round -lt 0) { continue }
        @{
            Name = $loop.Key
            Wall = $wall.TotalMicroseconds / $calls
            Cpu  = ([Environment]::CpuUsage.TotalTime - $cpu).TotalMicroseconds / $calls
            Size = ([GC]::GetTotalAllocatedBytes($true) - $bytes) / $calls / 1KB
        }
    }
}

$of = $samples | Group-Object Name -AsHashTable
'{0,-42} {1,8} {2,8} {3,8}' -f "A call in a loop with $((Get-Module Kv).Version), microseconds", 'wall', 'CPU', 'KB'
foreach ($name in $loops.Keys) {
    '{0,-42} {1,8:N0} {2,8:N0} {3,8:N0}' -f $name, (Get-Median $of[$name].Wall), (Get-Median $of[$name].Cpu), (Get-Median $of[$name].Size)
}
foreach ($name in 'bare cmdlet', 'Invoke-RestMethod') {
    $wall, $cpu = 'Wall', 'Cpu' | ForEach-Object { Get-Ratio $of['Get-KvKey'].$_ $of[$name].$_ }
    '{0,-42} {1,8:N2} {2,8:N2}' -f "ratio to: $name", $wall, $cpu
}
