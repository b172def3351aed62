// Checks that the manifest matches the assembly, and that its files exist.

using System.Collections;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Reflection;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

public sealed class ManifestTests
{
    private static readonly Hashtable Manifest = Read();

    [Fact]
    public void Exactly_the_cmdlets_of_the_assembly_are_exported()
    {
        Assert.Equal(Commands.Types.Keys, List("CmdletsToExport").Order(StringComparer.Ordinal));
        Assert.Equal(Commands.Types.Keys, Commands.Imported.Keys);
        Assert.All(["FunctionsToExport", "VariablesToExport"], static key => Assert.Empty(List(key)));
        Assert.Equal(["kvctl", "etcdctl"], List("AliasesToExport"));
    }

    [Fact]
    public void The_module_imports_in_a_host_that_has_only_the_core_commands()
    {
        using var shell = PowerShell.Create(InitialSessionState.CreateDefault2());

        shell.AddCommand("Import-Module").AddArgument(TestPaths.Manifest).Invoke();

        Assert.Empty(shell.Streams.Error);
    }

    [Fact]
    public void The_version_is_the_assemblys() => Assert.Equal(
        Commands.Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0],
        Manifest["ModuleVersion"]);

    [Fact]
    public void The_extension_has_the_version_of_the_module() => Assert.Matches(
        $"ModuleVersion += '{Manifest["ModuleVersion"]}'", File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Kv.Extension/Kv.Extension.psd1")));

    [Theory]
    [InlineData("RequiredAssemblies")]
    [InlineData("FormatsToProcess")]
    [InlineData("TypesToProcess")]
    [InlineData("NestedModules")]
    public void The_files_that_it_names_exist(string key) => Assert.All(
        List(key),
        static file => Assert.True(Path.Exists(Path.Combine(AppContext.BaseDirectory, file)), file));

    /// <summary>Galleries reject a tag with a space, and any URL that is not HTTP or HTTPS, such as an icon
    /// in a data URL.</summary>
    [Fact]
    public void The_tags_and_urls_are_valid_in_a_gallery()
    {
        var data = (Hashtable)((Hashtable)Manifest["PrivateData"]!)["PSData"]!;
        Assert.All(((Array)data["Tags"]!).Cast<string>(), static tag => Assert.Matches(@"^\S+$", tag));
        string[] urls = ["IconUri", "ProjectUri", "LicenseUri"];
        Assert.All(urls.Where(data.ContainsKey), key => Assert.Matches("^https?://", (string)data[key]!));
    }

    [Fact]
    public void The_engine_accepts_it()
    {
        using var shell = new Shell();
        var module = shell.Run("Test-ModuleManifest $a", TestPaths.Manifest).WithoutErrors().Single<PSModuleInfo>();
        Assert.Equal("Kv", module.Name);
        Assert.Equal(["Core", "Desktop"], module.CompatiblePSEditions.Order());
    }

    [Fact]
    public void The_assembly_needs_nothing_a_shell_does_not_have()
    {
        string[] allowed = ["netstandard", "System.Management.Automation", "Newtonsoft.Json"];
        Assert.All(Commands.Assembly.GetReferencedAssemblies(), a => Assert.Contains(a.Name, allowed));
    }

    private static List<string> List(string key) => [.. ((Array)Manifest[key]!).Cast<string>()];

    /// <summary>SafeGetValue refuses everything except plain data.</summary>
    private static Hashtable Read()
    {
        var script = System.Management.Automation.Language.Parser.ParseFile(TestPaths.Manifest, out _, out var errors);
        Assert.Empty(errors);
        var table = script.Find(static a => a is System.Management.Automation.Language.HashtableAst, false);
        return (Hashtable)((System.Management.Automation.Language.HashtableAst)table).SafeGetValue();
    }
}
