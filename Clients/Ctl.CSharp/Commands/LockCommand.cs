using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Ctl.Supervision;

namespace Kv.Ctl.Commands;

internal sealed class LockCommand : CtlCommand
{
    private readonly Flag<long> _life = Flag.Number("ttl", "Seconds after which the lock is released if kvctl or its connection fails.", 10);
    private readonly Flag<string> _reason = Flag.Text("reason", "Why you need the lock, for those who wait.");
    private readonly Flag<long> _limit =
        Flag.Number("max-holders", "Number of clients that may hold the lock at the same time.", 1);

    private readonly Flag<bool> _list =
        Flag.Switch("list", "Print the holders and waiters of a lock or election instead.");

    private readonly Flag<string> _owner =
        Flag.Text("owner", "Keep the lock under this name for --ttl seconds, and exit.");

    private readonly Flag<bool> _noExpiry =
        Flag.Switch("no-expiry", "Keep the lock of --owner until it is released, instead of for --ttl.");

    private readonly Flag<bool> _resume =
        Flag.Switch("resume", "Extend the lock of --owner, and fail if the owner no longer holds it.");

    private readonly Flag<bool> _release =
        Flag.Switch("release", "Release the lock of --owner, and fail if the owner has lost it.");

    public LockCommand()
        : base("lock", "Acquires a lock.", "<lockname> [-- program arguments...]") =>
        Add(_life, _reason, _limit, _list, _owner, _noExpiry, _resume, _release);

    public override string Details => """
        Without a program, the lock is held until Ctrl+C. With a program, it is held while the program
        runs, and the exit code is the program's. ETCD_LOCK_KEY and ETCD_LOCK_REV are in its environment.
        The program reads kvctl's standard input.
        If the lock is lost, the program and all processes that it has started are ended, and the exit code
        is 1. On Linux, they get SIGTERM first. On Linux and Windows, they also end when kvctl is killed.
        With --owner, nothing renews the lock. Any client can resume or release it under the owner's name.
        """;

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length > 0, "lock takes a lock name argument and an optional command to execute");
        var name = KvText.Encode(run.Words[0]);
        var options = ReadOptions(run);
        await (run.Get(_list) ? ListAsync(run, name)
            : _owner.IsGiven(run.Parsed) ? ActForOwnerAsync(run, name, options)
            : HoldAsync(run, name, options));
    }

    /// <summary>Waits for a lock, runs an action and releases the lock. Like etcdctl, a waiter that loses
    /// its place does not join the queue again.</summary>
    public static async Task HoldAsync(
        LockQueue queue, byte[] value, long seconds, CtlException expired, Func<Claim, Task> act,
        CancellationToken stop)
    {
        Claim claim;
        try
        {
            var wait = new LockWait(queue, value, seconds, Durations.Forever) { Rejoins = Rejoin.Never };
            claim = (await wait.RunAsync(stop))!;
        }
        catch (KvLockLostException)
        {
            throw expired;
        }

        try
        {
            await act(claim);
        }
        finally
        {
            await claim.ReleaseAsync(queue.Client.Options.Timeout);
        }
    }

    public static RangeResponse ResponseOf(Claim claim) =>
        new() { Header = claim.Header.ToWire(), Kvs = { claim.Row.ToWire() }, Count = 1 };

    private static async Task ListAsync(Invocation run, byte[] name)
    {
        using var connection = await run.ConnectAsync();
        var state = await new LockQueue(connection.Core, name).ReadAsync(CancellationToken.None);
        run.Print(LockReplies.Of(state));
        connection.Blockers.NoteQuery(state);
    }

    /// <exception cref="CtlException">The flags do not fit together.</exception>
    private KvLockOptions ReadOptions(Invocation run)
    {
        var (hasOwner, lists) = (_owner.IsGiven(run.Parsed), run.Get(_list));
        var (resumes, releases) = (run.Get(_resume), run.Get(_release));
        Invocation.Require(
            run.Get(_limit) is >= 1 and <= LockNote.HoldersMax,
            $"--max-holders must be between 1 and {LockNote.HoldersMax}");
        Invocation.Require(
            !hasOwner || run.Get(_owner).Length is >= 1 and <= LockNote.LengthMax,
            $"--owner must have between 1 and {LockNote.LengthMax} characters");
        Invocation.Require(hasOwner || !(resumes || releases), "--resume and --release need --owner");
        Invocation.Require(!(resumes && releases), "--resume and --release cannot be used together");
        Invocation.Require(!(lists && hasOwner), "--list and --owner cannot be used together");
        Invocation.Require(
            run.Words.Length == 1 || !(lists || hasOwner), "--list and --owner take no program to execute");
        Invocation.Require(
            !run.Get(_noExpiry) || (hasOwner && !_life.IsGiven(run.Parsed)),
            "--no-expiry needs --owner, and cannot be used with --ttl");
        Invocation.Require(
            !hasOwner || releases || run.Get(_noExpiry) || (_life.IsGiven(run.Parsed) && run.Get(_life) > 0),
            "--owner needs --ttl, the number of seconds for which the lock lasts, or --no-expiry");
        Invocation.Require(
            !(lists || hasOwner) || run.Format is not (OutputFormat.Fields or OutputFormat.Protobuf),
            "--list and --owner support only the output formats simple, table and json");
        return new()
        {
            MaxHolders = _limit.IsGiven(run.Parsed) ? (int)run.Get(_limit) : null,
            Holder = new() { Reason = run.Get(_reason) },
        };
    }

    private async Task ActForOwnerAsync(Invocation run, byte[] name, KvLockOptions options)
    {
        using var connection = await run.ConnectAsync();
        using var stop = new StopSignal();
        var owned = new OwnerLock(new(connection.Core, name), run.Get(_owner));
        var note = options.Holder!.ToNote(options.MaxHolders);
        var seconds = run.Get(_noExpiry) ? OwnerLock.NoExpirySeconds : run.Get(_life);
        try
        {
            if (!run.Get(_release))
            {
                run.Print(LockReplies.Of(await KvOwnedLock.OfAsync(run.Get(_resume)
                    ? owned.ResumeAsync(seconds, options.MaxHolders, options.Holder.Reason, stop.Token)
                    : owned.AcquireAsync(
                        note, seconds, Durations.Forever, wait => wait.RunAsync(stop.Token), stop.Token))));
            }
            else
            {
                await owned.ReleaseAsync(stop.Token);
            }
        }
        catch (OperationCanceledException problem) when (stop.Token.IsCancellationRequested)
        {
            throw Canceled(problem);
        }
    }

    private async Task HoldAsync(Invocation run, byte[] name, KvLockOptions options)
    {
        using var connection = await run.ConnectAsync();
        using var stop = new StopSignal();
        var note = options.Holder!.ToNote(options.MaxHolders).ToBytes();
        var (expired, isHeld) = (new CtlException(ExitCode.Error, "session expired"), false);
        try
        {
            await HoldAsync(new(connection.Core, name), note, run.Get(_life), expired, UseAsync, stop.Token);
        }
        catch (OperationCanceledException problem) when (stop.Token.IsCancellationRequested)
        {
            if (!isHeld)
            {
                throw Canceled(problem);
            }
        }

        async Task UseAsync(Claim claim)
        {
            isHeld = true;
            if (run.Words.Length > 1)
            {
                await RunProgramAsync(run.Words[1..], claim);
                return;
            }

            // Scripts expect etcdctl's output, which has no value.
            var held = ResponseOf(claim);
            held.Kvs[0].Value = ByteString.Empty;
            run.Print(KeyReplies.Of(held));
            await claim.WhenLostAsync(stop.Token);
            throw expired;
        }
    }

    private static CtlException Canceled(Exception cause) => new(ExitCode.Error, "context canceled", cause);

    private static async Task RunProgramAsync(string[] program, Claim claim)
    {
        using var end = new CancellationTokenSource();
        var variables = new Dictionary<string, string?>
        {
            ["ETCD_LOCK_KEY"] = claim.Row.Key.ToWire().ToStringUtf8(),
            ["ETCD_LOCK_REV"] = $"{claim.Header.Revision}",
        };
        var running = Supervisor.RunAsync(
            new(program, variables) { Grace = Supervisor.GraceOf(claim) }, end.Token, CancellationToken.None);
        var lost = claim.WhenLostAsync(end.Token);
        var isLost = await Task.WhenAny(running, lost) == lost;
        await end.CancelAsync();
        if (isLost)
        {
            await Console.Error.WriteLineAsync($"Warning: another process may acquire the lock; stopping {program[0]}");
            await Task.WhenAll(running, lost);
        }

        var code = await running;
        // The watch may not have reported a recent deletion yet.
        if (isLost || !await claim.ConfirmAsync())
        {
            throw new CtlException(ExitCode.Error, $"the lock was lost while {program[0]} was running");
        }

        if (code != 0)
        {
            throw new CtlException((ExitCode)code, $"exit status {code}");
        }
    }
}
