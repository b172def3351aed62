using System.Security.Authentication;
using System.Text.RegularExpressions;
using Kv.Client.Core.Host;
using Kv.Common.Net;

namespace Kv.Client.Core.Logins;

/// <summary>Gets the identity token of a pipeline or pod for all clients, or stands for the domain account of
/// the process. No message contains a token.</summary>
internal sealed class IdentitySource
{
    /// <summary>The addition to the error of a login.</summary>
    public const string Refused =
        "the identity token was refused; members with --identity-file log the reason";

    public const string Kerberos = "kerberos";

    private const string FilePrefix = "file:";
    private const string VariablePrefix = "env:";
    private const string GitHub = "github";
    private const int LengthMax = 16 << 10;

    private readonly string _source;
    private readonly string? _file;
    private readonly GitHubTokens? _gitHub;

    /// <exception cref="FormatException">The source is unknown, or lacks its audience.</exception>
    public IdentitySource(string source, string? audience, Func<string, string>? fullPath = null)
    {
        _source = source;
        // All tokens start with these letters, so one that was passed by mistake is never shown as a name.
        if (!Regex.IsMatch(source, @"^((?i:github|kerberos)\z|(?i:env|file):(?!eyJ).)")
            || (IsGitHub && string.IsNullOrEmpty(audience)))
        {
            throw new FormatException(IsGitHub
                ? "the identity github needs an audience"
                : "the identity must be github, env:NAME, file:PATH or kerberos");
        }

        _gitHub = IsGitHub ? new GitHubTokens(audience!, new SystemRuntime()) : null;
        _file = source.StartsWith(FilePrefix, StringComparison.OrdinalIgnoreCase)
            ? (fullPath ?? Path.GetFullPath)(source.Substring(FilePrefix.Length))
            : null;
    }

    public bool IsGitHub => _source.Equals(GitHub, StringComparison.OrdinalIgnoreCase);

    /// <summary>True for a domain account. Each client gets the tickets in its own way, so this class has no
    /// token to return.</summary>
    public bool IsKerberos => NamesKerberos(_source);

    /// <summary>The user and the principal of the latest login with a domain account, or null.</summary>
    public DomainToken? Account { get; set; }

    /// <summary>All members accept the token of that login, so a failover needs no domain
    /// controller.</summary>
    public SharedLogin SharedLogin { get; } = new();

    /// <summary>Why the latest request for a Kerberos ticket has failed; null if it has succeeded.</summary>
    public string? TicketProblem { get; set; }

    /// <summary>Why there is no token or ticket now, or null. Clients report this instead of a
    /// timeout.</summary>
    public string? Problem => _gitHub?.Problem ?? TicketProblem;

    /// <summary>True if the source needs no user, because the cluster's rules can choose one.</summary>
    public static bool NamesKerberos(string? source) =>
        Kerberos.Equals(source, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the environment variable that has a source's token; null for other
    /// sources.</summary>
    public static string? VariableOf(string? source) =>
        source?.StartsWith(VariablePrefix, StringComparison.OrdinalIgnoreCase) == true
            ? source.Substring(VariablePrefix.Length)
            : null;

    /// <summary>True if a certificate is the login, although ETCDCTL_IDENTITY is set. Together with a user,
    /// it may only be there to open the port.</summary>
    public static bool YieldsToCertificate(
        bool hasCertificateArgument, bool hasUserArgument, bool hasCertificate, bool hasUser) =>
        hasCertificateArgument ? !hasUserArgument : hasCertificate && !hasUser;

    /// <summary>Returns the platform's current token for a login at an endpoint.</summary>
    /// <exception cref="AttemptException">The job has none, or the platform kept failing.</exception>
    public async Task<string> GetAsync(string endpoint, TimeSpan timeout)
    {
        try
        {
            return _gitHub is null ? Read() : Checked(await _gitHub.GetAsync(timeout).ConfigureAwait(false));
        }
        catch (Exception problem) when (problem is IOException or AuthenticationException)
        {
            throw problem is IOException
                ? new(AttemptFault.NoCredentials, RpcCode.Unavailable, endpoint, problem.Message, problem)
                : new AttemptException(
                    AttemptFault.BadCredentials, RpcCode.Unauthenticated, endpoint, problem.Message, problem);
        }
    }

    /// <summary>Returns the error for a member that the process has no Kerberos ticket for. Another member
    /// may have a valid service name, and a domain controller may return.</summary>
    public AttemptException NoTicket(string endpoint, string problem, Exception? cause = null)
    {
        TicketProblem = problem;
        return new(AttemptFault.NoCredentials, RpcCode.Unavailable, endpoint, problem, cause);
    }

    /// <summary>Returns the newest token that is available without a request.</summary>
    /// <exception cref="AuthenticationException">The job has none.</exception>
    public string Read() => _gitHub?.Latest ?? Checked(
        _file is null
            ? Variable(VariableOf(_source)!, "let the platform put the job's identity token there")
            : ReadFile(_file));

    public static string Variable(string name, string remedy) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value
            ? value
            : throw new AuthenticationException($"the variable {name} is not set: {remedy}");

    private static string ReadFile(string path)
    {
        try
        {
            using var reader = new StreamReader(
                new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            var text = new char[2 * LengthMax];
            return new string(text, 0, reader.ReadBlock(text, 0, text.Length));
        }
        catch (Exception problem) when (
            problem is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new AuthenticationException($"cannot read the identity token: {problem.Message}", problem);
        }
    }

    private string Checked(string text) => text.Trim() is { Length: <= LengthMax } token
        && Regex.IsMatch(token, @"^[\w-]+\.[\w-]+\.[\w-]+$", RegexOptions.ECMAScript)
        ? token
        : throw new AuthenticationException(
            $"{_source} does not provide a JSON Web Token of at most {LengthMax >> 10} KiB");
}
