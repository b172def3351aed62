# Uses and changes the cluster key.

function Step-NewKey {
    $null = Receive-Program (Start-Node cluster-key "$stage/kv.key")
    @{ Key = Read-Bytes "$stage/kv.key" }
}

function Step-Issue {
    Remove-Path "$stage/issued"
    Write-Stage @{ 'issued/ca.crt' = [byte[]] @() }
    $runs = (Start-Node cluster-key ca "$settings/kv.key" --ca-file "$stage/issued/ca.crt"),
        (Start-Node cluster-key client "$settings/kv.key" "--user=$($With.User)" --days $With.Days --pfx --out "$stage/issued/user.crt")
    foreach ($run in $runs) { $null = Receive-Program $run }
    $files = @{}
    foreach ($name in 'ca.crt', 'user.crt', 'user.key', 'user.pfx') { $files[$name] = Read-Bytes "$stage/issued/$name" }
    $files
}

# Runs a step of a rotation on a copy.
function Step-NextKey {
    Write-Stage @{ 'next/kv.key' = $With.Key; 'next/ca.crt' = [byte[]] @() }
    $null = Receive-Program (Start-Node cluster-key $With.Command "$stage/next/kv.key")
    @{ Key = Read-Bytes "$stage/next/kv.key" }
}

function Step-SetKey {
    Write-File "$settings/kv.key" $With.Key kvnode 600
    Write-Lines "$settings/rotating" ''
}

function Step-EndRotation { Remove-Path "$settings/rotating" }
