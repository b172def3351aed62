# Tests switches that are off, script blocks as arguments, and the errors for likely mistakes. PSModule.Tests/Surface covers
# the first two for every parameter of every cmdlet.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    $rows = [pscustomobject] @{ Host = 'a'; Ip = '10.0.0.1' }, [pscustomobject] @{ Host = 'b*'; Ip = '10.0.0.2' }
    function Get-Pair { Get-KvKey * | ForEach-Object { "$($_.Key)=$($_.Value)" } }
}

Describe 'Parameters' {
    BeforeEach { Remove-KvKey * -Force }

    Context 'A switch that is off' {
        It 'removes only the named key' {
            'app', 'app/1', 'apple', 'a*' | ForEach-Object { Set-KvKey $_ 1 3> $null }
            Remove-KvKey app -Prefix:$false -Force
            'a*' | Remove-KvKey -Prefix:$false -Force
            (Get-KvKey *).Key | Should -Be app/1, apple
            Get-KvKey app/1 | Remove-KvKey -Prefix:$false
            (Get-KvKey ap* -Prefix:$false).Key | Should -Be apple
        }

        It 'overwrites a key despite -IfAbsent' {
            1, 2 | ForEach-Object { Set-KvKey a $_ -IfAbsent:$false }
            Get-Pair | Should -Be 'a=2'
        }

        It 'creates no user with an empty password' {
            { New-KvUser anna -NoPassword:$false } | Should-FailOnce KvParameterConflict
            Get-KvUser | Should -BeNullOrEmpty
        }
    }

    Context 'A script block' {
        It 'computes the key and the value of each row, without warnings' {
            $rows | Set-KvKey -Key { "hosts/$($_.Host)" } -Value { $_.Ip } 3>&1 | Should -BeNullOrEmpty
            Get-Pair | Should -Be 'hosts/a=10.0.0.1', 'hosts/b*=10.0.0.2'
        }

        It 'computes only the key or only the value' {
            1, 2 | Set-KvKey -Key { "n/$_" } 3>&1 | Should -BeNullOrEmpty
            Get-KvKey n/* | Set-KvKey -Value { 10 * $_.Value }
            $rows[0] | Set-KvKey -Key { $_.Host } -AsJson
            Get-Pair | Should -Be 'a={"Host":"a","Ip":"10.0.0.1"}', 'n/1=10', 'n/2=20'
        }

        It 'computes the operations of a transaction' {
            $null = $rows | New-KvOperation Put -Key { $_.Host } -Value { $_.Ip } | Invoke-KvTransaction
            Get-Pair | Should -Be 'a=10.0.0.1', 'b*=10.0.0.2'
        }

        It 'computes an exact name, not a pattern' {
            $rows | Set-KvKey -Key { $_.Host } -Value { $_.Ip }
            Set-KvKey bystander 1
            ($rows | Get-KvKey -Key { $_.Host }).Key | Should -Be a, 'b*'
            $rows | Remove-KvKey -Key { $_.Host } -Force
            Get-Pair | Should -Be 'bystander=1'
        }

        It 'computes the folder of a local cluster' {
            $row = [pscustomobject] @{ Folder = (Get-KvNode spec-n1).ClusterPath }
            ($row | Get-KvNode -Path { $_.Folder }).Name | Should -Contain spec-n1
        }

        It 'computes the keys of a job' {
            Set-KvKey n/1 one
            Set-KvKey n/2 two
            $job = '1', '2' | Wait-KvKey -Key { "n/$_" } -AsJob
            (Receive-SpecJob $job).Value | Should -Be one, two
            Remove-Job $job
        }
    }

    Context 'Export-KvKey' {
        It 'refuses a/ as a key, and writes nothing: <_>' -ForEach 'o.json', 'o.yaml', 'o.jsonl', 'folder/' {
            Set-KvKey a/b 1
            $path = "$TestDrive/$_"
            { Export-KvKey $path a/ } | Should -Throw "*write 'a/``*'*" -ErrorId 'KvArgumentInvalid,*'
            Test-Path $path | Should -BeFalse
        }

        It 'fails for a pattern or prefix without keys' {
            Set-KvKey a/b 1
            (Export-KvKey $TestDrive/key.json a/b -WarningAction Stop).Count | Should -Be 1
            { Export-KvKey $TestDrive/pattern.json none/* } | Should-FailOnce KvKeyNotFound
            { Export-KvKey $TestDrive/prefix.json -Prefix none/ } | Should-FailOnce KvKeyNotFound
            (Get-ChildItem $TestDrive).Name | Should -Be key.json
        }
    }
}
