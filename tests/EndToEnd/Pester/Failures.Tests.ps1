# Tests that a command that fails ends the script, and that an answer does not.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    Set-Content $TestDrive/taken.kvprofile 'not a profile'

    # Returns "continued" if the next statement has run, and then the ids of the errors.
    function Invoke-Statement([string] $Statement) {
        $setup = "`$null = Connect-KvCluster $((Get-KvNode spec-n1).ClientUrl); `$ConfirmPreference = 'None'"
        Invoke-Script "$setup; `$taken = '$TestDrive/taken.kvprofile'; $Statement; 'continued'"
    }
}

Describe 'A command that fails' -Tag Extended {
    It 'ends the script, unless it has -ErrorAction: <_>' -ForEach @(
        'Invoke-KvTransaction (New-KvOperation Put a 1 -LeaseId 77)'
        'New-KvOperation Put a $null'
        'New-KvCompare a -Value $null'
        'Copy-KvKey mistyped/ backup/ -Prefix'
        'Set-KvKey password "$env:KV_UNSET" -Secret'
        'Save-KvSnapshot $taken'
        'Restore-KvSnapshot $taken -DataDirectory "$taken.kv"'
        'Export-KvProfile $taken'
        'Import-KvProfile $taken'
        'New-KvCertificate "$taken/ca.crt" -Authority'
        'New-KvClusterConfig -Name a -Discovery http://127.0.0.1:1/token -Path "$taken/files"'
        'New-KvCluster spec'
        'Restart-KvTask missing'
        'Remove-KvTask "not/a name"'
        'Get-KvSecret missing'
        'Grant-KvRole missing missing'
        'Update-KvLease 77'
        'Start-KvNode missing'
        'Wait-KvKey missing -TimeoutSec 1'
        'Connect-KvCluster "http://a b"'
    ) {
        $ended = @(Invoke-Statement $_)
        $ended | Should -HaveCount 1
        $ended[0] | Should -BeLike 'Kv*'
        Invoke-Statement "$_ -ErrorAction Continue" | Should -Be continued, $ended[0]
    }

    It 'is not one that finds a thing absent: <Statement>' -ForEach @(
        @{ Statement = 'Get-KvKey missing'; ErrorId = 'KvKeyNotFound' }
        @{ Statement = 'Get-KvMember missing'; ErrorId = 'KvMemberNotFound' }
        @{ Statement = 'Remove-KvUser missing'; ErrorId = 'KvUserNotFound' }
        @{ Statement = 'Remove-KvLease 77'; ErrorId = 'KvLeaseNotFound' }
        @{ Statement = 'Remove-KvTask missing'; ErrorId = 'KvTaskNotFound' }
        @{ Statement = 'Remove-KvCluster missing'; ErrorId = 'KvNodeNotFound' }
        @{ Statement = 'Remove-KvNode missing'; ErrorId = 'KvNodeNotFound' }
        @{ Statement = 'Unlock-KvResource -LockKey missing/1'; ErrorId = 'KvLeaseLost' }
    ) {
        Invoke-Statement $Statement | Should -Be continued, $ErrorId
    }

    It 'names -ErrorAction: <_>' -ForEach 'Copy-KvKey taken other', 'Copy-Item kv:/missing kv:/other', 'Get-KvKey $unset' {
        'taken', 'other' | ForEach-Object { Set-KvKey $_ 1 }
        Invoke-Script "`$null = Connect-KvCluster $((Get-KvNode spec-n1).ClientUrl) -Drive kv; $_" -WithMessage | Should -BeLike '*-ErrorAction*'
    }

    It 'can be one that nobody can confirm' {
        'a', 'b' | ForEach-Object { Set-KvKey unconfirmed/$_ 1 }
        Invoke-Statement '$ConfirmPreference = "High"; Remove-KvKey unconfirmed/*' | Should -Not -Contain continued
    }

    It 'is not a transaction whose condition is false' {
        Invoke-Statement '(Invoke-KvTransaction -If (New-KvCompare a -Exists) (New-KvOperation Remove a)).Succeeded' |
            Should -Be $false, continued
    }
}

Describe 'An argument that would have no effect' -Tag Extended {
    It 'is refused: <_>' -ForEach @(
        'New-KvOperation Remove a old'
        'New-KvOperation Remove a -LeaseId 77'
        'New-KvOperation Get a -AsJson'
        'New-KvCompare a -Exists -Operator NotEqual'
        'Set-KvKey a 1 -PassThru | New-KvCompare -Prefix'
        'Invoke-KvTransaction (New-KvOperation Get a) -AsJson -AsByteStream'
    ) {
        Invoke-Statement $_ | Should -Be KvParameterConflict
    }

    It 'is not the value of a piped key' {
        Set-KvKey piped 1 -PassThru | New-KvOperation Remove | Should -HaveCount 1
    }
}

Describe 'An empty argument' -Tag Extended {
    It 'ends the script: <_>' -ForEach @(
        'Save-KvSnapshot $unset'
        'Save-KvSnapshot -Path ""'
        'Save-KvSnapshot $taken -Connection $unset'
        'Set-KvKey $unset 1 -ErrorAction SilentlyContinue'
        'Get-KvSecret $unset'
        'New-KvLease $unset'
        'Restore-KvKey app/ -AsOf $unset'
        'Restore-KvKey app/ -Revision "$unset"'
        'Grant-KvPermission app key $unset'
        'function Save { Save-KvSnapshot $unset }; 1, 2 | ForEach-Object { Save }'
        'Invoke-KvTransaction @(New-KvOperation Put $unset 1; New-KvOperation Put b 1)'
    ) {
        Invoke-Statement $_ | Should -Be KvArgumentInvalid
    }

    It 'in a piped item ends the script, and with -ErrorAction skips only that item' {
        $write = '"", "a" | ForEach-Object { [pscustomobject] @{ Key = $_; Value = 1 } } | New-KvOperation Put'
        Invoke-Statement $write | Should -Be KvArgumentInvalid
        Invoke-Statement "@($write -ErrorAction Continue).Count" | Should -Be 1, continued, KvArgumentInvalid
    }

    It 'is not a piped name of something that is absent' {
        Invoke-Statement "'missing', 'absent' | Remove-KvCluster" | Should -Be continued, KvNodeNotFound, KvNodeNotFound
    }

    It 'can be caught' {
        Invoke-Statement 'try { Save-KvSnapshot $unset } catch [Kv.PowerShell.Errors.KvException] { "caught" }' |
            Should -Be caught, continued
    }
}

Describe 'A mistyped parameter' -Tag Extended {
    It 'ends only the statement, as for any cmdlet: <_>' -ForEach 'Set-KvKey a 1 -Mistyped', 'Get-Date -Mistyped' {
        Invoke-Statement $_ | Should -Be continued, NamedParameterNotFound
    }
}
