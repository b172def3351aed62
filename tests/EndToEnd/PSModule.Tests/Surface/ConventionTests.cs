// Checks all cmdlets for the rules of PowerShell's script analyzer and those of this module.

using System.Management.Automation;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

public sealed class ConventionTests
{
    private static readonly string[] Mutators =
    [
        "Add", "New", "Set", "Remove", "Start", "Stop", "Disconnect", "Update", "Enable", "Disable", "Grant", "Revoke",
        "Move", "Clear", "Optimize", "Compress", "Copy", "Rename", "Invoke", "Lock", "Unlock", "Enter", "Exit",
        "Export", "Import", "Save", "Restore", "Restart", "Install", "Uninstall", "Measure", "Sync", "Repair",
        "Suspend", "Resume",
        "Undo",
        "Use",
    ];

    /// <summary>Their results exist only in the shell, so they need no -WhatIf.</summary>
    private static readonly string[] Makers = ["New-KvCompare", "New-KvOperation"];

    private static readonly string[] ApprovedVerbs =
    [
        .. typeof(VerbsCommon).Assembly.GetExportedTypes()
            .Where(static t => t.Name.StartsWith("Verbs", StringComparison.Ordinal) && t.IsAbstract && t.IsSealed)
            .SelectMany(static t => t.GetFields()).Where(static f => f.IsLiteral).Select(static f => (string)f.GetRawConstantValue()!),
    ];

    public static TheoryData<string> Names => [.. Commands.Types.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Names_are_approved_verbs_and_prefixed_singular_nouns(string name)
    {
        var type = Commands.Types[name];
        var attribute = Commands.Attribute(type);
        Assert.Contains(attribute.VerbName, ApprovedVerbs);
        Assert.StartsWith("Kv", attribute.NounName);
        Assert.Matches("([^s]|Status|Access)$", attribute.NounName);
        Assert.Equal($"{attribute.VerbName}{attribute.NounName}Command", type.Name);
        Assert.True(type.IsSealed);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void What_changes_things_asks_and_nothing_else_does(string name)
    {
        var attribute = Commands.Attribute(Commands.Types[name]);
        Assert.Equal(Mutators.Contains(attribute.VerbName) && !Makers.Contains(name), attribute.SupportsShouldProcess);
    }

    /// <summary>Connect-KvCluster has its own error, because it would use the default endpoint without input.</summary>
    [Fact]
    public void Text_from_the_pipeline_needs_NameTransformation() => Assert.Equal(
        ["Connect-KvCluster -Endpoint"],
        from command in Commands.Types
        from property in command.Value.GetProperties()
        where (property.PropertyType.GetElementType() ?? property.PropertyType) == typeof(string)
        where property.GetCustomAttributes<ParameterAttribute>().Any(static p => p.ValueFromPipeline) && !property.IsDefined(typeof(ArgumentTransformationAttribute))
        select $"{command.Key} -{property.Name}");

    /// <summary>Such a handler would see, and could change, the exceptions of the user's whole
    /// process.</summary>
    [Fact]
    public void The_module_handles_no_exceptions_of_the_process()
    {
        using var file = new PEReader(File.OpenRead(Commands.Assembly.Location));
        var metadata = file.GetMetadataReader();
        var used = metadata.MemberReferences
            .Select(handle => metadata.GetString(metadata.GetMemberReference(handle).Name));
        Assert.DoesNotContain(
            used, static name => name is "add_FirstChanceException" or "add_UnhandledException");
    }

    /// <summary>Remove-KvKey itself asks for confirmation before it removes several keys.</summary>
    [Theory]
    [InlineData(ConfirmImpact.High, "Remove-KvUser", "Remove-KvRole", "Remove-KvMember", "Remove-KvCluster", "Restore-KvKey", "Restore-KvSnapshot",
        "Enable-KvAuthentication", "Disable-KvAuthentication", "Compress-KvHistory", "Optimize-KvStorage", "Uninstall-KvService", "Remove-KvNode",
        "Uninstall-KvCluster", "Restore-KvCluster", "Repair-KvCluster", "Remove-KvMachine",
        "Update-KvClusterKey", "Clear-KvSecret")]
    [InlineData(ConfirmImpact.Low, "Set-KvKey", "Copy-KvKey", "Measure-KvPerformance")]
    public void What_destroys_asks_first_and_what_is_daily_work_does_not(ConfirmImpact impact, params string[] names) =>
        Assert.All(names, name => Assert.Equal(impact, Commands.Attribute(Commands.Types[name]).ConfirmImpact));

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_output_type_has_a_table_a_list_and_a_default_set(string name)
    {
        var outputs = Commands.Types[name].GetCustomAttributes<OutputTypeAttribute>().SelectMany(static o => o.Type).Select(static t => t.Type).ToList();
        Assert.NotEmpty(outputs);
        foreach (var type in outputs.Where(static t => t.Assembly == Commands.Assembly))
        {
            var views = XDocument.Load(Path.Combine(AppContext.BaseDirectory, "Kv.Format.ps1xml")).Descendants("View")
                .Where(v => v.Descendants("TypeName").Single().Value == type.FullName).ToList();
            Assert.Single(views, static v => v.Element("TableControl") is not null);
            Assert.Single(views, static v => v.Element("ListControl") is not null);

            var members = XDocument.Load(Path.Combine(AppContext.BaseDirectory, "Kv.Types.ps1xml")).Descendants("Type")
                .Single(t => t.Element("Name")!.Value == type.FullName);
            var computed = members.Descendants("CodeProperty")
                .Where(static p => p.Attribute("IsHidden") is not null)
                .Select(static p => p.Element("Name")!.Value).ToList();
            // A column shows a property of the class or a computed one, which must not hide the former.
            Assert.All(
                views.SelectMany(static v => v.Descendants("PropertyName")),
                property => Assert.True(
                    type.GetProperty(property.Value) is not null != computed.Contains(property.Value),
                    $"{type.Name}.{property.Value}"));
            Assert.All(
                members.Descendants("ReferencedProperties").Elements("Name"),
                property => Assert.True(type.GetProperty(property.Value) is not null, $"{type.Name}.{property.Value}"));
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Parameters_are_pascal_case_singular_and_no_plain_booleans(string name)
    {
        string[] notPlural =
            ["Seconds", "Status", "Previous", "Access", "Exists", "Tls", "Loss", "MaxHolders",
                "DefaultCredentials", "MaxAttempts", "Secrets", "AsBytes"];
        foreach (var parameter in Own(name))
        {
            Assert.True(char.IsUpper(parameter.Name[0]), parameter.Name);
            Assert.False(
                parameter.Name.EndsWith('s') && !notPlural.Any(n => parameter.Name.EndsWith(n, StringComparison.Ordinal)),
                parameter.Name);
            Assert.NotEqual(typeof(bool), parameter.PropertyType);
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_parameter_set_takes_pipeline_input_and_at_most_one_by_value(string name)
    {
        foreach (var set in Commands.Imported[name].ParameterSets)
        {
            var piped = set.Parameters.Where(static p => p.ValueFromPipeline || p.ValueFromPipelineByPropertyName).ToList();
            Assert.True(piped.Count > 0, $"{name} {set.Name}");
            Assert.True(piped.Count(static p => p.ValueFromPipeline) <= 1, $"{name} {set.Name}");
        }
    }

    private static IEnumerable<PropertyInfo> Own(string name) =>
        Commands.Types[name].GetProperties().Where(static p => p.GetCustomAttributes<ParameterAttribute>().Any());
}
