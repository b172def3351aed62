# Tests that the data keys of secrets are saved, replaced and restored.

BeforeAll {
    . "$PSScriptRoot/common.ps1"

    function Invoke-Api($Node, [string] $Path, [hashtable] $Body) {
        Invoke-RestMethod "$($Node.ClientUrl)/v3/$Path" -Method Post -Body (ConvertTo-Json $Body -Depth 3)
    }

    # The key is "a", and the secret is "b".
    function Test-Secret($Node) { (Invoke-Api $Node secrets/read @{ keys = @('YQ==') }).secrets[0].value -ceq 'Yg==' }
}

Describe 'The data keys' -Tag Extended {
    BeforeAll {
        $node = New-KvCluster keyed -Count 1
        $connection = $node | Start-KvNode -PassThru | Connect-KvCluster -NoDefault
        $file, $snapshot = "$TestDrive/keyed.data-keys", "$TestDrive/keyed.db"
    }

    AfterAll {
        $connection | Disconnect-KvCluster
        'keyed', 'copied' | ForEach-Object { Remove-SpecCluster $_ }
    }

    It 'can be saved before the first secret' {
        Save-KvDataKey $file -Connection $connection | Get-Content | Should -HaveCount 2
    }

    It 'replace an earlier copy of themselves, but no other file' {
        $stored = Invoke-Api $node secrets/store @{ secrets = @(@{ key = 'YQ=='; value = 'Yg=='; type = 'text' }) }
        $null = Invoke-Api $node kv/put @{ key = 'YQ=='; value = $stored.references[0] }
        $before = (Save-KvDataKey $file -Connection $connection).Length
        "$(Update-KvDataKey -Connection $connection 3>&1)" | Should -BeLike '*outdated*Save-KvDataKey*'
        (Save-KvDataKey $file -Connection $connection).Length | Should -BeGreaterThan $before
        Set-Content $TestDrive/other precious
        { Save-KvDataKey $TestDrive/other -Connection $connection } | Should -Throw '*choose another file*'
    }

    It 'are needed to restore a snapshot in another place' {
        "$(Save-KvSnapshot $snapshot -Connection $connection 3>&1)" | Should -BeLike '*other machines*Save-KvDataKey*'
        $copy = New-KvCluster copied -Count 1
        { $copy | Restore-KvSnapshot $snapshot -Confirm:$false } | Should -Throw '*-DataKeyFile*'
        $copy.DataDirectory | Should -Not -Exist
        $copy | Restore-KvSnapshot $snapshot -DataKeyFile $file -Confirm:$false -PassThru | Start-KvNode
        Test-Secret $copy | Should -BeTrue
    }

    It 'come from the data that a restore replaces' {
        $node | Stop-KvNode -Confirm:$false
        $node | Restore-KvSnapshot $snapshot -Force -Confirm:$false -PassThru -WarningAction Ignore | Start-KvNode
        Test-Secret $node | Should -BeTrue
    }
}
