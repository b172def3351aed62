# Tests booleans that are stored without -AsJson.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
}

Describe 'A boolean' {
    BeforeAll { $null = Connect-KvCluster (Get-KvConnection).Endpoint -Drive flags -NoDefault }

    It 'is read with -AsJson after <_>' -ForEach @(
        'Set-KvKey flag $value'
        'Set-KvKey flag ([switch] $value)'
        'Set-KvKey flag "$value"'
        'Set-Content flags:/flag $value'
    ) {
        foreach ($value in $true, $false) {
            Invoke-Expression $_
            $read = (Get-KvKey flag -AsJson).Value, (Get-Content flags:/flag -AsJson)
            $read | Should -BeOfType bool
            $read | Should -Be $value, $value
        }
    }

    It 'has the spelling of files' {
        Set-KvKey flag $false
        (Wait-KvKey flag -Value $false).Value | Should -BeExactly 'false'
    }

    It 'is not accepted inside other text' {
        Set-KvKey flag '[False]'
        { Get-KvKey flag -AsJson } | Should -Throw -ErrorId 'KvValueNotJson*'
    }
}
