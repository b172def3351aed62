using Harness;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Xunit;

namespace Differential.Log;

/// <summary>Applies the log of a real etcd to the core, and compares the state at every mark with that of etcd.</summary>
[Trait("Tier", "ci")]
public sealed class EtcdLogTests
{
    private const int Steps = 600;

    [Theory]
    [InlineData("3.5")]
    [InlineData("3.4")]
    public async Task Its_log_has_the_same_result_here(string release)
    {
        using var run = await LogRun.PlayAsync(release, seed: 1, Steps);
        Assert.StartsWith(release, run.Release, StringComparison.Ordinal);
        var difference = Replay.Difference(run.Log);
        Assert.True(difference.Length == 0, difference);
    }

    /// <summary>These logs also have both alarms, learners, lease checkpoints, a downgrade, and members upgraded from 3.5.</summary>
    [Theory]
    [InlineData("3.6.14", "one")]
    [InlineData("3.6.14", "three")]
    [InlineData("3.6.14", "upgraded")]
    [InlineData("3.6.14", "refused-reads")]
    [InlineData("3.7.1", "one")]
    [InlineData("3.7.1", "three")]
    [InlineData("3.7.1", "upgraded")]
    [InlineData("3.7.1", "refused-reads")]
    public void A_recorded_log_has_the_same_result_here(string release, string set)
    {
        var difference = Replay.Difference(RecordedLog.Read(release, set, wasAsked: set == "one"));
        Assert.True(difference.Length == 0, difference);
    }

    /// <summary>The recording names the error of each transaction.</summary>
    [Theory]
    [InlineData("3.6.14")]
    [InlineData("3.7.1")]
    public void A_transaction_is_refused_for_the_reason_that_etcd_names(string release)
    {
        var outcomes = new List<Outcome>();
        // The members were asked in turn, and none of them has the resulting state.
        Replay.Difference(RecordedLog.Read(release, "refused-reads", wasAsked: true) with { Marks = [] }, outcomes);
        var steps = new RecordedEtcd(release, "refused-reads").ReadExpected().GetProperty("steps").EnumerateArray().ToArray();
        Assert.Equal(22, steps.Length);
        Assert.All(steps, step =>
        {
            var index = step.GetProperty("after").GetProperty("e1")[0].GetUInt64();
            var error = outcomes.Single(outcome => outcome.Index == index).Error switch
            {
                StoreError.None => null,
                StoreError.Compacted => "etcdserver: mvcc: required revision has been compacted",
                StoreError.FutureRevision => "etcdserver: mvcc: required revision is a future revision",
                StoreError.LeaseNotFound => "etcdserver: requested lease not found",
                var other => other.ToString(),
            };
            Assert.Equal(step.GetProperty("error").GetString(), error);
        });
    }
}
