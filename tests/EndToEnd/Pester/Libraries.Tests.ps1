# PowerShell supplies .NET, its own engine and Newtonsoft.Json to the module, each in the version of that PowerShell release.

BeforeAll {
    $folder = (Get-Module Kv).ModuleBase

    # Returns a message for each method or field that an assembly uses, but that the loaded libraries lack.
    function Get-MissingMember([Reflection.Assembly] $Assembly) {
        $memberReferences = 0x0A000000
        for ($row = 1; ; $row++) {
            try { $null = $Assembly.ManifestModule.ResolveMember($memberReferences + $row) }
            catch {
                $problem = $_.Exception.InnerException
                if ($problem -is [ArgumentOutOfRangeException]) { break }
                # A member that depends on the type parameters of its caller cannot be resolved on its own.
                if ($problem.InnerException -isnot [BadImageFormatException]) { $problem.Message }
            }
        }
        if ($row -lt 100) { "Only $row members were checked." }
    }
}

Describe 'The assembly <_>' -ForEach 'Kv.dll', 'Kv.Formats.dll' -Tag Extended {
    BeforeAll { $name = $_ }

    It 'uses only members that Newtonsoft.Json 13.0.1 has' -Tag Core, NotOnWine {
        $packages = dotnet msbuild "$PSScriptRoot/../../Support/Harness" -getProperty:NuGetPackageRoot
        $context = [Runtime.Loader.AssemblyLoadContext]::new($name)
        $null = $context.LoadFromAssemblyPath((Convert-Path "$packages/newtonsoft.json/13.0.1/lib/netstandard2.0/Newtonsoft.Json.dll"))
        'Cronos', 'Sylvan.Data.Csv', 'TimeZoneConverter', 'Tomlyn', 'YamlDotNet' | ForEach-Object { $null = $context.LoadFromAssemblyPath((Join-Path $folder "$_.dll")) }
        Get-MissingMember $context.LoadFromAssemblyPath((Join-Path $folder $name)) | Should -BeNullOrEmpty
    }
}

Describe 'The module' {
    It 'uses only members that this PowerShell has' {
        Get-MissingMember ([Kv.PowerShell.Model.KvNode].Assembly) | Should -BeNullOrEmpty
    }

    It 'ships only libraries whose dependencies Windows PowerShell has' {
        $shipped = Get-ChildItem $folder -Filter *.dll
        $known = @($shipped.BaseName) + 'netstandard', 'System.Management.Automation'
        $needed = $shipped | ForEach-Object { [Reflection.Assembly]::LoadFile($_.FullName).GetReferencedAssemblies().Name }
        $needed | Should -Contain Newtonsoft.Json
        $needed | Where-Object { $_ -notin $known } | Should -BeNullOrEmpty
    }
}
