# Tests the questions of a security review, and the roles and users of a file, on a cluster with audit logs.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    function ConvertTo-Password([string] $Text) { ConvertTo-SecureString $Text -AsPlainText -Force }
    function Connect-Review([string] $Name, [string] $Password = 'p') {
        Connect-KvCluster $nodes.ClientUrl -Credential ([pscredential]::new($Name, (ConvertTo-Password $Password))) -NoDefault
    }
}

Describe 'A security review' -Tag Extended {
    BeforeAll {
        $ConfirmPreference = 'None'
        $nodes = New-KvCluster review
        $nodes | Start-KvNode -ArgumentList '--audit-log=auto', '--audit-log-reads', '--bcrypt-cost=4', '--discovery-password=hidden'
        $null = $nodes | Connect-KvCluster
        $file = "$TestDrive/access.yaml"
        Set-Content $file @(
            'roles:'
            '  shop: { readwrite: shop/, read: config }'
            '  audit: { read: shop/db/ }'
            'users: { root: [root], anna: [shop], ben: [audit] }')
        $open = Get-KvAccess shop/
        $null = Sync-KvAccess $file -WarningVariable passwordless -WarningAction SilentlyContinue
        $refusal = try { Enable-KvAuthentication } catch { "$_" }
        'root', 'anna', 'ben' | ForEach-Object { Set-KvUser $_ (ConvertTo-Password p) }
        Enable-KvAuthentication
        $null = Connect-KvCluster $nodes.ClientUrl -Credential ([pscredential]::new('root', (ConvertTo-Password p)))
        $anna = Connect-Review anna
    }

    AfterAll { Remove-SpecCluster review }

    It 'does not enable authentication for a root without a password' {
        "$passwordless" | Should -Match 'root has no password'
        $refusal | Should -Match 'root has no password yet'
    }

    It 'lists who may use a folder' {
        "$open" | Should -BeExactly '(anyone): ReadWrite *'
        Get-KvAccess shop/ | ForEach-Object { "$_ $($_.Role) $($_.IsPartial)" } |
            Should -BeExactly 'anna: ReadWrite shop/ shop False', 'ben: Read shop/db/ audit True', 'root: ReadWrite * root False'
        { Get-KvAccess 'shop/*/password' } | Should-FailOnce KvArgumentInvalid
    }

    It 'shows a limited user only her own permissions' {
        [string[]] (Get-KvAccess -Connection $anna) | Should -BeExactly 'anna: Read config', 'anna: ReadWrite shop/'
        { Get-KvAccess shop/ -Connection $anna } | Should-FailOnce KvPermissionDenied
        { Get-KvAuditEvent -Connection $anna } | Should-FailOnce KvPermissionDenied
        { Get-KvSetting -Connection $anna } | Should-FailOnce KvPermissionDenied
        { Export-KvAccess "$TestDrive/denied.yaml" -Connection $anna } | Should-FailOnce KvPermissionDenied
    }

    It 'does not write YAML to a file named <_>' -ForEach 'access.json', 'access.CSV' {
        { Export-KvAccess "$TestDrive/$_" } | Should -Throw '*ends in .yaml*'
        "$TestDrive/$_" | Should -Not -Exist
    }

    It 'finds who has read or changed a key at any member, newest first' {
        $ben = Connect-KvCluster $nodes[2].ClientUrl -Credential ([pscredential]::new('ben', (ConvertTo-Password p))) -NoDefault
        $first = (Set-KvKey shop/db/host a -Connection $anna -PassThru).ModRevision
        Set-KvKey shop/db/host b -Comment moved
        $null = Get-KvKey shop/db/ -Prefix -Revision $first -Connection $ben
        { Set-KvKey shop/db/host c -Connection $ben } | Should -Throw
        $null = Test-KvConnection -Connection $ben

        $found = Get-KvAuditEvent shop/db/host -WarningAction SilentlyContinue | Where-Object Action -NE Count
        [string[]] $found | Should -BeExactly @(
            'ben Write shop/db/host: PermissionDenied', "ben Read shop/db/ (revision $first): OK"
            'root Write shop/db/host: OK', 'anna Write shop/db/host: OK', 'anna Read shop/db/host: OK'
            ' RoleGrantPermission shop/: OK', ' RoleGrantPermission shop/db/: OK')
        $found[0].Member | Should -BeExactly review-n3
        $found[2].Comment | Should -BeExactly moved
        (Get-KvAuditEvent -UserName ben -Since $found[1].Time -WarningAction SilentlyContinue).Action | Should -BeExactly Write, Read
    }

    It 'does not answer a mistyped name with nobody' {
        { Get-KvAccess shop } | Should -Throw "*For the folder, write 'shop/'*"
        { Get-KvAuditEvent shop -WarningAction SilentlyContinue } | Should -Throw "*For the folder, write 'shop/'*"
        { Get-KvAuditEvent -Until 24 } | Should-FailOnce KvArgumentInvalid
        $null = Get-KvAuditEvent kv:/shop/db/host -UserName Anna -WarningVariable doubts -WarningAction SilentlyContinue
        "$doubts" | Should -BeLike "*does not exist now*No call of 'Anna' matches*"
    }

    It 'finds who has read a secret, also through a copy' {
        Set-KvKey shop/token (ConvertTo-Password s)
        Copy-KvKey shop/token shop/copy -Connection $anna
        $null = Get-KvSecret shop/token
        [string[]] (Get-KvAuditEvent shop/token -WarningAction SilentlyContinue | Where-Object Action -In ReadSecret, CopySecret) |
            Should -BeExactly 'root ReadSecret shop/token: OK', 'anna CopySecret shop/token: OK'
    }

    It 'lets a user change her own password with the old one' {
        $ben = Connect-Review ben
        { Set-KvUser ben (ConvertTo-Password new) -Connection $ben } | Should -Throw '*add -OldPassword*'
        { Set-KvUser ben (ConvertTo-Password new) -OldPassword (ConvertTo-Password x) -Connection $ben } | Should -Throw '*old password is wrong*'
        { Set-KvUser anna (ConvertTo-Password new) -OldPassword (ConvertTo-Password p) -Connection $ben } | Should-FailOnce KvPermissionDenied
        Set-KvUser ben (ConvertTo-Password new) -OldPassword (ConvertTo-Password p) -Connection $ben
        { Connect-Review ben p } | Should-FailOnce KvAuthFailed
        (Connect-Review ben new).IsOpen | Should -BeTrue
    }

    It 'refuses a sync that would lock out its caller' {
        Grant-KvRole root anna
        { Sync-KvAccess $file -Delete -Connection $anna } | Should -Throw "*'anna' would lose the role root*"
        "$(Sync-KvAccess $file -Delete)" | Should -BeExactly "Removed role 'root' for user 'anna'"
    }

    It 'names a member that is down, its crash, and a setting on which members disagree' {
        Get-KvSetting | Where-Object IsInconsistent | Should -BeNullOrEmpty
        (Get-KvSetting | Where-Object Name -EQ discovery-password).Value | Should -BeExactly '***'
        Stop-KvNode review-n3 -Force
        $null = Wait-SpecSuccess { Get-KvKey config* }
        $found = Get-KvAuditEvent shop/ -ErrorAction SilentlyContinue -ErrorVariable missing -WarningAction SilentlyContinue
        $found | Should -Not -BeNullOrEmpty
        "$missing" | Should -BeLike 'The result lacks member review-n3: *'

        Start-KvNode review-n3 -ArgumentList '--audit-log-reads=false'
        $settings = Wait-SpecSuccess { Get-KvSetting }
        $settings | Where-Object IsInconsistent | ForEach-Object { "$_ $($_.Member)" } |
            Should -BeExactly 'audit-log-reads: true review-n1 review-n2', 'audit-log-reads: false review-n3'
        $null = Get-KvAuditEvent shop/ -WarningVariable gaps -WarningAction SilentlyContinue
        "$gaps" | Should -BeLike '*not logged on review-n3*review-n3 may be incomplete: the log shows no clean stop*'
    }

    It 'names a run of a member without its audit log' {
        foreach ($log in '--audit-log=', '--audit-log=auto') {
            Stop-KvNode review-n3
            Start-KvNode review-n3 -ArgumentList $log
        }
        $null = Wait-SpecSuccess { Get-KvSetting }
        $null = Get-KvAuditEvent shop/ -WarningVariable gaps -WarningAction SilentlyContinue
        "$gaps" | Should -BeLike '*review-n3 may be incomplete: calls between * may not have been logged*'
    }
}
