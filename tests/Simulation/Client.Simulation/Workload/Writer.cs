namespace Kv.ClientSimulation;

/// <summary>Puts and deletes keys, alone and in transactions.</summary>
internal sealed class Writer(SimClient client) : Caller(client)
{
    protected override Task StepAsync()
    {
        var key = World.PickKey();
        if (Chance.Percent(20))
        {
            return Core.SendAsync(new DeleteRangeRequest { Key = key }, default);
        }

        var (put, other) = (World.Writes.NewPut(key), World.PickKey());
        if (Chance.Percent(60) || other.SequenceEqual(key))
        {
            return World.Writes.TrackAsync(put, () => Core.SendAsync(put, default));
        }

        var delete = new RequestOp { DeleteRange = new() { Key = other } };
        var both = new TxnRequest { Success = [new() { Put = put }, delete] };
        return World.Writes.TrackAsync(put, () => Core.SendAsync(both, default));
    }

    protected override bool Expects(Failure failure) => base.Expects(failure)
        || failure.Kind == FailureKind.OutcomeUnknown
        || failure.Message == RefusalException.Overloaded.Message;
}
