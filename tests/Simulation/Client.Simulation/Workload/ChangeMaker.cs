namespace Kv.ClientSimulation;

/// <summary>Writes changes, which the client repeats after a lost response.</summary>
internal sealed class ChangeMaker(SimClient client) : Caller(client)
{
    protected override async Task StepAsync()
    {
        var put = World.Writes.NewPut(World.PickKey());
        var stored = await new KeyReader(Core, default).ReadKeysAsync([put.Key]);
        var after = new KeyValue { Key = put.Key, Value = put.Value };
        var change = new KeyChange([new(stored.FirstOrDefault(), after)])
        {
            IsUnconditional = IsLastStep || Chance.Percent(50),
        };
        var writer = new ChangeWriter(Core, maySplit: false);
        await World.Writes.TrackAsync(put, () => writer.WriteAsync(change, default));
    }

    protected override bool Expects(Failure failure) => base.Expects(failure)
        || failure.Kind is FailureKind.OutcomeUnknown or FailureKind.Conflict
        || (failure.Kind == FailureKind.WrongCluster && World.Clusters.Count > 1);
}
