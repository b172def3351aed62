# Runs docs/tutorial.md in a new shell, and compares each result that a comment promises.

Describe 'The tutorial' -Tag Extended {
    It 'works as written' {
        . "$PSScriptRoot/common.ps1"
        $root = Convert-Path "$PSScriptRoot/../../.."
        $code = [regex]::Matches((Get-Content "$root/docs/tutorial.md" -Raw), '(?s)```powershell\n(.*?)```').ForEach({ $_.Groups[1].Value }) -join ''
        $promised = [regex]::Matches($code, '# returns (.*)').ForEach({ "result: $($_.Groups[1])" })
        $check = '; "leader: $((Get-KvMember | Where-Object IsLeader).Status)"'
        Set-Content $TestDrive/tutorial.ps1 @(
            '$ErrorActionPreference = "Stop"'
            $code -replace '(?m)^(.*?) +# returns .*', '"result: $$($1)"' -replace '(?m)^while .*IsLeader.*', ('$0' + $check)
            '"result: the end"'
        )
        try { $output = Invoke-Shell "Set-Location -LiteralPath '$root'; & '$TestDrive/tutorial.ps1'" }
        finally { if (Get-KvNode tutorial-*) { Remove-KvCluster tutorial -Force -Confirm:$false } }

        $output -like 'leader: *' | Should -Be 'leader: Online'
        $promised.Count | Should -Be 5
        $output -like 'result: *' | Should -Be ($promised + 'result: the end')
    }
}
