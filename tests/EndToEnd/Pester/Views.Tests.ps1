# Compares the default output of every type with testdata/views.txt. After a deliberate change, KV_WRITE_GOLDENS=1 records it again.

BeforeAll {
    $folder = (Get-Module Kv).ModuleBase
    $views = [xml] [IO.File]::ReadAllText("$folder/Kv.Format.ps1xml")

    function Get-Sample([type] $Type, [string] $Name) {
        if ($plain = [Nullable]::GetUnderlyingType($Type)) { $Type = $plain }
        if ($Type.IsEnum) { return [Enum]::GetValues($Type)[0] }
        if ($Type.IsArray) { return , @("first`t$Name", 'second') }
        switch ($Type.Name) {
            Boolean { $true; break }
            DateTime { [datetime] '2001-02-03 04:05:06' }
            TimeSpan { [timespan] '07:08:09' }
            { $Type.IsPrimitive } { $Name.Length -as $Type; break }
            # Only a column that escapes control characters shows this one as text.
            default { "$Name$([char] 0x202e)" }
        }
    }

    # Returns an object that has the type's name, and a value for each property of its class.
    function New-Sample([string] $TypeName) {
        $class = ($TypeName -replace '#.*' -replace '\.Item$', '.KvKey') -as [type]
        $values = @{ FullName = Get-Sample string FullName }
        foreach ($property in $class.GetProperties()) { $values[$property.Name] = Get-Sample $property.PropertyType $property.Name }
        if ($values.ContainsKey('AgeText')) { $values.AgeText = "$($values.Age)" }
        $sample = [pscustomobject] $values
        $sample.psobject.TypeNames.Insert(0, $TypeName)
        $sample
    }

    function Format-Type([string] $TypeName) {
        $sample = New-Sample $TypeName
        "== $TypeName"
        $sample | Out-String -Width 200
        if ($views.SelectSingleNode("//View[ListControl and .//TypeName = '$TypeName']")) { $sample | Format-List | Out-String -Width 200 }
        if ($data = Get-TypeData $TypeName) {
            # Get-TypeData does not show that the texts of the columns are hidden.
            $visible = $data.Members.Values | Where-Object Name -NotLike *Text | ForEach-Object { "$($_.Name)=$($_.ReferencedMemberName)" }
            if ($visible) { "added: $($visible | Sort-Object)" }
            if ($set = $data.DefaultDisplayPropertySet) { "default: $($set.ReferencedProperties)" }
            if ($set = $data.DefaultKeyPropertySet) { "key: $($set.ReferencedProperties)" }
        }
    }
}

Describe 'The views' {
    # The layout of dates, lists and colors depends on the system and the shell.
    It 'show each type as recorded' -Tag Core, Linux, Extended {
        $culture, [cultureinfo]::CurrentCulture = [cultureinfo]::CurrentCulture, [cultureinfo]::InvariantCulture
        try { $text = $views.SelectNodes('//View[not(OutOfBand)]//TypeName').InnerText | Sort-Object -Unique | ForEach-Object { Format-Type $_ } }
        finally { [cultureinfo]::CurrentCulture = $culture }
        $lines = $text -replace '\x1b\[[0-9;]*m' -replace '\u202e', '<raw>' -split '\r?\n' -replace '\s+$' -ne ''

        $golden = "$PSScriptRoot/../../testdata/views.txt"
        if ($env:KV_WRITE_GOLDENS -eq 1) { Set-Content $golden $lines }
        $lines | Should -BeExactly (Get-Content $golden)
    }

    It 'color states from PowerShell 7.4 on' {
        $expected = if ($PSVersionTable.PSVersion -ge [version] '7.4') { "$([char] 27)[32mHealthy$([char] 27)[0m" } else { 'Healthy' }
        $status = New-Sample Kv.PowerShell.Model.KvClusterStatus
        $status.HealthText.psobject.ToString() | Should -BeExactly $expected
    }

    It 'contain no scripts, which would fail in Constrained Language Mode' {
        Select-Xml '//*[contains(name(), "Script")]' -Path "$folder/*.ps1xml" | Should -BeNullOrEmpty
    }

    It 'add no columns to exports' {
        $operation = New-KvOperation Get a
        "$($operation | ConvertTo-Csv) $($operation | ConvertTo-Json)" | Should -Not -Match KeysText
    }

    It 'also show objects from jobs and other machines' {
        $copy = [Management.Automation.PSSerializer]::Deserialize([Management.Automation.PSSerializer]::Serialize((New-KvOperation Get my/key)))
        $copy | Out-String | Should -Match 'Get .*my/key'
    }
}
