using Harness;

namespace Access.Tests;

public sealed class AccessOrderTests
{
    private static readonly string[] Names = ["a", "b", "c"];
    private static readonly string[] Kinds = ["settings", "secrets"];

    [Fact]
    public void An_interrupted_sync_grants_only_what_the_earlier_state_or_the_file_grants()
    {
        var random = new Random(TestSeed.Value);
        for (var round = 0; round < 2_000; round++)
        {
            var (state, wanted) = (RandomPolicy(random), RandomPolicy(random));
            HashSet<string> allowed = [.. AccessOf(state), .. AccessOf(wanted)];
            foreach (var step in new AccessPlan(state, wanted, deletes: true).Steps)
            {
                Policies.Apply(step, state);
                Assert.Subset(allowed, AccessOf(state));
            }

            Assert.Empty(new AccessPlan(state, wanted, deletes: true).Steps);
        }
    }

    private static AccessPolicy RandomPolicy(Random random)
    {
        var policy = new AccessPolicy();
        foreach (var role in Some(Names))
        {
            policy.Roles[role] =
                new() { ExcludesSecrets = random.Next(3) == 0, Audits = random.Next(3) == 0 };
            Some(Names).ForEach(
                key => policy.Roles[role].Grant(new([(byte)key[0]], []), (Rights)random.Next(1, 4)));
        }

        Some(Names).ForEach(user => policy.SetUser(user, Some(policy.Roles.Keys)));
        return policy;

        List<string> Some(IEnumerable<string> names) => [.. names.Where(_ => random.Next(3) > 0)];
    }

    private static HashSet<string> AccessOf(AccessPolicy policy) =>
    [
        .. from user in policy.Users
           from role in user.Value
           from permission in policy.Roles[role]
           from right in new[] { Rights.Read, Rights.Write }
           where permission.Value.HasFlag(right)
           from kind in Kinds
           where kind == "settings" || !policy.Roles[role].ExcludesSecrets
           select $"{user.Key} may {right} the {kind} in {permission.Key}",
        .. from user in policy.Users
           where user.Value.Any(role => policy.Roles[role].Audits)
           select $"{user.Key} may audit",
    ];
}
