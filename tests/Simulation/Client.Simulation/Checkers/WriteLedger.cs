namespace Kv.ClientSimulation;

/// <summary>Checks that a write is applied at most once in all clusters together, and that its reported
/// outcome is true. Each write has its own value.</summary>
internal sealed class WriteLedger(World world)
{
    private readonly Dictionary<string, Write> _writes = [];

    /// <param name="guard">The claim that must hold its lock when the write is applied.</param>
    public PutRequest NewPut(byte[] key, Claim? guard = null)
    {
        var value = $"w{_writes.Count}";
        _writes[value] = new(guard);
        return new() { Key = key, Value = value.Bytes() };
    }

    /// <summary>Runs the call that sends a write, and records what it reports.</summary>
    public async Task TrackAsync(PutRequest put, Func<Task> send)
    {
        var write = _writes[put.Value.Text()];
        try
        {
            await send();
        }
        catch (Exception problem)
            when (problem.AsFailure() is { Kind: not FailureKind.OutcomeUnknown } failure)
        {
            write.Denial = failure.Kind;
            Check(put, write);
            throw;
        }

        if (write.Applications == 0)
        {
            world.Loop.Fail("write-outcome", $"{put.Value.Text()} has succeeded, but was not applied");
        }
    }

    public void NoteApplied(PutRequest put, Cluster cluster)
    {
        if (!_writes.TryGetValue(put.Value.Text(), out var write))
        {
            return;
        }

        write.Applications++;
        if (write.Guard is { } claim)
        {
            world.Holders.CheckGuardedWrite(claim, cluster);
        }

        Check(put, write);
    }

    private void Check(PutRequest put, Write write)
    {
        if (write.Applications > 1)
        {
            world.Loop.Fail("write-once", $"{put.Value.Text()} was applied twice");
        }

        if (write is { Applications: > 0, Denial: { } kind })
        {
            world.Loop.Fail("write-outcome", $"{put.Value.Text()} was applied, but was reported as {kind}");
        }
    }

    private sealed class Write(Claim? guard)
    {
        public Claim? Guard => guard;

        public int Applications { get; set; }

        /// <summary>The error that has promised that nothing changed.</summary>
        public FailureKind? Denial { get; set; }
    }
}
