using System.Security.Authentication;
using System.Text.Json;
using Kv.Client.Transport;
using Kv.Node.Options;
using Microsoft.IdentityModel.Tokens;

namespace Kv.Node.Api.Identity;

/// <summary>An issuer's public keys, and the text from which they were read.</summary>
internal sealed record KeySet(string Text, SecurityKey[] Keys)
{
    public SecurityKey[] WithId(string id) =>
        id.Length == 0 ? Keys : Array.FindAll(Keys, key => key.KeyId == id);
}

/// <summary>Where an issuer's keys come from. Nothing in a token influences these requests. Unused paths are
/// empty.</summary>
internal sealed record KeySource(string Url, string CaFile, string BearerTokenFile, string KeysFile)
{
    private const int BytesMax = 1 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public bool IsFile => KeysFile.Length > 0;

    /// <summary>Returns the previous keys if they have not changed.</summary>
    /// <exception cref="OptionsException">A local file is unusable.</exception>
    /// <exception cref="IOException">The issuer failed.</exception>
    public async Task<KeySet> ReadAsync(KeySet? previous, TimeProvider clock)
    {
        using var limit = new CancellationTokenSource(Timeout, clock);
        try
        {
            var text = IsFile ? ReadText(KeysFile) : await DownloadAsync(limit.Token);
            return text == previous?.Text ? previous : Parse(text);
        }
        // The libraries throw many types for malformed documents.
        catch (Exception problem) when (problem is not OptionsException)
        {
            var reason = limit.IsCancellationRequested ? $"no response within {Timeout.TotalSeconds} s"
                : problem is HttpRequestException or IOException ? problem.GetBaseException().Message
                : "expected a JSON Web Key Set with RSA or EC keys";
            if (IsFile)
            {
                throw new OptionsException($"{KeysFile}: {reason}");
            }

            throw new IOException(reason, problem);
        }
    }

    private static string ReadText(string path) =>
        TextFile.Decode(IdentityFile.Read(path), Path.GetFileName(path));

    private static KeySet Parse(string text)
    {
        SecurityKey[] keys = [.. new JsonWebKeySet(text).GetSigningKeys().OfType<AsymmetricSecurityKey>()];
        if (keys.Length == 0)
        {
            throw new InvalidDataException();
        }

        return new(text, keys);
    }

    private static async Task<string> GetAsync(HttpClient http, Uri url, CancellationToken token)
    {
        using var response = await http.GetAsync(url, token);
        if (!response.IsSuccessStatusCode)
        {
            var status = (int)response.StatusCode;
            var advice = status is 401 or 403 ? "; check bearer-token-file" : "";
            throw new IOException($"{url.AbsoluteUri} returned HTTP {status}{advice}");
        }

        return await response.Content.ReadAsStringAsync(token);
    }

    private async Task<string> DownloadAsync(CancellationToken token)
    {
        using var http = CreateClient();
        var configuration = await GetAsync(http, new Uri($"{Url}/.well-known/openid-configuration"), token);
        return await GetAsync(http, FindKeys(configuration), token);
    }

    private Uri FindKeys(string configuration)
    {
        Claims found;
        try
        {
            found = Claims.Parse(configuration);
        }
        catch (JsonException)
        {
            throw new IOException("its OpenID configuration is not JSON");
        }

        if (found["issuer"]?.TrimEnd('/') != Url)
        {
            throw new IOException($"its OpenID configuration has the issuer {Claims.Quote(found["issuer"])}");
        }

        if (!Uri.TryCreate(found["jwks_uri"], UriKind.Absolute, out var url) || url.Scheme != "https")
        {
            throw new IOException("its OpenID configuration has no https URL in jwks_uri");
        }

        return url;
    }

    /// <summary>Reads the files each time, because Kubernetes replaces them.</summary>
    private HttpClient CreateClient()
    {
        var settings = new ClientSettings { Endpoints = [], Authorities = CaFile.Length > 0 ? [] : null };
        settings.Authorities?.ImportFromPem(ReadText(CaFile));
        if (settings.Authorities is { Count: 0 })
        {
            throw new OptionsException($"{CaFile} has no certificate in PEM format");
        }

        var bearer = BearerTokenFile.Length > 0 ? ReadText(BearerTokenFile).Trim() : null;
        if (bearer?.Any(char.IsControl) == true)
        {
            throw new OptionsException($"{BearerTokenFile} must have one line");
        }

        var advice = CaFile.Length > 0
            ? "check ca-file, or omit it for a publicly trusted issuer"
            : "check ca-file";
        var tls = ClientTls.Read(settings, (_, _, errors) =>
            throw new AuthenticationException($"its certificate is not accepted ({errors}); {advice}"));
        var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, SslOptions = tls });
        http.MaxResponseContentBufferSize = BytesMax;
        http.DefaultRequestHeaders.Authorization = bearer is null ? null : new("Bearer", bearer);
        http.DefaultRequestHeaders.UserAgent.Add(new("kvnode", null));
        return http;
    }
}
