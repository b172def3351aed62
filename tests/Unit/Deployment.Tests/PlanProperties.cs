using static Deployment.Tests.Given;

namespace Deployment.Tests;

/// <summary>Applies the plans for generated machines to a model of their services and data.</summary>
public sealed class PlanProperties
{
    private static readonly string[] States =
    [
        "ready", "leader", "waiting", "stopped", "ahead", "deposed", "damaged", "unknown", "new", "wiped",
        "other", "other+stopped", "returned", "returned+stopped", "away", "lost", "lost", "emptied",
    ];

    private static readonly string[] Extras = ["", "", "", "", "+older", "+newer", "+full", "+unmounted"];

    [Theory]
    [InlineData("install")]
    [InlineData("update")]
    [InlineData("backup")]
    [InlineData("remove")]
    [InlineData("repair")]
    [InlineData("restore")]
    public void No_plan_risks_the_quorum_the_data_or_the_revision(string command)
    {
        var accepted = 0;
        for (var seed = 0; seed < 3000; seed++)
        {
            // With few kinds of machines in a cluster, more plans are accepted.
            var random = new Random(seed);
            var kinds = random.GetItems(random.GetItems(States, random.Next(1, 4)), random.Next(1, 6));
            var words = string.Join(' ', kinds.Select(kind => kind + Extras[random.Next(Extras.Length)]));
            var facts = Cluster(words).WithSource(random.Next(5) == 0 ? null : random.Next(1, 200));

            // A wrong clock must not lower the revision either.
            facts = facts with { Time = facts.Time.AddYears(-10 * random.Next(2)) };
            if (facts.Machines.Length > 0 && PlanOf(command, facts, random) is { } plan)
            {
                accepted++;
                var failure = Record.Exception(() => new Model(facts, command).Apply(plan));
                Assert.True(failure is null, $"seed {seed} ({words}): {Outcome(() => plan)}\n{failure}");
            }
        }

        Assert.InRange(accepted, 100, 2900);
    }

    private static Plan? PlanOf(string command, ClusterFacts facts, Random random)
    {
        try
        {
            return command switch
            {
                "install" => InstallPlan.For(facts, Setup, "pw"),
                "update" => UpdatePlan.For(facts, Update),
                "backup" => BackupPlan.For(facts, Update, new("/mnt/next", null, null), "", true),
                "remove" => RemovalPlan.Remove(facts, $"{(char)('a' + random.Next(3))}"),
                "repair" => RecoveryPlan.Repair(facts, Recovery with { Force = random.Next(2) == 0 }),
                _ => RecoveryPlan.Restore(facts, Recovery),
            };
        }
        catch (RefusalException)
        {
            return null;
        }
    }

    /// <summary>Assumes the worst: a member whose state is unknown is serving clients.</summary>
    private sealed class Model(ClusterFacts facts, string command)
    {
        private readonly HashSet<string> _serving =
        [
            .. from m in facts.Machines where IsOurs(m) && m.IsReady != Answer.No select m.Name,
            .. from other in facts.Outsiders where other.IsRunning select other.Host,
        ];

        private readonly HashSet<string> _voters =
            [.. facts.Machines.Where(IsOurs).SelectMany(m => m.RecordedMembers)];
        private readonly HashSet<MachineFacts> _running = [.. facts.Machines.Where(m => m.IsRunning)];
        private readonly HashSet<MachineFacts> _withData = [.. facts.Machines.Where(m => m.HasData)];
        private bool _isReplaced;

        private bool HasQuorum => 2 * _serving.Intersect(_voters).Count() > _voters.Count;

        public void Apply(Plan plan)
        {
            var keepsQuorum = HasQuorum && command != "restore";
            foreach (var step in plan.Steps)
            {
                Apply(step);
                Assert.True(HasQuorum || !keepsQuorum, "the majority keeps running");
            }

            var keepsCopy = _withData.Any(IsOurs) || _serving.Count > 0 || !facts.Machines.Any(IsOurs);
            Assert.True(keepsCopy || _isReplaced || command == "remove", "the data stays in use");
        }

        private static bool IsOurs(MachineFacts m) => m.HasData && (m.Data.ClusterId ?? Id) == Id;

        private void Apply(Step step)
        {
            Assert.IsNotType<Step.DeleteData>(step);
            switch (step)
            {
                case Step.Install(var installations):
                    Stop([.. installations.Select(next => next.Machine)]);
                    break;
                case Step.Stop(var machines):
                    Stop(machines);
                    break;
                case Step.Uninstall(var machines):
                    Stop(machines);
                    break;
                case Step.Start(var machines):
                    Assert.Empty(_running.Intersect(machines));
                    _running.UnionWith(machines);
                    break;
                case Step.SetAside(var machines, _):
                    Assert.Empty(_running.Intersect(machines));
                    _withData.ExceptWith(machines);
                    break;
                case Step.RemoveMember(_, var member):
                    _voters.Remove(member.Address);
                    break;
                case Step.Restart(var installations):
                    Restart([.. installations]);
                    break;
                case Step.Edit(var machines, var change):
                    // Only this setting gives a second cluster the same id.
                    Assert.All(
                        machines, m => Assert.Null(change(m, m.Settings ?? new(""))["force-new-cluster"]));
                    break;
                case Step.Create:
                    Assert.DoesNotContain(facts.Machines, m => m.HasData);
                    break;
                case Step.Restore restore:
                    Replace(facts.Source!.Data.Revision + restore.Bump);
                    break;
                case Step.Salvage salvage:
                    Assert.True(_withData.Remove(salvage.Survivor) && !_running.Contains(salvage.Survivor));
                    Replace(salvage.Survivor.Data.Revision + salvage.Bump);
                    break;
                case Step.Complete(var machines, _):
                    var ids = _withData.Intersect(machines).Select(m => m.Data.ClusterId).OfType<string>();
                    Assert.InRange(ids.Distinct().Count(), 0, 1);
                    break;
            }
        }

        private void Stop(MachineFacts[] machines)
        {
            _running.ExceptWith(machines);
            _serving.ExceptWith(machines.Select(m => m.Name));
        }

        private void Replace(long? revision)
        {
            Assert.Empty(_withData);
            Assert.Empty(_serving);
            var seen = facts.Machines.Select(m => m.Data)
                .Append(facts.Source!.Data)
                .Max(data => data.Revision);
            Assert.True(revision > seen, "the revision rises");
            _isReplaced = true;
        }

        private void Restart(List<Installation> left)
        {
            var now = facts with { Machines = [.. facts.Machines] };
            while (left.Count > 0
                && UpdatePlan.Next(now, left) is var some
                && UpdatePlan.Risks(now, some) is [])
            {
                var canSpareOne = HasQuorum && _voters.Count >= 3;
                Stop([.. some.Select(next => next.Machine)]);
                Assert.True(HasQuorum || !canSpareOne, "a restart leaves a majority");
                left.RemoveAll(some.Contains);
                foreach (var machine in some.Select(next => next.Machine))
                {
                    now.Machines[machine.Index] = machine with { IsReady = Answer.Yes };
                    _serving.Add(machine.Name);
                }
            }
        }
    }
}
