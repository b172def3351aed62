using System.CommandLine;
using Kv.Common.Net;
using Kv.Common.Options;
using Kv.Common.Platform;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.CommandLine;

/// <summary>The flags of every command. Each can also be set with a variable: --dial-timeout is ETCDCTL_DIAL_TIMEOUT. Flags take
/// precedence.</summary>
internal sealed class GlobalFlags
{
    private const string EndpointsName = "endpoints";

    private readonly Flag<string> _endpoints = Flag.List(EndpointsName, "Members to connect to: comma-separated host:port pairs or URLs.", "127.0.0.1:2379");
    private readonly Flag<string> _profile = Flag.Text("profile", "Name or .kvprofile file of a cluster, instead of --endpoints and --cacert.");
    private readonly Flag<string> _cacert = Flag.Text("cacert", "CA certificates to verify servers with, in PEM.");
    private readonly Flag<string> _cert = Flag.Text("cert", "Client certificate, in PEM.");
    private readonly Flag<string> _key = Flag.Text("key", "Private key of the client certificate, in PEM.");
    private readonly Flag<bool> _insecure = Flag.Switch("insecure-transport", "Use plain text for endpoints without a scheme, unless there is a certificate flag.", true);
    private readonly Flag<bool> _unchecked = Flag.Switch("insecure-skip-tls-verify", "Accept any server certificate. Anyone on the network could then read and change the data.");
    private readonly Flag<string> _user = Flag.Text("user", "User as name or name:password. Without a password, it is read from the terminal.");
    private readonly Flag<string> _password = Flag.Text("password", "Password of the user, if --user has only the name.");
    private readonly Flag<string> _identity = Flag.Text(
        "identity",
        "Login instead of a password: kerberos for the domain account, or github, env:NAME or file:PATH for "
        + "the token of this pipeline or pod.");
    private readonly Flag<string> _audience = Flag.Text("audience", "Audience of the token for --identity github.");
    private readonly Flag<string> _token = Flag.Text("auth-jwt-token", "Token to use instead of a user and password.");
    private readonly Flag<TimeSpan> _dialTimeout = Flag.Duration("dial-timeout", "Time limit for connecting; 0 for that of the command.", TimeSpan.FromSeconds(2));
    private readonly Flag<TimeSpan> _commandTimeout = Flag.Duration("command-timeout", "Time limit for a response.", TimeSpan.FromSeconds(5));
    private readonly Flag<TimeSpan> _keepAliveTime = Flag.Duration("keepalive-time", "Time between pings on a silent connection; at least 10s.", TimeSpan.FromSeconds(2));
    private readonly Flag<TimeSpan> _keepAliveTimeout = Flag.Duration("keepalive-timeout", "Time limit for the response to a ping; at least 1s.", TimeSpan.FromSeconds(6));
    private readonly Flag<long> _requestMax = Flag.Number("max-request-bytes", "Maximum size of a request; 0 for no limit but the server's.");
    private readonly Flag<long> _responseMax = Flag.Number("max-recv-bytes", "Maximum size of a response; 0 for no limit.");
    private readonly Flag<string> _domain = Flag.Text("discovery-srv", "Domain whose SRV records list the endpoints.", letter: "d");
    private readonly Flag<string> _domainService = Flag.Text("discovery-srv-name", "Suffix of the service name in the SRV records.");
    private readonly Flag<bool> _insecureDiscovery = Flag.Switch("insecure-discovery", "Also accept SRV records of endpoints without TLS.", true);
    private readonly Flag<string> _format = Flag.Text("write-out", "Output format: simple, table, json, fields or protobuf.", "simple", "w");
    private readonly Flag<bool> _hex = Flag.Switch("hex", "Print keys and values in hexadecimal.");
    private readonly Flag<string> _color = Flag.Text("color", "Colors: auto, always or never. NO_COLOR has the same effect as never.", "auto");
    private readonly Flag<string> _compatibility = Flag.Text("compat", "Release of etcdctl whose output to print: 3.5 or 3.6.", "3.5");
    private readonly Flag<bool> _debug = Flag.Switch("debug", "Print the settings in use.");

    public Flag<bool> Help { get; } = Flag.Switch("help", "Show this help.", letter: "h");

    public IEnumerable<Flag> All =>
    [
        _endpoints, _profile, _cacert, _cert, _key, _insecure, _unchecked, _user, _password, _identity, _audience, _token, _dialTimeout, _commandTimeout,
        _keepAliveTime, _keepAliveTimeout, _requestMax, _responseMax, _domain, _domainService, _insecureDiscovery, _format, _hex, _color, _compatibility, _debug, Help,
    ];

    /// <exception cref="CtlException">There is no such format.</exception>
    public OutputFormat Format(ParseResult parsed) => Value(parsed, _format) switch
    {
        "simple" => OutputFormat.Simple,
        "table" => OutputFormat.Table,
        "json" => OutputFormat.Json,
        "fields" => OutputFormat.Fields,
        "protobuf" => OutputFormat.Protobuf,
        _ => throw new CtlException(ExitCode.BadFeature, "unsupported output format"),
    };

    public Out Open(ParseResult parsed) => new(
        StandardStreams.OpenOutput(), Value(parsed, _hex), WantsColor(parsed) && (Console.IsOutputRedirected || Terminal.TryEnableColors()), Is36(parsed));

    private bool WantsColor(ParseResult parsed) => Value(parsed, _color) switch
    {
        "always" => true,
        "never" => false,
        "auto" => !Console.IsOutputRedirected && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"))
            && Terminal.Kind != "dumb" && !ProgramName.IsEtcdctl,
        _ => throw new CtlException(ExitCode.BadArguments, "--color must be auto, always or never"),
    };

    /// <summary>Reads the settings for the connection. May look up SRV records and ask for a password.</summary>
    /// <param name="isInputTaken">Whether the command reads its data from standard input.</param>
    /// <exception cref="CtlException">A setting is invalid.</exception>
    public async Task<ClientSettings> ReadAsync(ParseResult parsed, bool isInputTaken = false)
    {
        foreach (var file in new[] { _cert, _key, _cacert, _profile })
        {
            Invocation.Require(
                !file.IsGiven(parsed) || Value(parsed, file).Length > 0, $"empty string is passed to {file.Name} option");
        }

        if (Value(parsed, _debug))
        {
            foreach (var flag in All.Where(flag => flag != Help && flag != _password && flag != _identity && flag != _token && flag != _user))
            {
                var value = flag.IsGiven(parsed) ? parsed.GetValue(flag) : Environment.GetEnvironmentVariable(Variable(flag));
                var line = $"{Variable(flag)}={value ?? flag.DefaultText}";
                await Console.Error.WriteLineAsync(UrlText.WithoutCredentials(line));
            }
        }

        var domain = Value(parsed, _domain);
        var isInsecureDiscovery = Value(parsed, _insecureDiscovery);
        var found = domain.Length == 0
            ? [] : await SrvDiscovery.FindAsync(domain, Value(parsed, _domainService), isInsecureDiscovery);
        var profile = Value(parsed, _profile) is { Length: > 0 } name ? ReadProfile(name) : null;
        var identity = Identity(parsed);
        var (user, password) = identity is not null ? (Value(parsed, _user).Split(':')[0], "")
            : IsCertificateLogin(parsed) ? ("", "")
            : Login(Value(parsed, _user), Value(parsed, _password), "Password: ", isInputTaken);
        Invocation.Require(
            identity is null or { IsKerberos: true } || user.Length > 0, "--identity needs --user");
        IReadOnlyList<string> written = [];
        if (found.Count == 0)
        {
            written = profile is null || _endpoints.IsGiven(parsed) ? Endpoints(parsed) : profile.Endpoints;
        }

        return new ClientSettings
        {
            Endpoints = [.. found, .. written],
            PlainLogins = PlainLoginsFor(written),
            Cluster = found.Count == 0 && !_endpoints.IsGiven(parsed) && profile?.ClusterId is { } id
                ? new(id) : null,
            AuthorityFile = profile is null || _cacert.IsGiven(parsed) ? Value(parsed, _cacert) : profile.AuthorityFile ?? "",
            CertificateFile = Value(parsed, _cert),
            KeyFile = Value(parsed, _key),
            IsInsecure = Value(parsed, _insecure),
            IsUnchecked = Value(parsed, _unchecked),
            ServerName = isInsecureDiscovery ? "" : domain,
            IsCommand = true,
            DialTimeout = Value(parsed, _dialTimeout) is { Ticks: > 0 } dial ? dial : Value(parsed, _commandTimeout),
            CommandTimeout = Value(parsed, _commandTimeout),
            KeepAliveTime = Value(parsed, _keepAliveTime),
            KeepAliveTimeout = Value(parsed, _keepAliveTimeout),
            RequestBytesMax = RequestBytesMax(parsed),
            ResponseBytesMax = Size(parsed, _responseMax),
            User = user,
            Password = password,
            Identity = identity,
            Token = identity is null ? Value(parsed, _token) : "",
        };
    }

    /// <summary>Returns null if there is none, or if it comes from the variable and there is another
    /// login.</summary>
    /// <exception cref="CtlException">A setting is invalid.</exception>
    public IdentitySource? Identity(ParseResult parsed)
    {
        var source = Value(parsed, _identity);
        var hasSecret = _password.IsGiven(parsed) || _token.IsGiven(parsed) || _user.Get(parsed).Contains(':');
        Invocation.Require(!hasSecret || _identity.Get(parsed).Length == 0, "--identity cannot be used with a password or --auth-jwt-token");
        Invocation.Require(source.Length > 0 || !_audience.IsGiven(parsed), "--audience needs --identity");
        var yields = !_identity.IsGiven(parsed) && (HasSecret(parsed) || IsCertificateLogin(parsed));
        return yields || source.Length == 0
            ? null
            : CtlException.Parse(() => new IdentitySource(source, Value(parsed, _audience)));
    }

    /// <summary>The source of the identity token as the user wrote it, even if another login is
    /// used.</summary>
    public string IdentityText(ParseResult parsed) => Value(parsed, _identity);

    public TimeSpan CommandTimeout(ParseResult parsed) => Value(parsed, _commandTimeout);

    /// <inheritdoc cref="ClientSettings.PlainLoginsFor"/>
    public static PlainLogins PlainLoginsFor(IEnumerable<string> written) =>
        ProgramName.IsEtcdctl ? PlainLogins.Always : ClientSettings.PlainLoginsFor(written);

    /// <summary>Splits name:password, and prompts for a missing password.</summary>
    public static (string User, string Password) Login(
        string user, string password, string prompt, bool isInputTaken = false)
    {
        if (user.Length == 0 || password.Length > 0)
        {
            return (user, password);
        }

        return user.Split(':', 2) is [var name, var given]
            ? (name, given)
            : (user, isInputTaken ? Secret.ReadBeforeData(prompt) : Secret.Read(prompt));
    }

    private static ClusterProfile ReadProfile(string name)
    {
        try
        {
            return ClusterProfile.Open(name);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CtlException(ExitCode.BadArguments, problem.Message);
        }
    }

    private bool HasSecret(ParseResult parsed) =>
        (Value(parsed, _password) + Value(parsed, _token)).Length > 0 || Value(parsed, _user).Contains(':');

    /// <summary>True if a certificate replaces both ETCDCTL_IDENTITY and its user.</summary>
    private bool IsCertificateLogin(ParseResult parsed) =>
        Value(parsed, _identity).Length > 0
        && !HasSecret(parsed)
        && IdentitySource.YieldsToCertificate(
            hasCertificateArgument: _cert.IsGiven(parsed),
            hasUserArgument: _user.IsGiven(parsed),
            hasCertificate: Value(parsed, _cert).Length > 0,
            hasUser: Value(parsed, _user).Length > 0);

    private bool Is36(ParseResult parsed) => Value(parsed, _compatibility) switch
    {
        "3.5" => false,
        "3.6" => true,
        _ => throw new CtlException(ExitCode.BadArguments, "--compat must be 3.5 or 3.6"),
    };

    public bool HasCommandTimeout(ParseResult parsed) => _commandTimeout.IsGiven(parsed);

    /// <summary>Returns the limit for a message; null for none.</summary>
    public int? RequestBytesMax(ParseResult parsed) => Size(parsed, _requestMax);

    private static int? Size(ParseResult parsed, Flag<long> flag) =>
        Value(parsed, flag) is > 0 and <= int.MaxValue and var bytes ? (int)bytes : null;

    /// <summary>Returns the value of a flag: from the command line, the environment, or its default.</summary>
    public static T Value<T>(ParseResult parsed, Flag<T> flag) =>
        !flag.IsGiven(parsed) && Environment.GetEnvironmentVariable(Variable(flag)) is { Length: > 0 } text
            ? flag.Parse(text, Variable(flag))
            : flag.Get(parsed);

    /// <summary>Returns the endpoints of all --endpoints flags, or those in the environment.</summary>
    private List<string> Endpoints(ParseResult parsed)
    {
        var given = _endpoints.IsGiven(parsed)
            ? _endpoints.Get(parsed)
            : Environment.GetEnvironmentVariable(Variable(_endpoints));
        // etcdctl reads the list as CSV, so quotes that an environment file has kept are no part of it.
        given = given?.Replace("\"", "", StringComparison.Ordinal);
        // A script whose variable is empty by mistake must not change the cluster on this machine.
        return given is null ? ["127.0.0.1:2379"]
            : given.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is { Length: > 0 } endpoints ? [.. endpoints]
            : throw new CtlException(
                ExitCode.BadArguments,
                _endpoints.IsGiven(parsed) ? "--endpoints is empty" : $"{Variable(_endpoints)} is set, but empty; unset it to use 127.0.0.1:2379");
    }

    public static string Variable(Option flag) => "ETCDCTL_" + flag.Name[2..].Replace('-', '_').ToUpperInvariant();
}
