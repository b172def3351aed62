using System.Management.Automation;
using System.Management.Automation.Provider;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests.Rules;

/// <summary>Compares the table with the commands of the product, so that no new command escapes the
/// rules.</summary>
public sealed class CommandTableTests
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    [Fact]
    public void Each_cmdlet_that_changes_something_is_listed()
    {
        using var shell = ModuleDriver.Open();
        var cmdlets = shell.AddScript("Get-Command -Module Kv -CommandType Cmdlet").Invoke<CmdletInfo>();
        RequireListed("module", cmdlets.Where(Changes).Select(cmdlet => cmdlet.Name));

        static bool Changes(CmdletInfo cmdlet) =>
            cmdlet.ImplementingType.GetCustomAttribute<CmdletAttribute>()!.SupportsShouldProcess;
    }

    [Fact]
    public void Each_method_of_the_provider_is_listed()
    {
        using var shell = ModuleDriver.Open();
        var type = shell.Runspace.SessionStateProxy.Provider.GetOne("KvStore").ImplementingType;
        var overrides = type.GetMethods(Members | BindingFlags.DeclaredOnly)
            .Where(method => method.GetBaseDefinition().DeclaringType != type);
        var ofInterfaces = type.GetInterfaces()
            .Where(one => one.Namespace == typeof(IContentCmdletProvider).Namespace)
            .SelectMany(one => one.GetMethods());
        var names = overrides.Concat(ofInterfaces).Select(method => method.Name)
            .Where(name => !name.EndsWith("DynamicParameters", StringComparison.Ordinal));
        RequireListed("drive", names, MethodOf);

        static string MethodOf(string cmdlet) =>
            cmdlet is "Set-Content" or "Add-Content" ? "GetContentWriter" : cmdlet.Replace("-", "");
    }

    [Fact]
    public async Task Each_command_of_kvctl_is_listed()
    {
        var commands = (await KvCtl.RunAsync("help")).Split("COMMANDS:")[1].Split("GLOBAL OPTIONS:")[0];
        var names = Regex.Matches(commands, @"\t(\S+( \S+)?)  ").Select(one => one.Groups[1].Value);
        RequireListed("kvctl", names);
    }

    [Fact]
    public void Each_method_of_the_library_is_listed() =>
        RequireListed("Kv.Client", typeof(IKvClient).GetMethods().Select(method => method.Name));

    [Fact]
    public void Each_action_of_the_console_is_listed()
    {
        var node = new AssemblyLoadContext("kvnode")
            .LoadFromAssemblyPath(Path.Combine(Tools.Portable, "kvnode.dll"));
        var actions = node.GetType("Kv.Node.Console.Changes.ChangeAction", throwOnError: true)!;
        RequireListed("console", Enum.GetNames(actions));
    }

    private static void RequireListed(
        string surface, IEnumerable<string> ofProduct, Func<string, string>? nameOf = null)
    {
        var rows = CommandTable.Rows.Where(row => row.Surface == surface).Select(row => row.Command);
        var others = OtherCommands.CannotRunInAScene.Where(one => one.Surface == surface);
        HashSet<string> listed =
        [
            .. rows.Select(nameOf ?? (name => name)),
            .. OtherCommands.WriteNoKeys[surface],
            .. others.Select(one => one.Command),
        ];
        HashSet<string> existing = [.. ofProduct];
        Assert.True(
            existing.IsSubsetOf(listed),
            "Add a row to CommandTable for each of these commands, or list it in OtherCommands if it writes "
            + $"no keys: {string.Join(", ", existing.Except(listed))}.");
        Assert.True(
            listed.IsSubsetOf(existing),
            $"These listed commands do not exist: {string.Join(", ", listed.Except(existing))}.");
    }
}
