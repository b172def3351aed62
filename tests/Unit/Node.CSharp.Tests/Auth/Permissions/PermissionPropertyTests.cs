using Harness;
using Kv.Node.Tests.Http;
using Xunit;

namespace Kv.Node.Tests.Auth.Permissions;

/// <summary>Sends random requests to a node as a user with random roles, and compares the results with
/// <see cref="PermissionModel"/>.</summary>
public sealed class PermissionPropertyTests
{
    private const int RequestsPerRound = 50;

    [Fact]
    [Trait("Tier", "extended")]
    public Task A_user_reads_and_changes_only_the_keys_that_its_roles_allow() => RunAsync(rounds: 60);

    [Fact]
    [Trait("Tier", "long")]
    public Task The_permissions_hold_for_many_more_roles_and_requests() => RunAsync(rounds: 600);

    private static async Task RunAsync(int rounds)
    {
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { BcryptCost = 4, UnsafeNoFsync = true });
        var run = await PermissionRun.StartAsync(node, TestSeed.Value);
        for (var round = 0; round < rounds; round++)
        {
            await run.ReplaceRolesAsync();
            for (var i = 0; i < RequestsPerRound; i++)
            {
                await run.StepAsync();
            }
        }

        // A kind of request that is always allowed, or always denied, would prove little.
        Assert.Empty(run.MissingOutcomes());
    }
}
