# Tests local clusters with TLS, and New-KvCertificate.

BeforeAll {
    . "$PSScriptRoot/common.ps1"

    function Assert-Refused([scriptblock] $Connect, [string] $Reason, [string] $Action) {
        $failure = $Connect | Should -Throw "*$Reason*" -ErrorId 'KvEndpointUnavailable,*' -PassThru
        $failure.ErrorDetails.RecommendedAction | Should -BeLikeExactly "*$Action*"
    }
}

Describe 'A cluster with TLS' -Tag Extended, NotOnWine {
    BeforeAll {
        $nodes = New-KvCluster safe -Count 3 -Tls | Start-KvNode -PassThru
        $connection = Connect-KvCluster
        1, 2, 1 | ForEach-Object { Set-KvKey secret $_ }
    }

    AfterAll { Remove-SpecCluster safe }

    It 'uses https for clients and peers' {
        $nodes.ClientUrl + $nodes.PeerUrl | Should -BeLikeExactly 'https://*'
        ($nodes | Wait-KvCluster).Health | Should -Be Healthy
        $connection.Endpoint | Should -HaveCount 3
        ($nodes | Connect-KvCluster -NoDefault | Get-KvClusterStatus).MemberCount | Should -Be 3
    }

    It 'serves streams' {
        (Get-KvKeyHistory secret).Value | Should -Be '1', '2', '1'
        Watch-KvKey secret -FromRevision 1 -First 2 | Should -HaveCount 2
        (Save-KvSnapshot $TestDrive/safe.db).FullName | Should -Exist
        Use-KvLock deploy { 'held' } | Should -Be held
    }

    It 'is trusted only with its own certificate authority' {
        $url, $wrong = $nodes[0].ClientUrl, "$TestDrive/wrong.crt"
        $null = New-KvCertificate $wrong -Authority
        Assert-Refused { Connect-KvCluster $url } 'which is not trusted' '-CACertificateFile'
        Assert-Refused { Connect-KvCluster $url -CACertificateFile $wrong } 'which is not trusted' '-CACertificateFile'
        Assert-Refused { Connect-KvCluster $url.Replace('https:', 'http:') } 'requires TLS' "Connect to $url."
        $trusting = Connect-KvCluster $url -CACertificateFile $nodes[0].CACertificateFile -NoDefault
        (Get-KvKey secret -Connection $trusting).Value | Should -Be '1'
    }

    It 'grows' {
        $added = Add-KvClusterNode safe
        $added.Name, $added.State | Should -BeExactly safe-n4, Stopped
        Start-KvNode safe-n4
        (Wait-KvCluster).Online | Should -Be 4
    }
}

Describe 'A member with and without TLS' -Tag Extended, NotOnWine {
    AfterAll { Remove-SpecCluster both }

    It 'adds no plain endpoint to a connection with TLS' {
        $node = New-KvCluster both -Count 1 -Tls
        $plain = "http://127.0.0.1:$(New-ClosedPort)"
        $node | Start-KvNode -ArgumentList '--advertise-client-urls', "$($node.ClientUrl),$plain"
        $found = $node | Connect-KvCluster -DiscoverMember -NoDefault -WarningVariable warned 3> $null
        $found.Endpoint | Should -Be $node.ClientUrl
        $warned | Should -BeLike "Skipping $plain,*"
    }
}

Describe 'A certificate' -Tag Extended, NotOnWine {
    BeforeAll {
        $ca = "$TestDrive/ca.crt"
        $authority = New-KvCertificate $ca -Authority -CommonName 'our own'
    }

    AfterAll { Remove-SpecCluster misnamed }

    It 'can be an authority' {
        $authority.IsAuthority | Should -BeTrue
        $authority.Subject | Should -BeExactly 'CN=our own'
    }

    It 'is signed by an authority, and replaced only with -Force' {
        $issued = New-KvCertificate $TestDrive/node.crt -SignedBy $ca -HostName 127.0.0.1, localhost -ValidDay 30 -Pfx
        $issued.Subject, $issued.Issuer | Should -BeExactly 'CN=node', 'CN=our own'
        [Math]::Round(($issued.NotAfter - (Get-Date)).TotalDays) | Should -Be 30
        $issued.KeyFile, $issued.PfxFile | Should -Exist
        { New-KvCertificate $TestDrive/node.crt } | Should-FailOnce KvCertificateNotMade
        $replaced = New-KvCertificate $TestDrive/node.crt -Force
        $replaced.Thumbprint | Should -Not -BeIn $null, $issued.Thumbprint
    }

    It 'is not created with -WhatIf' {
        New-KvCertificate $TestDrive/none.crt -WhatIf | Should -BeNullOrEmpty
        "$TestDrive/none.crt" | Should -Not -Exist
    }

    It 'is not trusted for another host name' {
        $issued = New-KvCertificate $TestDrive/other.crt -SignedBy $ca -HostName other.example
        $node = New-KvCluster misnamed -Count 1
        $url = $node.ClientUrl.Replace('http:', 'https:')
        $node | Start-KvNode -ArgumentList @(
            '--listen-client-urls', $url, '--advertise-client-urls', $url
            '--cert-file', "$TestDrive/other.crt", '--key-file', $issued.KeyFile
        )
        $action = 'a name or address that the certificate contains'
        Assert-Refused { Connect-KvCluster $url -CACertificateFile $ca } "is not valid for '127.0.0.1'" $action
        { Connect-KvCluster $url } | Should-FailOnce KvEndpointUnavailable
        (Connect-KvCluster $url -SkipCertificateCheck).IsOpen | Should -BeTrue
    }
}
