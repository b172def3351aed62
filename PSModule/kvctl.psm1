# The commands kvctl and etcdctl. They are aliases of the program, because PowerShell changes the arguments of functions: it removes
# --, splits at commas, and rounds numbers. Programs in the PATH take precedence, since those built for one system start faster.
$suffix, $separator, $extensions = if ($env:OS -eq 'Windows_NT') { '.exe', ';', ($env:PATHEXT -split ';') } else { '', ':', '' }

# Applications that host PowerShell may lack Test-Path and Set-Alias, and Get-Command would take a quarter of the import's time.
function Find-Program($name, $folders, $endings) {
    foreach ($folder in $folders) {
        foreach ($ending in $endings) {
            if ([IO.File]::Exists("$folder/$name$ending")) { return "$folder/$name$ending" }
        }
    }
}

if ($program = Find-Program kvctl "$PSScriptRoot/../kvnode", "$PSScriptRoot/kvnode" $suffix) {
    $path = $env:PATH -split $separator -replace '^~', $HOME
    if (-not (Find-Program kvctl $path $extensions)) { $alias:kvctl = "$program" }
    if (-not (Find-Program etcdctl $path $extensions)) { $alias:etcdctl = "$program" }
}
Export-ModuleMember -Alias *
