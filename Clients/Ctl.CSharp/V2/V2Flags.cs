using System.CommandLine;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;

namespace Kv.Ctl.V2;

/// <summary>The flags of all commands of the v2 API, with their variables.</summary>
internal sealed class V2Flags
{
    private readonly Flag<string> _endpoints = Flag.Text("endpoints", "Members to connect to: comma-separated URLs.");
    private readonly Flag<string> _endpoint = Flag.Text("endpoint", "Same as --endpoints.");
    private readonly Flag<string> _peers = Flag.Text("peers", "Same as --endpoints.", letter: "C");
    private readonly Flag<string> _authority = Flag.Text("ca-file", "CA certificates to verify servers with, in PEM.");
    private readonly Flag<string> _certificate = Flag.Text("cert-file", "Client certificate, in PEM.");
    private readonly Flag<string> _key = Flag.Text("key-file", "Private key of the client certificate, in PEM.");
    private readonly Flag<string> _user = Flag.Text("username", "User as name or name:password.", letter: "u");
    private readonly Flag<TimeSpan> _timeout = Flag.Duration("timeout", "Time limit for connecting.", TimeSpan.FromSeconds(2));
    private readonly Flag<TimeSpan> _totalTimeout = Flag.Duration("total-timeout", "Time limit for the command, except for watches.", TimeSpan.FromSeconds(5));
    private readonly Flag<string> _domain = Flag.Text("discovery-srv", "Domain whose SRV records list the endpoints.", letter: "D");
    private readonly Flag<bool> _insecureDiscovery = Flag.Switch("insecure-discovery", "Also accept SRV records of endpoints without TLS.");
    private readonly Flag<bool> _noSync = Flag.Switch("no-sync", "Ignored: kvctl always uses the given endpoints.");
    private readonly Flag<bool> _debug = Flag.Switch("debug", "Ignored; accepted for compatibility.");
    private readonly Flag<string> _format = Flag.Text("output", "Output format: simple, extended or json.", "simple", "o");

    public Flag<bool> Help { get; } = Flag.Switch("help", "Show this help.", letter: "h");

    public IEnumerable<Flag> All =>
    [
        _endpoints, _endpoint, _peers, _authority, _certificate, _key, _user, _timeout, _totalTimeout, _domain, _insecureDiscovery,
        _noSync, _debug, _format, Help,
    ];

    public string Format(ParseResult parsed) => _format.Get(parsed);

    /// <summary>Reads the settings for connections.</summary>
    /// <exception cref="CtlException">A variable for endpoints is empty.</exception>
    public async Task<ClientSettings> ReadAsync(ParseResult parsed)
    {
        var domain = Value(parsed, _domain);
        var endpoints = domain.Length == 0
            ? Endpoints(parsed)
            : await SrvDiscovery.FindAsync(domain, "", _insecureDiscovery.Get(parsed));
        var (user, password) = GlobalFlags.Login(Value(parsed, _user), "", "Password: ");
        return SystemRoots.HideFor(new ClientSettings
        {
            Endpoints = endpoints,
            PlainLogins = GlobalFlags.PlainLoginsFor(domain.Length == 0 ? endpoints : []),
            AuthorityFile = Value(parsed, _authority),
            CertificateFile = Value(parsed, _certificate),
            KeyFile = Value(parsed, _key),
            IsCommand = true,
            DialTimeout = _timeout.Get(parsed) is { Ticks: > 0 } dial ? dial : _totalTimeout.Get(parsed),
            CommandTimeout = _totalTimeout.Get(parsed),
            User = user,
            Password = password,
        });
    }

    private string[] Endpoints(ParseResult parsed)
    {
        // Each of these flags takes precedence over all three variables.
        foreach (var flag in new[] { _endpoints, _endpoint, _peers }.OrderByDescending(flag => flag.IsGiven(parsed)))
        {
            if (flag.IsGiven(parsed) || Environment.GetEnvironmentVariable(GlobalFlags.Variable(flag)) is not null)
            {
                return Value(parsed, flag).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is { Length: > 0 } found
                    ? found
                    : throw new CtlException(ExitCode.Error, $"{flag.Name} or {GlobalFlags.Variable(flag)} is empty");
            }
        }

        return ["http://127.0.0.1:2379"];
    }

    private static string Value(ParseResult parsed, Flag<string> flag) =>
        flag.IsGiven(parsed)
            ? flag.Get(parsed)
            : Environment.GetEnvironmentVariable(GlobalFlags.Variable(flag)) ?? flag.Get(parsed);
}
