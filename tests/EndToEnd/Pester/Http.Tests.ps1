# Tests the parts of HTTP that differ between versions of .NET. In Windows PowerShell, requests take their settings from service
# points. PowerShell 7 has the same classes but does not use them, so the specs also call the module's handler directly.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    Add-Type -AssemblyName System.Net.Http
    $url = [uri] (Connect-SpecCluster).CurrentEndpoint
    $handlerType = [Kv.PowerShell.Model.KvNode].Assembly.GetType('Kv.PowerShell.Client.FrameworkHandler', $true)
}

Describe 'On .NET Framework' {
    It "the handler turns off Nagle's algorithm for each request, and only for its address" {
        $own, $other = $url, [uri] "http://127.0.0.1:$(New-ClosedPort)" | ForEach-Object { [Net.ServicePointManager]::FindServicePoint($_) }
        $default = [Net.ServicePointManager]::UseNagleAlgorithm
        $inner = [Net.Http.HttpClientHandler] @{ UseProxy = $false }
        $client = [Net.Http.HttpClient]::new($handlerType.GetConstructors()[0].Invoke(@($inner, $null)))
        try {
            foreach ($request in 1, 2) {
                $own.UseNagleAlgorithm = $other.UseNagleAlgorithm = $true
                $client.GetStringAsync([uri]::new($url, '/version')).GetAwaiter().GetResult() | Should -Match etcdserver
                $own.UseNagleAlgorithm, $other.UseNagleAlgorithm | Should -Be $false, $true
            }
        }
        finally { $client.Dispose() }
        [Net.ServicePointManager]::UseNagleAlgorithm | Should -Be $default
    }

    It 'the module offers <Offered> if the default of the process is <Default>' -ForEach @(
        @{ Default = 'None'; Offered = 'None' }
        @{ Default = 'Ssl3, Tls'; Offered = 'Tls12' }
        @{ Default = 'Tls, Tls13'; Offered = 'Tls12, Tls13' }
    ) {
        "$($handlerType::DefaultTlsVersions($Default))" | Should -Be $Offered
    }

    It "a cmdlet's request waits for no acknowledgment, no 100 Continue and no free connection" -Tag Desktop {
        $own = [Net.ServicePointManager]::FindServicePoint($url)
        $own.UseNagleAlgorithm, $own.Expect100Continue, $own.ConnectionLimit = $true, $true, 2
        Set-KvKey framework 1
        $own.UseNagleAlgorithm, $own.Expect100Continue, $own.ConnectionLimit | Should -Be $false, $false, ([int]::MaxValue)
    }
}

Describe 'A proxy with TLS' {
    It 'causes an error of the module, also where .NET does not support such a proxy' {
        $reason = if ($PSVersionTable.PSVersion -ge '7.4') { 'connection refused' } else { "cannot use a proxy with the scheme 'https'" }
        { Connect-KvCluster $url -Proxy "https://127.0.0.1:$(New-ClosedPort)" -NoDefault } |
            Should -Throw "*$reason*" -ErrorId 'KvEndpointUnavailable*'
    }
}
