using System.Text.Json;
using Kv.Common.Options;
using Kv.Core.Auth;
using Kv.Node.Api.Auth;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Requests;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode init</c>: creates a cluster from nodes that were started with --join.</summary>
internal sealed class InitCommand
{
    public const string Name = "init";

    private const string Summary = """
        Creates a cluster from nodes that were started with --join, and waits until all of them serve
        clients. HOSTS is the same list as in --join. A cluster is created only if all hosts respond and
        have no data, so the command is safe to repeat. The password of the user root is read from
        --password-file, the terminal, or as one line from standard input.
        With --snapshot or --from, the cluster starts with the saved keys and users instead. The node whose
        name comes first reads them, so paths other than --data-key-file refer to its machine. The
        command then fails if the cluster already exists.
        """;

    private readonly BackupSource _backup = new();
    private readonly DataKeyFlags _dataKeys = new();
    private NodeOptions _options = new() { Name = Name };
    private TlsOptions _tls = new();
    private TimeSpan _timeout = TimeSpan.FromMinutes(5);
    private string _passwordFile = "";
    private string _snapshot = "";
    private long? _bump;
    private bool _allowsOpen;
    private bool _isJson;
    private string? _restored;

    private InitCommand()
    {
    }

    private TextWriter Progress => _isJson ? TextWriter.Null : System.Console.Out;

    private bool Restores => _snapshot.Length > 0 || _backup.IsGiven;

    /// <exception cref="OptionsException">The arguments are invalid, or the cluster did not become ready.</exception>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var command = new InitCommand();
        var syntax = command.Syntax();
        if (syntax.Parse(arguments) is not { } hosts)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        command.CheckFlags();
        await command.InitAsync(ParseHosts(hosts));
        return 0;
    }

    private static IReadOnlyList<Uri> ParseHosts(string text)
    {
        try
        {
            return HostList.Parse(text);
        }
        catch (FormatException problem)
        {
            throw new OptionsException(problem.Message);
        }
    }

    private CommandSyntax Syntax() => new(Name, Summary,
    [
        new("cluster-key-file", "PATH", "The cluster key of the nodes.", text => _options = _options with { ClusterKeyFile = text }),
        new("peer-cert-file", "PATH", "Without a cluster key: a certificate that the peer ports accept.", text => _tls = _tls with { CertFile = text }),
        new("peer-key-file", "PATH", "Private key of this certificate.", text => _tls = _tls with { KeyFile = text }),
        new("peer-trusted-ca-file", "PATH", "CA certificates to verify the peer ports with.", text => _tls = _tls with { TrustedCaFile = text }),
        new("password-file", "PATH", "File whose only line is the password of root.", text => _passwordFile = FlagValue.NonEmpty(text)),
        new("bcrypt-cost", "N", "Cost of hashing the password, like the node's flag.",
            text => _options = _options with { BcryptCost = (int)FlagValue.Integer(text, 4, 31) })
        {
            Default = $"{_options.BcryptCost}",
        },
        new("timeout", "TIME", "How long to wait; 0: no limit.", text => _timeout = GoDuration.Parse(text)) { Default = GoDuration.Show(_timeout) },
        new("snapshot", "FILE", "Restore this snapshot.", text => _snapshot = FlagValue.NonEmpty(text)),
        new("from", "DIR|s3://BUCKET/PREFIX", "Restore this backup.", text => _backup.From = FlagValue.NonEmpty(text)),
        .. _backup.PointFlags,
        .. _dataKeys.Flags,
        new("bump-revision", "N",
            "Increase the restored revision by N, and compact the history; 0: keep both.",
            text => _bump = FlagValue.Integer(text, 0, RestoreCommand.BumpMax))
        {
            Default = "beyond all earlier revisions",
        },
        new("allow-open", "", "Also restore data in which authentication is disabled.",
            text => _allowsOpen = FlagValue.Boolean(text)),
        CommandFlag.WriteOut(isJson => _isJson = isJson),
    ])
    {
        Operand = "host,...",
    };

    private void CheckFlags()
    {
        _backup.CheckFlags();
        var files = new[] { _tls.CertFile, _tls.KeyFile, _tls.TrustedCaFile }.Count(file => file.Length > 0);
        var problem = files is 1 or 2 || (files == 0 && _options.ClusterKeyFile.Length == 0)
                ? "kvnode init needs --cluster-key-file, or --peer-cert-file, --peer-key-file and --peer-trusted-ca-file"
            : _snapshot.Length > 0 && _backup.IsGiven ? "--snapshot and --from cannot be used together"
            : _backup.HasFlags && !_backup.IsGiven ? "--allow-partial, --at, --revision and --backup-key-file require --from"
            : _bump > 0 && !Restores ? "--bump-revision requires --snapshot or --from"
            : _passwordFile.Length > 0 && Restores ? "--password-file cannot be used with --snapshot or --from: the saved users are restored"
            : _timeout < TimeSpan.Zero || _timeout > TimeSpan.FromDays(24) ? "--timeout must be between 0 and 24 days"
            : null;
        if (problem is not null)
        {
            throw new OptionsException(problem);
        }

        if (_dataKeys.IsGiven && !Restores)
        {
            throw new OptionsException($"{DataKeyFlags.Names} require --snapshot or --from");
        }
    }

    private async Task InitAsync(IReadOnlyList<Uri> hosts)
    {
        var password = _passwordFile.Length > 0 ? SecretInput.ReadLine(File.OpenRead(_passwordFile), _passwordFile) : null;
        var hash = password is null ? null : Hash(password);
        var keys = _dataKeys.Read();
        var source = _backup.ToSource(_snapshot, _bump) with
        {
            AllowsOpen = _allowsOpen,
            DataKeys = [.. keys.Given],
            WithoutSecrets = keys.AllowsLoss,
        };
        var tls = TlsSource.OfPeers((_options with { PeerTls = _tls }).WithClusterKey(), NullLogger.Instance);
        using var peers = new PeerClient(new PeerOptions { MemberId = 0, ClusterId = 0, Tls = tls });
        using var limit = new CancellationTokenSource(_timeout > TimeSpan.Zero ? _timeout : Timeout.InfiniteTimeSpan);
        var isRequested = false;
        var init = new ClusterInit(hosts, peers, () =>
        {
            isRequested = true;
            return Restores
                ? new(Restore: source)
                : new(PasswordHash: hash ?? Hash(password = SecretInput.ReadNewPassword(Names.RootUser)));
        });
        var member = await WaitAsync(init, limit.Token);
        if (Restores && !isRequested)
        {
            throw new OptionsException(
                $"the cluster {member.ClusterId:x} already exists, so nothing was restored; to replace it, "
                + "stop all nodes, move their data directories away, and start them again");
        }

        if (_isJson)
        {
            var report = new InitReport($"{member.ClusterId:x}", member.Voters, _restored);
            System.Console.Out.WriteLine(JsonSerializer.Serialize(report, CheckJson.Default.InitReport));
        }

        if (Restores && _restored is null)
        {
            BackupSource.Warn(
                "the node did not report what it restored: "
                + "check its log for the time, the revision and warnings");
        }

        if (!member.RequiresLogin)
        {
            System.Console.Error.WriteLine("kvnode: warning: authentication is disabled in this cluster: add the user root, and run \"kvctl auth enable\"");
        }
        else if (!Restores && (password is not null || System.Console.IsInputRedirected))
        {
            // Not an error: the chart repeats the command with the first password, which may have been changed since.
            // Standard input is not read just for this, because it may be the rest of the calling script.
            var stored = password is null ? null
                : (await peers.AskAsync(new(0, hosts), PeerCatalog.RootPasswordHash, NoQuery.Value, CancellationToken.None)).Value;
            if (stored is null ? !isRequested : !Passwords.Verify(password!, stored))
            {
                System.Console.Error.WriteLine(
                    $"kvnode: warning: the cluster already exists, and root {(stored is null ? "keeps its" : "has a different")} password: "
                    + "change it with \"kvctl user passwd root\"");
            }
        }
    }

    private async Task<MemberStatus> WaitAsync(ClusterInit init, CancellationToken limit)
    {
        string[] last = ["no response yet"];
        try
        {
            while (true)
            {
                var progress = await init.StepAsync(limit);
                if (progress.Restored is { } restored)
                {
                    Array.ForEach(restored.Warnings, warning => BackupSource.Warn(WaitLog.Printable(warning)));
                    Progress.WriteLine($"restored {WaitLog.Printable(restored.Summary)}");
                    _restored = restored.Summary;
                }

                foreach (var line in progress.Lines.Except(last))
                {
                    Progress.WriteLine(WaitLog.Printable(line));
                }

                last = progress.Lines;
                if (progress.Ready is { } member)
                {
                    return member;
                }

                await Task.Delay(Joiner.RetryInterval / 2, limit);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new OptionsException(
                $"the cluster is not ready after {GoDuration.Show(_timeout)} ({WaitLog.Printable(string.Join("; ", last))}); the command is safe to repeat");
        }
    }

    private string Hash(string password) => SecretInput.Hash(password, _options.BcryptCost);
}
