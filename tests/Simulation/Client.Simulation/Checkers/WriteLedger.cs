namespace Kv.ClientSimulation;

/// <summary>Checks that a write is applied at most once in all clusters together, and that its reported
/// outcome is true. A put is recognized by its value, and a delete by the object of its request.</summary>
internal sealed class WriteLedger(World world)
{
    private readonly Dictionary<string, Write> _puts = [];
    private readonly Dictionary<IWrite, Write> _deletes = new(ReferenceEqualityComparer.Instance);

    /// <param name="guard">The claim that must hold its lock when the write is applied.</param>
    public PutRequest NewPut(byte[] key, Claim? guard = null)
    {
        var value = $"w{_puts.Count}";
        _puts[value] = new(value, guard);
        return new() { Key = key, Value = value.Bytes() };
    }

    /// <inheritdoc cref="NewPut"/>
    public DeleteRangeRequest NewDelete(byte[] key, Claim guard)
    {
        var delete = new DeleteRangeRequest { Key = key };
        _deletes[delete] = new($"the delete of {key.Text()}", guard);
        return delete;
    }

    public Task TrackAsync(PutRequest put, Func<Task> send) => TrackAsync([put], send);

    /// <summary>Runs the call that sends some writes, and records what it reports.</summary>
    public async Task TrackAsync(IWrite[] requests, Func<Task> send)
    {
        var writes = Array.ConvertAll(requests, request => Find(request)!);
        try
        {
            await send();
        }
        catch (Exception problem)
            when (problem.AsFailure() is { Kind: not FailureKind.OutcomeUnknown } failure)
        {
            foreach (var write in writes)
            {
                write.Denial = failure.Kind;
                Check(write);
            }

            throw;
        }

        if (Array.Find(writes, write => write.Applications == 0) is { } missing)
        {
            world.Loop.Fail("write-outcome", $"{missing.Name} has succeeded, but was not applied");
        }
    }

    public void NoteApplied(IWrite request, Cluster cluster)
    {
        if (Find(request) is not { } write)
        {
            return;
        }

        write.Applications++;
        if (write.Guard is { } claim)
        {
            world.Holders.CheckGuardedWrite(claim, cluster);
        }

        Check(write);
    }

    private Write? Find(IWrite request) => request is PutRequest put
        ? _puts.GetValueOrDefault(put.Value.Text())
        : _deletes.GetValueOrDefault(request);

    private void Check(Write write)
    {
        if (write.Applications > 1)
        {
            world.Loop.Fail("write-once", $"{write.Name} was applied twice");
        }

        if (write is { Applications: > 0, Denial: { } kind })
        {
            world.Loop.Fail("write-outcome", $"{write.Name} was applied, but was reported as {kind}");
        }
    }

    private sealed class Write(string name, Claim? guard)
    {
        public string Name => name;

        public Claim? Guard => guard;

        public int Applications { get; set; }

        /// <summary>The error that has promised that nothing changed.</summary>
        public FailureKind? Denial { get; set; }
    }
}
