using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class MirrorCommand : CtlCommand
{
    /// <summary>Stays below the default limit of a request, which is 1.5 MiB.</summary>
    private const int TransactionBytes = 1 << 20;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);

    private readonly Flag<string> _prefix =
        Flag.NonEmptyText("prefix", "Copy only keys that start with this.");
    private readonly Flag<string> _destinationPrefix =
        Flag.NonEmptyText("dest-prefix", "Replace the prefix with this at the destination.");
    private readonly Flag<bool> _hasNoPrefix = Flag.Switch("no-dest-prefix", "Remove the prefix at the destination.");
    private readonly Flag<long> _revision = Flag.Number("rev", "Copy only the changes from this revision onwards.");
    private readonly Flag<long> _operations = Flag.Number("max-txn-ops", "Maximum number of operations in a transaction at the destination.", 128);
    private readonly Flag<string> _authority = Flag.Text("dest-cacert", "CA certificates to verify the destination with, in PEM.");
    private readonly Flag<string> _certificate = Flag.Text("dest-cert", "Client certificate for the destination, in PEM.");
    private readonly Flag<string> _key = Flag.Text("dest-key", "Private key of the client certificate, in PEM.");
    private readonly Flag<bool> _insecure = Flag.Switch("dest-insecure-transport", "Use plain text for a destination without a scheme, unless there is a certificate flag.", true);
    private readonly Flag<string> _user = Flag.Text("dest-user", "User at the destination, as name or name:password.");
    private readonly Flag<string> _password = Flag.Text("dest-password", "Password at the destination, if --dest-user has only the name.");

    private readonly WatchHistory _history = new();
    private long _copied;
    private long _skipped;
    private long _reportedSkips;

    public MirrorCommand()
        : base("make-mirror", "Copies keys to another cluster, and then every change.", "[options] <destination>") => Add(
            _prefix, _destinationPrefix, _hasNoPrefix, _revision, _operations, _authority, _certificate, _key, _insecure, _user, _password);

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override bool UsesSecondCluster => true;

    public override string Details => """
        Every 30 seconds, the number of copied changes is printed.
        Keys with a lease, such as those of locks, are skipped, because their copies would never expire.
        A secret ends the command with an error, because only its own cluster can decrypt it.
        """;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "make-mirror takes one destination argument");
        Invocation.Require(
            !run.Get(_hasNoPrefix) || run.Get(_destinationPrefix).Length == 0,
            "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        using var source = await run.ConnectAsync();
        var (user, password) = GlobalFlags.Login(run.Get(_user), run.Get(_password), "Destination Password: ");
        using var destination = await Connector.OpenAsync(source.Settings with
        {
            Endpoints = run.Words[0].Split(','),
            PlainLogins = GlobalFlags.PlainLoginsFor(run.Words[0].Split(',')),
            Cluster = null,
            AuthorityFile = run.Get(_authority),
            CertificateFile = run.Get(_certificate),
            KeyFile = run.Get(_key),
            IsInsecure = run.Get(_insecure),
            ServerName = "",
            User = user,
            Password = password,
            Identity = null,
            Token = "",
        });
        using var timer = new PeriodicTimer(ReportInterval);
        await await Task.WhenAny(MirrorAsync(run, source, destination), ReportAsync(run.Output, timer));
    }

    private static IEnumerable<List<RequestOp>> Split(IEnumerable<RequestOp> operations, long countMax)
    {
        var (part, bytes) = (new List<RequestOp>(), 0L);
        foreach (var operation in operations)
        {
            bytes += operation.CalculateSize();
            if (part.Count > 0 && (part.Count >= countMax || bytes > TransactionBytes))
            {
                yield return part;
                (part, bytes) = ([], operation.CalculateSize());
            }

            part.Add(operation);
        }

        if (part.Count > 0)
        {
            yield return part;
        }
    }

    private async Task ReportAsync(Out output, PeriodicTimer timer)
    {
        while (await timer.WaitForNextTickAsync())
        {
            output.Line($"{Interlocked.Read(ref _copied)}");
            output.Flush();
            ReportSkipped();
        }
    }

    private void ReportSkipped()
    {
        var count = Interlocked.Read(ref _skipped);
        if (Interlocked.Exchange(ref _reportedSkips, count) != count)
        {
            var keys = count == 1 ? "1 key" : $"{count} keys";
            Console.Error.WriteLine($"Skipped {keys} with a lease so far, because a copy would never expire");
        }
    }

    private async Task MirrorAsync(Invocation run, Connection source, Connection destination)
    {
        var revision = run.Get(_revision);
        if (revision == 0)
        {
            revision = await CopyAsync(run, source, destination) + 1;
        }

        await FollowAsync(run, source, destination, revision);
    }

    /// <summary>Copies all keys as they are at one revision, and returns that revision.</summary>
    private async Task<long> CopyAsync(Invocation run, Connection source, Connection destination)
    {
        var pager = new RangePager(source.Core, KeyRanges.OfPrefix(KvText.Encode(run.Get(_prefix))));
        while (await pager.NextAsync(CancellationToken.None) is { } page)
        {
            await WriteAsync(
                run, destination, page.Select(Wire.ToWire).Where(Admit).Select(pair => Put(run, pair)));
        }

        _history.NoteHeader(pager.Header!.ClusterId, pager.Revision);
        ReportSkipped();
        return pager.Revision;
    }

    /// <summary>Copies changes. Those of one revision are one transaction at the destination, unless it would be too large.</summary>
    private async Task FollowAsync(Invocation run, Connection source, Connection destination, long revision)
    {
        var request = KeyRanges.OfPrefix(KvText.Encode(run.Get(_prefix))).ToWatch(revision);
        using var watch = new WatchStream(source.Core, request, CancellationToken.None, _history);
        while (true)
        {
            var changes = await watch.NextChangesAsync();
            foreach (var transaction in changes.Select(Wire.ToWire).GroupBy(change => change.Kv.ModRevision))
            {
                var operations = transaction.Select(change => Translate(run, change)).OfType<RequestOp>();
                await WriteAsync(run, destination, operations);
            }

            // The periodic report has the later ones.
            if (Interlocked.Read(ref _reportedSkips) == 0)
            {
                ReportSkipped();
            }
        }
    }

    /// <summary>Returns whether a key is copied, and counts the expiring ones.</summary>
    private bool Admit(KeyValue pair)
    {
        // The user has not written this secret, so a task that fails must not end the mirror.
        if (TaskKeys.IsOutput(pair.Key.ToCore()))
        {
            return false;
        }

        if (pair.Lease == 0 || ProgramName.IsEtcdctl)
        {
            return true;
        }

        Interlocked.Increment(ref _skipped);
        return false;
    }

    /// <summary>Returns null if the destination needs no change.</summary>
    private RequestOp? Translate(Invocation run, Event change)
    {
        var isPut = change.Type == Event.Types.EventType.Put;
        if (isPut && Admit(change.Kv))
        {
            return Put(run, change.Kv);
        }

        // An existing key that gets a lease must not leave its outdated copy behind.
        return isPut && change.Kv.Version == 1
            ? null
            : new() { RequestDeleteRange = new() { Key = Rename(run, change.Kv.Key) } };
    }

    private async Task WriteAsync(Invocation run, Connection destination, IEnumerable<RequestOp> operations)
    {
        // Creating an operation may fail, which must not leave a part of a revision at the destination.
        foreach (var part in Split([.. operations], run.Get(_operations)))
        {
            await destination.WriteAsync(Rpc.Txn, new TxnRequest { Success = { part } });
            Interlocked.Add(ref _copied, part.Count);
        }
    }

    /// <exception cref="CtlException">The key is a secret.</exception>
    private RequestOp Put(Invocation run, KeyValue pair)
    {
        if (SecretValues.IsReference(pair.Value.ToCore()))
        {
            throw new CtlException(
                ExitCode.Error,
                $"the key {KeyText.Printable(pair.Key.ToCore())} is a secret, which make-mirror cannot copy: "
                + "choose a --prefix without secrets, and write them to the destination with secret put");
        }

        return new() { RequestPut = new PutRequest { Key = Rename(run, pair.Key), Value = pair.Value } };
    }

    /// <summary>Returns the key at the destination.</summary>
    private ByteString Rename(Invocation run, ByteString key)
    {
        var replacement = run.Get(_destinationPrefix);
        return run.Get(_hasNoPrefix) || replacement.Length > 0
            ? ByteString.CopyFrom([.. RawText.Encode(replacement).Span, .. key.Span[RawText.Encode(run.Get(_prefix)).Length..]])
            : key;
    }
}
