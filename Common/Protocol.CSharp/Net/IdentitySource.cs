using System;
using System.IO;
using System.Net.Http;
using System.Security.Authentication;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;

namespace Kv.Node.Net;

/// <summary>Gets the identity token of a pipeline or pod for all clients. No message contains a token.</summary>
internal sealed class IdentitySource
{
    /// <summary>The addition to the error of a login.</summary>
    public const string Refused = "the identity token was refused; members with --identity-file log the reason";

    private const string FilePrefix = "file:";
    private const string VariablePrefix = "env:";
    private const string GitHub = "github";
    private const int LengthMax = 16 << 10;
    private const int AttemptsMax = 3;

    private readonly string _source;
    private readonly string _audience;
    private readonly string? _file;
    private volatile string _fetched = "";

    /// <exception cref="FormatException">The source is unknown, or lacks its audience.</exception>
    public IdentitySource(string source, string? audience, Func<string, string>? fullPath = null)
    {
        (_source, _audience) = (source, audience ?? "");
        // All tokens start with these letters, so one that was passed by mistake is never shown as a name.
        if (!Regex.IsMatch(source, @"^((?i:github)\z|(?i:env|file):(?!eyJ).)") || (IsGitHub && _audience.Length == 0))
        {
            throw new FormatException(IsGitHub ? "the identity github needs an audience" : "the identity must be github, env:NAME or file:PATH");
        }

        _file = source.StartsWith(FilePrefix, StringComparison.OrdinalIgnoreCase) ? (fullPath ?? Path.GetFullPath)(source.Substring(FilePrefix.Length)) : null;
    }

    public bool IsGitHub => _source.Equals(GitHub, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the platform's current token.</summary>
    /// <exception cref="AuthenticationException">The job has none.</exception>
    /// <exception cref="IOException">The platform failed, or did not respond before the cancellation.</exception>
    public async Task<string> GetAsync(CancellationToken stop) => IsGitHub ? _fetched = await FetchAsync(stop).ConfigureAwait(false) : Read();

    /// <summary>Returns the newest token that is available without a request.</summary>
    /// <exception cref="AuthenticationException">The job has none.</exception>
    public string Read() => IsGitHub ? _fetched : Checked(
        _file is null ? Variable(_source.Substring(VariablePrefix.Length), "let the platform put the job's identity token there") : ReadFile(_file));

    private static string Variable(string name, string remedy) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : throw new AuthenticationException($"the variable {name} is not set: {remedy}");

    private static string ReadFile(string path)
    {
        try
        {
            using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            var text = new char[2 * LengthMax];
            return new string(text, 0, reader.ReadBlock(text, 0, text.Length));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new AuthenticationException($"cannot read the identity token: {problem.Message}", problem);
        }
    }

    /// <summary>The clients have no JSON library in common, and a token has no characters that need escapes.</summary>
    private static async Task<string> ValueInAsync(HttpResponseMessage response) =>
        Regex.Match(await response.Content.ReadAsStringAsync().ConfigureAwait(false), "\"value\"\\s*:\\s*\"([^\"]*)\"").Groups[1].Value;

    private string Checked(string text) => text.Trim() is { Length: <= LengthMax } token && Regex.IsMatch(token, @"^[\w-]+\.[\w-]+\.[\w-]+$", RegexOptions.ECMAScript)
        ? token
        : throw new AuthenticationException($"{_source} does not provide a JSON Web Token of at most {LengthMax >> 10} KiB");

    private async Task<string> FetchAsync(CancellationToken stop)
    {
        const string Remedy = "run this in GitHub Actions, with the permission id-token: write. Pull requests from forks do not get it";
        var (address, secret) = (Variable("ACTIONS_ID_TOKEN_REQUEST_URL", Remedy), Variable("ACTIONS_ID_TOKEN_REQUEST_TOKEN", Remedy));
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http"))
        {
            throw new AuthenticationException("ACTIONS_ID_TOKEN_REQUEST_URL is not a URL");
        }

        url = new Uri($"{address}{(url.Query.Length > 0 ? '&' : '?')}audience={Uri.EscapeDataString(_audience)}");
        using var http = new HttpClient { MaxResponseContentBufferSize = 4 * LengthMax };
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"Bearer {secret.Trim()}");
        http.DefaultRequestHeaders.TryAddWithoutValidation("User-Agent", "Kv");
        var failure = "no response in time";
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            try
            {
                await Task.Delay(TimeSpan.FromMilliseconds(300 * attempt), stop).ConfigureAwait(false);
                using var response = await http.GetAsync(url, stop).ConfigureAwait(false);
                var status = (int)response.StatusCode;
                if (status == 200 && await ValueInAsync(response).ConfigureAwait(false) is { Length: > 0 } token)
                {
                    return Checked(token);
                }

                failure = status is 400 or 401 or 403 or 404
                    ? throw new AuthenticationException($"GitHub refused to issue an identity token (HTTP {status})")
                    : $"HTTP {status} without a token";
            }
            catch (Exception problem) when (problem is HttpRequestException or OperationCanceledException)
            {
                failure = problem is HttpRequestException ? problem.GetBaseException().Message : failure;
            }
        }

        throw new IOException($"cannot get an identity token from {url.Host}: {failure}");
    }
}
