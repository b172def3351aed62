# Tests the help as users see it.

BeforeAll { . "$PSScriptRoot/common.ps1" }

Describe 'The module' {
    It 'has help with examples, each under a heading' {
        $text = Get-Help Set-KvKey -Examples | Out-String
        $text | Should -Match 'Set-KvKey config/color blue'
        $text | Should -Match '-+ Example 1: Write a key -+'
        $text | Should -Match '-+ Example 2: Write many keys -+'
        Get-Help about_Kv | Should -Match 'etcd'
    }

    It 'shows the values and the default of a parameter' {
        $text = Get-Help Watch-KvKey -Parameter Event | Out-String
        $text | Should -Match 'Values: Put, Delete, Snapshot'
        $text | Should -Match 'Default value\s+Put, Delete'
        Get-Help Get-KvKey -Parameter SortBy | Out-String | Should -Match 'Default value\s+Key'
        Get-Help New-KvOperation | Out-String | Should -Match '-Type\] \{Get \| Put \| Remove\}'
    }

    It 'refers to the local help, since there is no online help' {
        { Get-Help Set-KvKey -Online } | Should -Throw '*Get-Help?Set-KvKey?-Full*'
    }

    It 'has a valid manifest' {
        (Test-ModuleManifest (Get-Module Kv).Path).Version | Should -Not -BeNullOrEmpty
    }
}
