// Compares a script block that computes an argument from a pipeline item with the argument itself, for each
// parameter that accepts pipeline input, in each parameter set of each cmdlet.

using System.Management.Automation;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

[Collection(nameof(Sandbox))]
[Trait("Needs", "linux")]
public sealed class ComputedArgumentTests(Sandbox sandbox) : IClassFixture<Sandbox>
{
    public static IEnumerable<object[]> PipedParameters =>
        from command in Commands.Imported.Values
        from name in command.ParameterSets.SelectMany(Piped).Select(static p => p.Name).Distinct()
        select new object[] { command.Name, name };

    [Theory]
    [MemberData(nameof(PipedParameters))]
    public void A_script_block_acts_like_the_argument_that_it_returns(string name, string parameterName)
    {
        var command = Commands.Imported[name];
        var call = $"{Sandbox.Call(command)} -{parameterName}:";
        foreach (var set in command.ParameterSets)
        {
            foreach (var parameter in Piped(set).Where(p => p.Name == parameterName))
            {
                var typed = sandbox.Effects($"{call}$b", set, parameter);
                var computed = sandbox.Effects(
                    $"[pscustomobject]@{{ Source = $b }} | {call}{{ $_.Source }}", set, parameter);
                // A piped key may be one of many, so a restore also checks the later changes.
                var lines = computed.Split('\n');
                computed = string.Join('\n', lines.Where(line => !line.Contains(Sandbox.LaterChanges)));
                Assert.DoesNotMatch("(?m)^error (?!Kv)", typed);
                Assert.True(typed == computed, $"{set.Name}, typed:\n{typed}\n\ncomputed:\n{computed}");
            }
        }
    }

    private static IEnumerable<CommandParameterInfo> Piped(CommandParameterSetInfo set) =>
        set.Parameters.Where(static p => p.ValueFromPipeline || p.ValueFromPipelineByPropertyName);
}
