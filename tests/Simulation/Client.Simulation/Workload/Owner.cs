namespace Kv.ClientSimulation;

/// <summary>Holds the lock under an owner's name. Nobody renews such a lock, so the owner relies on it for
/// its time to live, counted from the request.</summary>
internal sealed class Owner(SimClient client, string name) : Caller(client)
{
    private const int Seconds = 8;

    private TimeSpan _asked;
    private int _term;

    protected override async Task StepAsync()
    {
        var owned = new OwnerLock(new(Core, World.Lock.Bytes()), name);
        try
        {
            var note = new LockNote { MaxHolders = World.Setup.LockLimit };
            var timeout = IsLastStep ? Durations.Forever : Chance.Milliseconds(0, 8_000);
            _asked = Client.Runtime.Now;
            var claim = await owned.AcquireAsync(note, Seconds, timeout, WaitAsync, default);
            Believe(claim);
            for (var extensions = Chance.Between(0, 3); extensions > 0; extensions--)
            {
                await SleepAsync(10, 2_000);
                await TryAsync(() => GuardedWrite.RunAsync(Client, claim));
                _asked = Client.Runtime.Now;
                await TryAsync(async () => Believe(await owned.ResumeAsync(Seconds, null, null, default)));
            }

            await SleepAsync(0, IsLastStep ? 100 : Seconds * 1_000);
        }
        finally
        {
            _term++;
            // A release with an unknown outcome could still delete the key of the next acquisition.
            while (!await TryAsync(() => owned.ReleaseAsync(default)))
            {
                await SleepAsync(500, 1_000);
            }
        }
    }

    protected override bool Expects(Failure failure) => base.Expects(failure)
        || failure.Kind is FailureKind.OutcomeUnknown or FailureKind.LockLost or FailureKind.LockBusy;

    private async Task<Claim?> WaitAsync(LockWait wait)
    {
        var claim = await wait.RunAsync(default);
        _asked = Client.Runtime.Now;
        return claim;
    }

    private void Believe(Claim claim)
    {
        var term = ++_term;
        var end = _asked + TimeSpan.FromSeconds(Seconds * 0.9);
        World.Holders.Add(claim, () => term == _term && Client.Runtime.Now < end && !claim.HasEnded);
    }
}
