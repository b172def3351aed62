# The commands kvctl and etcdctl. They are aliases of the program, because PowerShell changes the arguments of functions: it removes
# --, splits at commas, and rounds numbers. Programs in the PATH take precedence, since those built for one system start faster.
$suffix = if ($env:OS -eq 'Windows_NT') { '.exe' } else { '' }
# Applications that host PowerShell may have only its core commands, without Test-Path and Set-Alias.
$program, $null = "$PSScriptRoot/../kvnode/kvctl$suffix", "$PSScriptRoot/kvnode/kvctl$suffix" | Where-Object { [IO.File]::Exists($_) }
if ($program -and -not (Get-Command kvctl -CommandType Application -ErrorAction Ignore)) { $alias:kvctl = "$program" }
if ($program -and -not (Get-Command etcdctl -CommandType Application -ErrorAction Ignore)) { $alias:etcdctl = "$program" }
Export-ModuleMember -Alias *
