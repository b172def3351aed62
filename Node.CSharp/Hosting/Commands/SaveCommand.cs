using System.Security.Cryptography;
using Kv.Client;
using Kv.Client.Core.Host;
using Kv.Client.Core.Secrets;
using Kv.Client.Transport;
using Kv.Common.Options;
using Kv.Common.Platform;
using Kv.Node.Net;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode snapshot save</c>: downloads a snapshot from a running node. The flags have the same names as in
/// etcdctl.</summary>
internal sealed class SaveCommand
{
    private const string Summary = """
        Downloads a snapshot from a running kvnode or etcd, and saves it as a file for kvnode snapshot
        restore or etcdutl snapshot restore.
        """;

    private ClientSettings _settings = new()
    {
        Endpoints = [],
        IsCommand = true,
        Names = SettingNames.Flags with { Timeout = "--dial-timeout" },
    };

    private string _endpoint = "127.0.0.1:2379";
    private TimeSpan _timeout = TimeSpan.FromSeconds(10);
    private string _clusterKeyFile = "";
    private string _user = "";
    private string? _password;

    private CommandSyntax Syntax => new("snapshot save", Summary,
    [
        new("endpoints", "URL", "URL of one node.", text => _endpoint = CheckEndpoint(text))
        {
            Default = _endpoint,
        },
        new("cacert", "PATH", "CA certificates to verify the node with, in PEM.", text => _settings = _settings with { AuthorityFile = text }),
        new("cert", "PATH", "Client certificate, in PEM.", text => _settings = _settings with { CertificateFile = text }),
        new("key", "PATH", "Private key of the client certificate, in PEM.", text => _settings = _settings with { KeyFile = text }),
        new("insecure-skip-tls-verify", "", "Do not verify the node's certificate.",
            text => _settings = _settings with { IsUnchecked = FlagValue.Boolean(text) }),
        new(FlagTable.ClusterKeyFile, "PATH", "Cluster key, to verify the node and log in as root.", text => _clusterKeyFile = text),
        new("user", "NAME[:PASSWORD]", "User to log in as. Without a password, it is read from standard input.", text => _user = text),
        new("password", "TEXT", "Password of the user. Other users of this machine can see it.", text => _password = text),
        new("dial-timeout", "DURATION", "Time limit for connecting, logging in, and responses to pings.", text => _timeout = ParseTimeout(text))
        {
            Default = GoDuration.Show(_timeout),
        },
    ]);

    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="IOException">The download failed, or the file could not be written.</exception>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var command = new SaveCommand();
        var syntax = command.Syntax;
        if (syntax.Parse(arguments) is not { } path)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        SavedSnapshot saved;
        try
        {
            using var connection = new Connection(command.ReadSettings());
            saved = await PrivateFiles.WriteWholeAsync(path, file => DownloadAsync(connection, file));
        }
        catch (FormatException problem)
        {
            throw new IOException($"cannot get a snapshot: {problem.Message}", problem);
        }
        catch (KvException problem)
        {
            var source = command._endpoint;
            var reason = problem.Message.Replace($"{source}: ", "", StringComparison.Ordinal).Replace(source, "it", StringComparison.Ordinal);
            throw new IOException($"cannot get a snapshot from {source}: {reason}", problem);
        }

        System.Console.Out.WriteLine($"Snapshot saved at {path}");
        if (saved.DataKeys.Length > 0)
        {
            BackupSource.Warn(DataKeyFile.Notice(path, saved.DataKeys, DataKeyFile.CtlCommand));
        }

        return 0;
    }

    /// <summary>Returns the settings with which the command would connect.</summary>
    internal static ClientSettings SettingsOf(IReadOnlyList<string> arguments)
    {
        var command = new SaveCommand();
        command.Syntax.Parse(arguments);
        return command.ReadSettings();
    }

    /// <summary>Keeps the text as it was written, because only an explicit http:// allows an unencrypted
    /// password.</summary>
    private static string CheckEndpoint(string text)
    {
        if (text.Contains(',', StringComparison.Ordinal))
        {
            throw new FormatException("expected one node, because snapshots of several nodes differ");
        }

        var url = text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text;
        return Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme is "http" or "https"
            ? text
            : throw new FormatException("expected a URL such as http://127.0.0.1:2379");
    }

    private static TimeSpan ParseTimeout(string text) =>
        GoDuration.Parse(text) is { Ticks: > 0 } time
            ? Durations.Clamp(time)
            : throw new FormatException("expected a duration such as 30s");

    private static async Task<SavedSnapshot> DownloadAsync(Connection connection, FileStream file)
    {
        try
        {
            return await SnapshotDownload.RunAsync(connection, file, Timeout.InfiniteTimeSpan);
        }
        catch (KvException problem) when (file.Length == 0 && !problem.Message.StartsWith("etcdserver: ", StringComparison.Ordinal))
        {
            var url = connection.Endpoints[0].Url;
            if (await GatewayDownload.TryAsync(connection.Settings, url, file) is { } saved)
            {
                return saved;
            }

            throw;
        }
    }

    private ClientSettings ReadSettings()
    {
        var (user, password) = _password is not null || _user.Length == 0 ? (_user, _password ?? "")
            : _user.Split(':', 2) is [var name, var given] ? (name, given)
            : (_user, System.Console.IsInputRedirected ? System.Console.ReadLine() ?? "" : HiddenInput.Read("Password: "));
        var hasScheme = _endpoint.Contains("://", StringComparison.Ordinal);
        var url = new Uri(hasScheme ? _endpoint : "http://" + _endpoint);
        var scheme = hasScheme ? url.Scheme + "://" : "";
        _endpoint = $"{(_clusterKeyFile.Length > 0 ? "https://" : scheme)}{url.Host}:{url.Port}";
        var settings = _settings with
        {
            Endpoints = [_endpoint],
            PlainLogins = ClientSettings.PlainLoginsFor([_endpoint]),
            User = user,
            Password = password,
            DialTimeout = _timeout,
            CommandTimeout = _timeout,
            KeepAliveTimeout = _timeout,
        };
        if (_clusterKeyFile.Length == 0)
        {
            return settings;
        }

        var clusterKey = ClusterKey.Read(_clusterKeyFile);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return settings with
        {
            Authorities = [.. clusterKey.ClientAuthorities],
            Certificate = clusterKey.Pairs[0].Client.Issue("root", key, CertificateValidator.ClientUsage, [], DateTimeOffset.UtcNow, TimeSpan.FromDays(1)),
        };
    }
}
