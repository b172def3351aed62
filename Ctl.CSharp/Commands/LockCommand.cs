using Google.Protobuf;
using Grpc.Core;
using Kv.Ctl.Client;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Node.Protos;
using Kv.Node.Protos.Locks;
using LockService = Kv.Node.Protos.Locks.Lock;

namespace Kv.Ctl.Commands;

internal sealed class LockCommand : CtlCommand
{
    private readonly Flag<long> _life = Flag.Number("ttl", "Seconds after which the lock is released if kvctl or its connection fails.", 10);

    public LockCommand()
        : base("lock", "Acquires a lock.", "<lockname> [-- program arguments...]") => Add(_life);

    public override string Details => """
        Without a program, the lock is held until Ctrl+C. With a program, it is held while the program
        runs, and the exit code is the program's. ETCD_LOCK_KEY and ETCD_LOCK_REV are in its environment.
        """;

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length > 0, "lock takes a lock name argument and an optional command to execute");
        using var connection = await run.ConnectAsync();
        using var stop = new StopSignal();
        await using var session = await Session.OpenAsync(connection, run.Get(_life));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop.Token, session.Lost);
        var locks = new LockService.LockClient(connection.Invoker);
        try
        {
            var request = new LockRequest { Name = RawText.Encode(run.Words[0]), Lease = session.Id };
            var held = await locks.LockAsync(request, connection.Streaming(end.Token));
            if (run.Words.Length > 1)
            {
                using var warning = session.Lost.Register(() => Console.Error.WriteLine(
                    $"Warning: the lock has expired, so another process may acquire it while {run.Words[1]} is running"));
                var code = await Subprocess.RunAsync(run.Words[1..], new Dictionary<string, string>
                {
                    ["ETCD_LOCK_KEY"] = held.Key.ToStringUtf8(),
                    ["ETCD_LOCK_REV"] = $"{held.Header.Revision}",
                }, hasInput: true);
                if (code != 0)
                {
                    throw new CtlException((ExitCode)code, $"exit status {code}");
                }

                return;
            }

            run.Print(KeyReplies.Of(await connection.ReadAsync(connection.Kv.RangeAsync, new RangeRequest { Key = held.Key })));
            await Task.Delay(Timeout.Infinite, end.Token);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
        }
        catch (RpcException problem) when (problem.StatusCode == StatusCode.Cancelled && stop.Token.IsCancellationRequested)
        {
            throw new CtlException(ExitCode.Error, "context canceled", problem);
        }
        catch (Exception problem) when (problem is not CtlException && session.Lost.IsCancellationRequested)
        {
            throw new CtlException(ExitCode.Error, "session expired");
        }
        catch (RpcException problem)
        {
            throw await connection.ExplainAsync(problem);
        }
    }
}
