using Google.Protobuf;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class LockCommand : CtlCommand
{
    private readonly Flag<long> _life = Flag.Number("ttl", "Seconds after which the lock is released if kvctl or its connection fails.", 10);
    private readonly Flag<string> _reason = Flag.Text("reason", "Why you need the lock, for those who wait.");

    public LockCommand()
        : base("lock", "Acquires a lock.", "<lockname> [-- program arguments...]") => Add(_life, _reason);

    public override string Details => """
        Without a program, the lock is held until Ctrl+C. With a program, it is held while the program
        runs, and the exit code is the program's. ETCD_LOCK_KEY and ETCD_LOCK_REV are in its environment.
        The program reads kvctl's standard input.
        If the lock is lost, the program gets SIGTERM (on Windows, it is killed), and the exit code is 1.
        """;

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length > 0, "lock takes a lock name argument and an optional command to execute");
        using var connection = await run.ConnectAsync();
        using var stop = new StopSignal();
        await using var lease = await LeaseKeeper.GrantAsync(connection, run.Get(_life), CancellationToken.None);
        var claim = new Claim(connection, lease, RawText.Encode(run.Words[0]));
        var isHeld = false;
        try
        {
            var holder = new KvLockHolder { Reason = run.Get(_reason) };
            var held = await claim.AcquireAsync(holder.ToValue(), stop.Token) ?? throw Expired();
            isHeld = true;
            if (run.Words.Length > 1)
            {
                await RunProgramAsync(run.Words[1..], claim, held.Header.Revision);
                return;
            }

            // Scripts expect etcdctl's output, which has no value.
            held.Kvs[0].Value = ByteString.Empty;
            run.Print(KeyReplies.Of(held));
            await claim.WhenLostAsync(stop.Token);
            throw Expired();
        }
        catch (OperationCanceledException problem) when (stop.Token.IsCancellationRequested)
        {
            if (!isHeld)
            {
                throw new CtlException(ExitCode.Error, "context canceled", problem);
            }
        }
    }

    private static CtlException Expired() => new(ExitCode.Error, "session expired");

    private static async Task RunProgramAsync(string[] program, Claim claim, long revision)
    {
        using var end = new CancellationTokenSource();
        var running = Subprocess.RunAsync(program, new Dictionary<string, string>
        {
            ["ETCD_LOCK_KEY"] = claim.Key.ToStringUtf8(),
            ["ETCD_LOCK_REV"] = $"{revision}",
        }, hasInput: true, end.Token);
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
        if (isLost || !await claim.ExistsAsync())
        {
            throw new CtlException(ExitCode.Error, $"the lock was lost while {program[0]} was running");
        }

        if (code != 0)
        {
            throw new CtlException((ExitCode)code, $"exit status {code}");
        }
    }
}
