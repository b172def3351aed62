using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

/// <summary>The lease 7 still exists, and the lease 8 has ended.</summary>
public sealed class RestoreRulesTests
{
    [Theory]
    [InlineData("f/a=1 f/b=1 f/c=1", "f/a=1 f/b=2 f/d=2", "", "~f/b=1 +f/c=1 -f/d | f/a f/b f/d")]
    [InlineData("f/a=1", "f/a=1 f/d=2", "incomplete", "| f/a f/d")]
    [InlineData("f/a=1", "f/a=2", "incomplete", "~f/a=1 | f/a")]
    [InlineData("f/l/7@7", "f/a=1", "", "KeyNotFound f/")]
    [InlineData("", "f/a=1", "empty", "-f/a | f/a")]
    [InlineData("f/a=1 f/l/7@7", "f/a=1 f/l/9@9", "", "| f/a")]
    [InlineData("f/a=1 f/l/7=1", "f/a=1 f/l/7@7", "", "| f/a")]
    [InlineData("f/a=1", "f/a=1 f/e=1@7", "", "| f/a")]
    [InlineData("f/e=1@7", "", "", "+f/e=1@7 |")]
    [InlineData("f/e=1@7", "f/e=2@7", "", "~f/e=1@7 |")]
    [InlineData("f/e=1@7", "f/e=1", "", "~f/e=1@7 | f/e")]
    [InlineData("f/e=1", "f/e=1@7", "", "~f/e=1 | f/e")]
    [InlineData("f/e=1@8", "", "", "|")]
    [InlineData("f/e=1@8", "f/e=2@7", "", "|")]
    [InlineData("f/e=1@8", "f/e=2", "", "Conflict f/e")]
    [InlineData("f/s=*1", "f/s=*1", "", "| f/s")]
    [InlineData("f/s=*1", "f/s=*2", "", "NeedsSecretChoice f/s")]
    [InlineData("f/s=*1", "", "", "NeedsSecretChoice f/s")]
    [InlineData("f/a=1", "f/a=1 f/s=*2", "", "NeedsSecretChoice f/s")]
    [InlineData("f/s=*1", "f/s=*2 f/t=*3", "include", "~f/s=*1 -f/t | f/s f/t")]
    [InlineData("f/s=1", "f/s=*2", "include", "Refused f/s")]
    [InlineData("f/a=1 f/s=*1", "f/a=2 f/t=*3", "exclude", "~f/a=1 | f/a")]
    [InlineData("f/s=*1", "f/s=*2", "named only", "~f/s=*1 | f/s")]
    [InlineData("f/s=*1", "f/s=*2", "named", "NeedsSecretChoice f/s")]
    [InlineData("f/e=1@8", "", "named", "Conflict f/e")]
    [InlineData("f/e=1@7", "f/e=2@7", "named", "~f/e=1@7 | f/e")]
    [InlineData("kv-tasks/t/record=1", "", "named", "+kv-tasks/t/record=1 |")]
    public void A_restore_returns_to_the_earlier_settings_and_leaves_running_programs_alone(
        string earlier, string stored, string options, string plan)
    {
        var words = Words(options);
        var range = words.Contains("named")
            ? new() { Key = Rows(earlier)[0].Key }
            : KeyRanges.OfPrefix("f/".Bytes());
        var restore = new RestoreIntent(range, 5)
        {
            IsIncomplete = options == "incomplete",
            MayBeEmpty = options == "empty",
            IsOnlyKey = words.Contains("only"),
            Secrets = Enum.TryParse<SecretChoice>(options, ignoreCase: true, out var choice) ? choice : 0,
        };

        Assert.Equal(plan, Show(() => Decide(restore, earlier, stored)));
    }

    [Fact]
    public void A_restore_counts_what_it_leaves_out()
    {
        var restore = new RestoreIntent(KeyRanges.OfPrefix("f/".Bytes()), 5)
        {
            Secrets = SecretChoice.Exclude,
        };

        var change = Decide(restore, "f/a=1 f/b=1 f/l/7@7 f/s=*1", "f/t=*2");

        Assert.Equal((1, 2), (change.OwnKeysLeftOut, change.SecretsLeftOut));
    }

    [Fact]
    public void A_restore_refuses_a_revision_inside_a_command()
    {
        var rules = new RestoreRules(new(new(), 5), []);

        rules.RequireWholeCommand(null);
        var refusal = Assert.Throws<PlanRefusal>(() => rules.RequireWholeCommand((4, 6)));

        Assert.Matches("Restore revision 3 .* or 6", refusal.Message);
    }

    private static KeyChange Decide(RestoreIntent restore, string earlier, string stored)
    {
        var rules = new RestoreRules(restore, Rows(earlier));
        rules.RequireKeys();
        var keys = Read(stored, [restore.Range], []);
        return rules.Decide(keys, rules.Compare(keys), [0, 7]);
    }
}
