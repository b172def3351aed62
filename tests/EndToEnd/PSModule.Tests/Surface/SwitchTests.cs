// Compares -Switch:$false with the omitted switch, for each switch in each parameter set of each cmdlet.
// -WhatIf and -Confirm are left out, because PowerShell gives $false its own meaning for them.

using System.Management.Automation;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

[Collection(nameof(Sandbox))]
[Trait("Needs", "linux")]
public sealed class SwitchTests(Sandbox sandbox) : IClassFixture<Sandbox>
{
    public static IEnumerable<object[]> Switches =>
        from command in Commands.Imported.Values
        from parameter in command.Parameters.Values
        where parameter.SwitchParameter && !Commands.Common.Contains(parameter.Name)
        select new object[] { command.Name, parameter.Name };

    [Theory]
    [MemberData(nameof(Switches))]
    public void A_switch_that_is_off_acts_as_if_it_were_omitted(string name, string switchName)
    {
        var command = Commands.Imported[name];
        var call = Sandbox.Call(command);
        foreach (var set in command.ParameterSets)
        {
            if (set.Parameters.FirstOrDefault(p => p.Name == switchName) is not { } parameter)
            {
                continue;
            }

            var omitted = sandbox.Effects(call, set, parameter);
            var off = sandbox.Effects($"{call} -{switchName}:$false", set, parameter);
            if (parameter.IsMandatory && !HasSetWithout(command, set, parameter))
            {
                Assert.StartsWith("error KvParameterConflict", off);
                Assert.DoesNotMatch("(?m)^(output|request|kvnode) ", off);
                continue;
            }

            Assert.True(omitted == off, $"{set.Name}, omitted:\n{omitted}\n\noff:\n{off}");

            // A switch that selects a set is the likely fault, so check that its effect is visible. The
            // cmdlets for machines fail before that, because their sessions are closed.
            if (parameter.IsMandatory && !command.Parameters.ContainsKey("Session"))
            {
                Assert.NotEqual(omitted, sandbox.Effects($"{call} -{switchName}", set, parameter));
            }
        }
    }

    /// <summary>True if the command is still complete without a mandatory switch.</summary>
    private static bool HasSetWithout(
        CmdletInfo command, CommandParameterSetInfo set, CommandParameterInfo omitted)
    {
        var given = Mandatory(set).Where(name => name != omitted.Name).ToList();
        return command.ParameterSets.Any(other => !Mandatory(other).Except(given).Any());

        static IEnumerable<string> Mandatory(CommandParameterSetInfo set) =>
            set.Parameters.Where(static p => p.IsMandatory).Select(static p => p.Name);
    }
}
