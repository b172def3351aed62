namespace Kv.ClientSimulation;

/// <summary>Waits for the lock or the election, holds it for a while, and releases it.</summary>
internal sealed class Locker(SimClient client, bool isElection) : Caller(client)
{
    protected override async Task StepAsync()
    {
        var seconds = Chance.Between(2, 5);
        var note = new LockNote { User = Client.Name, MaxHolders = World.Setup.LockLimit };
        var queue = new LockQueue(Core, (isElection ? World.Election : World.Lock).Bytes());
        var timeout = Chance.Pick([TimeSpan.Zero, Chance.Milliseconds(1, 5_000), Durations.Forever]);
        var value = isElection ? Client.Name.Bytes() : note.ToBytes();
        var wait = new LockWait(queue, value, seconds, IsLastStep ? Durations.Forever : timeout)
        {
            IsElection = isElection,
            Rejoins = Chance.Pick(Enum.GetValues<Rejoin>()),
        };
        if (await wait.RunAsync(default) is not { } claim)
        {
            return;
        }

        World.Holders.Add(claim, () => !claim.HasEnded);
        _ = Client.Runtime.Run(() => TryAsync(() => claim.WhenLostAsync(default)));
        try
        {
            await HoldAsync(claim, Chance.Milliseconds(0, Chance.Pick([300, seconds * 3_000])));
        }
        finally
        {
            await claim.ReleaseAsync(Core.Options.FailoverTimeout);
        }
    }

    protected override bool Expects(Failure failure) => base.Expects(failure)
        || failure.Kind is FailureKind.OutcomeUnknown or FailureKind.LockLost;

    private async Task HoldAsync(Claim claim, TimeSpan time)
    {
        var limit = new Deadline(Client.Runtime, time);
        var writes = Chance.Percent(50);
        do
        {
            await SleepAsync(10, 1_500);
            // The write also follows a loss, like that of a program that has not checked its lock in time.
            if (writes)
            {
                await GuardedWrite.RunAsync(Client, claim);
            }
        }
        while (!claim.HasEnded && (!limit.IsOver || MustNoticeRemoval(claim)));

        if (IsLastStep && claim.HasEnded)
        {
            World.Loop.Fail("progress", $"{this} has lost its lock without faults");
        }
    }

    /// <summary>A restore may bring a removed key back.</summary>
    private bool MustNoticeRemoval(Claim claim) =>
        World.Holders.WasRemoved(claim) && World.Clusters.Count == 1;
}
