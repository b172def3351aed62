# Tests that a failed write ends the script, for the cmdlets that write files, transactions, leases and tasks.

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

Describe 'A failed write' -Tag Extended {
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
    ) {
        $ended = @(Invoke-Statement $_)
        $ended | Should -HaveCount 1
        $ended[0] | Should -BeLike 'Kv*'
        Invoke-Statement "$_ -ErrorAction Continue" | Should -Be continued, $ended[0]
    }

    It 'does not end the script if the thing to remove is absent: <Statement>' -ForEach @(
        @{ Statement = 'Remove-KvLease 77'; ErrorId = 'KvLeaseNotFound' }
        @{ Statement = 'Remove-KvTask missing'; ErrorId = 'KvTaskNotFound' }
        @{ Statement = 'Remove-KvCluster missing'; ErrorId = 'KvNodeNotFound' }
        @{ Statement = 'Remove-KvNode missing'; ErrorId = 'KvNodeNotFound' }
        @{ Statement = 'Unlock-KvResource -LockKey missing/1'; ErrorId = 'KvLeaseLost' }
    ) {
        Invoke-Statement $Statement | Should -Be continued, $ErrorId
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

Describe 'An argument that PowerShell refuses' -Tag Extended {
    It 'ends the script for a write: <_>' -ForEach @(
        'Save-KvSnapshot $unset'
        'Save-KvSnapshot -Path ""'
        'Save-KvSnapshot $taken -Mistyped'
        'Save-KvSnapshot $taken surplus'
        'Save-KvSnapshot $taken -Connection unknown'
        'Remove-KvLease -LeaseId nonsense'
        'New-KvCompare a -Exists -Absent'
        'Update-KvKey a'
        'function Save { Save-KvSnapshot $unset }; 1, 2 | ForEach-Object { Save }'
        'Invoke-KvTransaction @(New-KvOperation Put $unset 1; New-KvOperation Put b 1)'
    ) {
        $ended = @(Invoke-Statement $_)
        $ended | Should -HaveCount 1
        $ended | Should -Not -Contain continued
    }

    It 'ends the script for a piped item, unless the write has -ErrorAction' {
        $write = '[pscustomobject] @{ Key = ""; Value = 1 } | New-KvOperation Put'
        Invoke-Statement $write | Should -Be ParameterArgumentValidationError
        Invoke-Statement "$write -ErrorAction Continue" | Should -Be continued, ParameterArgumentValidationError
    }

    It 'is not a piped name of something that is absent' {
        Invoke-Statement "'missing', 'absent' | Remove-KvCluster" | Should -Be continued, KvNodeNotFound, KvNodeNotFound
    }

    It 'can be caught' {
        Invoke-Statement 'try { Save-KvSnapshot $unset } catch [Management.Automation.ParameterBindingException] { "caught" }' |
            Should -Be caught, continued
    }

    It 'ends only the statement for <_>' -ForEach 'Get-KvMember -Mistyped', 'Get-Date -Mistyped' {
        Invoke-Statement $_ | Should -Be continued, NamedParameterNotFound
    }
}
