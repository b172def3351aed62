using Kv.PowerShell.Errors;

namespace Access.Tests;

public sealed class AccessPlanTests
{
    [Theory]
    [InlineData("", "r=a/Read u:r", "+r +r/Read +u +u:r")]
    [InlineData("r=a/Read u:r", "r=a/Read u:r", "")]
    [InlineData("r=a/Read u:r", "r=a/ReadWrite u:r", "+r/Write")]
    [InlineData("r=a/ReadWrite u:r", "r=a/Read u:r", "-r/Write")]
    [InlineData("r=a/Read u:r", "", "-u -r")]
    [InlineData("r= s= u:r", "r= s= u:s", "+u:s -u:r")]
    [InlineData("r=a/Read u:r", "r=b/Read u:r", "+r/Read -r/Read")]
    [InlineData("r= u:r", "r=a/Read u:", "-u:r +r/Read")]
    [InlineData("r= u:r", "r=a/Read", "-u +r/Read")]
    [InlineData("r= s= u:r,s", "r=a/Read s= u:r", "+r/Read -u:s")]
    [InlineData("r=a/Read u:", "r= u:r", "-r/Read +u:r")]
    [InlineData("r=a/Read s= u:", "r= s= u:s v:", "+u:s +v -r/Read")]
    [InlineData("", "r=a/Read,plain u:r", "+r -r/Secrets +r/Read +u +u:r")]
    [InlineData("r=a/Read,plain", "r=", "-r/Read +r/Secrets")]
    [InlineData("r= u:r", "r=audit u:", "-u:r +r/Audit")]
    public void Additions_come_first_unless_they_would_grant_too_much(
        string stored, string file, string steps) =>
        Assert.Equal(steps, Show(Plan(stored, file, deletes: true).Steps));

    [Theory]
    [InlineData("r=a/Read u:r", "", false, 2, "")]
    [InlineData("r=a/Read u:r", "r= u:", false, 2, "-u:r -r/Read")]
    [InlineData("r=a/Read u:r", "r= u:", true, 0, "")]
    [InlineData("r=audit", "r=", false, 1, "-r/Audit")]
    public void Only_a_sync_that_deletes_may_withdraw_a_grant(
        string stored, string file, bool deletes, int kept, string withdrawn)
    {
        var plan = Plan(stored, file, deletes);

        Assert.Equal((kept, withdrawn), (plan.Kept, Show(plan.FindKeptWithdrawals())));
        Assert.Equal(deletes, plan.Steps.Count > 0);
    }

    [Theory]
    [InlineData("root:root boss:root", "root:root", true, "boss", true, false, "'boss' would lose")]
    [InlineData("root:root boss:root", "root:root", false, "boss", true, false, null)]
    [InlineData("root:root boss:root", "root:root", true, "root", true, false, null)]
    [InlineData("root:root boss:root", "root:root", true, "", false, false, null)]
    [InlineData("root:root boss:root", "root:root", true, null, true, true, "'boss' would lose")]
    [InlineData("root:root anna:", "root:root", true, null, true, true, null)]
    [InlineData("root:root", "root:", true, "root", true, false, "no user root")]
    [InlineData("root:", "", false, "", false, false, "no user root")]
    [InlineData("", "root:root", false, "", false, false, null)]
    [InlineData("", "root:root", false, null, false, true, "no password")]
    [InlineData("root:root r=audit ci:r", "root:root r=audit ci:r", true, "ci", true, false, null)]
    public void A_sync_must_leave_someone_in_charge(
        string stored, string file, bool deletes, string? caller, bool isChecked, bool isOnEtcd,
        string? refusal)
    {
        var lockout = Plan(stored, file, deletes).FindLockout(new(caller, isChecked, isOnEtcd));

        Assert.Equal(refusal is null, lockout is null);
        Assert.Contains(refusal ?? "", lockout ?? "", StringComparison.Ordinal);
    }

    /// <param name="time">The number of calls of the sync before the other administrator adds a user.</param>
    [Theory]
    [InlineData(true, 0, "nothing was changed")]
    [InlineData(false, 0, "nothing was changed")]
    [InlineData(true, 1, "does not match the file")]
    [InlineData(true, 2, "does not match the file")]
    [InlineData(false, 1, null)]
    [InlineData(true, 3, null)]
    public void A_sync_fails_if_a_second_administrator_makes_its_file_untrue(
        bool deletes, int time, string? conflict)
    {
        var (state, revision, calls) = (Policies.Parse("old:"), 10L, 0);
        var plan = Plan("old:", "new:", deletes);
        var sync = new AccessSync(ReadRevision, () => state, RunSteps);

        var failure = Record.Exception(() => sync.Apply(plan, revision));

        Assert.Equal(conflict is null, failure is null);
        Assert.Contains(conflict ?? "", failure?.Message ?? "", StringComparison.Ordinal);
        Assert.Equal(time > 0, state.Users.ContainsKey("new"));

        long ReadRevision()
        {
            if (calls++ == time)
            {
                Run(new(Adds: true, "intruder", Role: null));
            }

            return revision;
        }

        void RunSteps()
        {
            _ = ReadRevision();
            plan.Steps.ForEach(Run);
        }

        void Run(AccessStep step)
        {
            Policies.Apply(step, state);
            revision++;
        }
    }

    [Fact]
    public void A_new_name_must_not_end_with_a_space()
    {
        AccessPolicy.RequireName("Anna Smith");
        Assert.Throws<KvValueException>(() => AccessPolicy.RequireName("anna "));
    }

    [Fact]
    public void Permissions_with_the_same_start_are_different()
    {
        RolePermissions permissions = [];
        permissions.Grant(new([1], []), Rights.Read);
        permissions.Grant(new([1], [2]), Rights.Write);

        Assert.Equal([Rights.Read, Rights.Write], permissions.Values);
    }

    private static AccessPlan Plan(string stored, string file, bool deletes) =>
        new(Policies.Parse(stored), Policies.Parse(file), deletes);

    private static string Show(IEnumerable<AccessStep> steps) => string.Join(' ', steps.Select(Show));

    private static string Show(AccessStep step)
    {
        var subject = string.Join(':', new[] { step.User, step.Role }.OfType<string>());
        var rights = step.IsAboutRights ? $"/{(object?)step.Ability ?? step.Changed}" : "";
        return $"{(step.Adds ? '+' : '-')}{subject}{rights}";
    }
}
