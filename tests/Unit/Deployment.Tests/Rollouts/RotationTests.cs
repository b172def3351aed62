namespace Deployment.Tests.Rollouts;

public sealed class RotationTests : RolloutTestBase
{
    private const string Copies = "SetKey a; SetKey b; SetKey c";
    private const string Loads = "load a; load b; load c";
    private const string NextStep = $"NextKey a; {Copies}; {Loads}";
    private const string End = "EndRotation a; EndRotation b; EndRotation c";

    public RotationTests() => Cluster.OnPause = LoadOneKey;

    private string History => Cluster.History("Key", "load", "EndRotation");

    [Fact]
    public void A_step_begins_only_after_all_members_have_loaded_the_previous_key()
    {
        Rotate("drop");
        Assert.Equal($"{NextStep}; {NextStep}; {NextStep}; {End}", History);
        Assert.Equal(FakeKeys.After("drop"), File.ReadAllBytes(Cluster.Record.AuthorityFile));
    }

    [Fact]
    public void A_rotation_that_stops_after_the_first_step_gives_the_clients_both_authorities()
    {
        Rotate("add");
        Assert.Equal(NextStep, History);
        Assert.Equal(FakeKeys.After("add"), File.ReadAllBytes(Cluster.Record.AuthorityFile));
    }

    [Fact]
    public void A_member_that_does_not_load_its_key_stops_the_rotation_and_a_second_run_continues_it()
    {
        (Cluster.WaitsForever, Cluster.OnPause) = (false, () => { });
        Cluster["a"].LoadedKey = Cluster["b"].LoadedKey = FakeKeys.After("add");
        var refusal = Assert.Throws<RefusalException>(() => Rotate("drop"));
        Assert.StartsWith("c: the member has not loaded the key.", refusal.Message);
        Assert.Equal($"NextKey a; {Copies}", History);

        Cluster.Events.Clear();
        (Cluster.WaitsForever, Cluster.OnPause) = (true, LoadOneKey);
        Rotate("drop");
        Assert.Equal($"{Copies}; load c; {NextStep}; {NextStep}; {End}", History);
    }

    private void Rotate(string until) => Cluster.Run("abc", facts => KeyPlan.For(facts, until));

    private void LoadOneKey()
    {
        var machine = Cluster.Members.First(m => !m.LoadedKey.SequenceEqual(m.Key));
        machine.LoadedKey = machine.Key;
        Cluster.Events.Enqueue($"load {machine.Name}");
    }
}
