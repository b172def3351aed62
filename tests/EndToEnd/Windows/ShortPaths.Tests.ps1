# Tests an export below a short path, which is the usual form of an administrator's %TEMP%.

Describe 'A folder below a short path' {
    BeforeAll {
        . "$PSScriptRoot/../Pester/common.ps1"
        $null = Connect-SpecCluster
        Add-Type -Namespace Spec -Name ShortPaths -MemberDefinition @'
[DllImport("kernel32", CharSet = CharSet.Unicode)]
public static extern int GetShortPathName(string path, System.Text.StringBuilder result, int size);
'@
    }

    It 'gets the keys of an export' {
        $long = (New-Item -ItemType Directory "$TestDrive/Administrator").FullName
        $short = [Text.StringBuilder]::new(260)
        [Spec.ShortPaths]::GetShortPathName($long, $short, $short.Capacity) | Should -BeGreaterThan 0
        Set-KvKey short/db/host a
        $null = Export-KvKey "$short\out\" -Prefix short/
        Get-Content "$long/out/db/host" | Should -Be a
    }
}
