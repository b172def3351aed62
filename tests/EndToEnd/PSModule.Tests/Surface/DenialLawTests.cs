using System.Management.Automation;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

/// <summary>Without permission or without a quorum, no statement runs after any cmdlet that has asked the
/// cluster.</summary>
[Collection(nameof(Sandbox))]
[Trait("Needs", "linux")]
[Trait("Tier", "extended")]
public sealed class DenialLawTests(Sandbox sandbox) : IClassFixture<Sandbox>
{
    /// <summary>These succeed without the cluster: two report whether it is available, and a profile
    /// describes the connection.</summary>
    private static readonly string[] Independent =
        ["Test-KvClusterHealth", "Test-KvConnection", "Export-KvProfile"];

    [Theory]
    [InlineData(403, 7, "etcdserver: permission denied")]
    [InlineData(503, 14, "etcdserver: no leader")]
    public void No_statement_runs_after_a_refused_cmdlet(int status, int code, string message)
    {
        List<string> continued = [];
        var refused = 0;
        // A connection repeats its requests while there is no leader.
        sandbox.Run("$PSDefaultParameterValues['Connect-KvCluster:OperationTimeoutSeconds'] = 1");
        foreach (var command in Commands.Imported.Values.ExceptBy(Independent, static one => one.Name))
        {
            var continues = Run(command, FakeReply.Error(status, code, message));
            if (sandbox.HasRequests)
            {
                refused++;
                continued.AddRange(continues ? [command.Name] : []);
            }
        }

        Assert.Equal("", string.Join(", ", continued));
        Assert.InRange(refused, 60, int.MaxValue);
    }

    private bool Run(CmdletInfo command, FakeReply refusal)
    {
        sandbox.Refusal = null;
        sandbox.Reset();
        var set = command.ParameterSets.OrderBy(static one => !one.IsDefault).First();
        var arguments = sandbox.Arguments(set);
        foreach (var limit in Sandbox.Own(set).Where(IsTimeLimit))
        {
            arguments[limit.Name] = 1;
        }

        sandbox.Refusal = refusal;
        sandbox.ForgetRequests();
        sandbox.Run($"$b = $false; {Sandbox.Call(command)}; $b = $true", arguments);
        return sandbox.Run("$b").Single<bool>();

        static bool IsTimeLimit(CommandParameterInfo parameter) =>
            parameter.Name is "TimeoutSec" or "OperationTimeoutSeconds" or "ConnectionTimeoutSeconds";
    }
}
